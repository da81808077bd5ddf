package checkpoint

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// maxValue is the most bytes of a value that is read as a whole. An ATX with the most identities has 60 kB.
const maxValue = 1 << 20

// stream reads a JSON text value by value, in bounded memory. json.Decoder would take longer than Postgres needs to
// store the values, and has no limit.
type stream struct {
	in *bufio.Reader
	// offset is the number of bytes that are read.
	offset int64
}

func newStream(in io.Reader) *stream { return &stream{in: bufio.NewReaderSize(in, maxValue)} }

func (s *stream) invalid(text string) error {
	return fmt.Errorf("%w: %s at byte %d", ErrJSON, text, s.offset)
}

func (s *stream) skip(n int) {
	_, _ = s.in.Discard(n) // they are buffered
	s.offset += int64(n)
}

// buffered returns the next bytes: at least n.
func (s *stream) buffered(n int) ([]byte, error) {
	switch _, err := s.in.Peek(n); {
	case errors.Is(err, io.EOF):
		return nil, fmt.Errorf("%w: %w", ErrJSON, io.EOF)
	case errors.Is(err, bufio.ErrBufferFull):
		return nil, s.invalid("value of more than 1 MiB")
	case err != nil:
		return nil, err
	}
	return s.in.Peek(s.in.Buffered())
}

// peek returns the next byte that is no white space.
func (s *stream) peek() (byte, error) {
	for ; ; s.skip(1) {
		b, err := s.buffered(1)
		if err != nil {
			return 0, err
		}
		c := b[0]
		isSpace := c == ' ' || c == '\n' || c == '\t' || c == '\r'
		if !isSpace {
			return c, nil
		}
	}
}

func (s *stream) expect(c byte) error {
	got, err := s.peek()
	if err == nil && got != c {
		return s.invalid("expected " + string(c))
	}
	if err == nil {
		s.skip(1)
	}
	return err
}

// next returns the text up to the separator after the next value, which is usable until the next call. It only
// counts brackets, so the caller must validate the text.
func (s *stream) next() ([]byte, error) {
	if _, err := s.peek(); err != nil {
		return nil, err
	}
	var scanner valueScanner
	for {
		text, err := s.buffered(scanner.position + 1)
		if err != nil {
			return nil, err
		}
		if scanner.findEnd(text) {
			s.skip(scanner.position)
			return text[:scanner.position], nil
		}
	}
}

// valueScanner finds the end of a JSON value in a text that grows.
type valueScanner struct {
	position int
	// depth counts the open brackets.
	depth  int
	quoted bool
}

// findEnd advances to the separator after the value, and reports whether the text has that separator yet.
func (v *valueScanner) findEnd(text []byte) bool {
	for ; v.position < len(text); v.position++ {
		switch c := text[v.position]; {
		case c == '"':
			v.quoted = !v.quoted
		case v.quoted:
			if c == '\\' {
				v.position++
			}
		case c == '{' || c == '[':
			v.depth++
		case v.depth == 0 && endsValue(c):
			return true
		case c == '}' || c == ']':
			v.depth--
		}
	}
	return false
}

func endsValue(c byte) bool {
	return c == ',' || c == ':' || c == '}' || c == ']'
}

// value is next for a text that is validated here.
func (s *stream) value() ([]byte, error) {
	raw, err := s.next()
	if err == nil && !json.Valid(raw) {
		err = s.invalid("invalid value")
	}
	return raw, err
}

// text reads a string. class is the error for a value of another type.
func (s *stream) text(name string, class error) (text string, err error) {
	raw, err := s.value()
	if err != nil {
		return "", err
	}
	if raw[0] != '"' || json.Unmarshal(raw, &text) != nil {
		err = fmt.Errorf("%w: type of %s", class, name)
	}
	return text, err
}

// elements calls next until an array or object ends. class is the error for a value of another type. Where the
// schema does not apply, null is like an empty value.
func (s *stream) elements(open, closing byte, name string, class error, next func() error) error {
	c, err := s.peek()
	if err != nil {
		return err
	}
	if c != open {
		return s.otherType(name, class)
	}
	s.skip(1)
	for first := true; ; first = false {
		c, err := s.peek()
		if err != nil {
			return err
		}
		if c == closing {
			s.skip(1)
			return nil
		}
		if !first {
			if err := s.expect(','); err != nil {
				return err
			}
		}
		if err := next(); err != nil {
			return err
		}
	}
}

// otherType reads a value that stands in place of an array or object. It accepts only null, outside of the schema.
func (s *stream) otherType(name string, class error) error {
	raw, err := s.value()
	if err != nil {
		return err
	}
	isNull := raw[0] == 'n'
	if isNull && !errors.Is(class, ErrSchema) {
		return nil
	}
	return fmt.Errorf("%w: type of %s", class, name)
}

func (s *stream) array(name string, class error, item func() error) error {
	return s.elements('[', ']', name, class, item)
}

// members calls member with each key of an object, and member must read the value.
func (s *stream) members(name string, class error, member func(key string) error) error {
	return s.elements('{', '}', name, class, func() error {
		key, err := s.text("a key", ErrJSON)
		if err == nil {
			err = s.expect(':')
		}
		if err != nil {
			return err
		}
		return member(key)
	})
}

// object reads each known member, which may occur once, with its function. It skips the others.
func (s *stream) object(name string, class error, known map[string]func() error, required ...string) error {
	seen := make(map[string]bool)
	err := s.members(name, class, func(key string) error {
		switch {
		case known[key] == nil:
			_, err := s.value()
			return err
		case seen[key]:
			return fmt.Errorf("%w: %s has the member %s twice", ErrJSON, name, key)
		}
		seen[key] = true
		return known[key]()
	})
	for _, key := range required {
		if err == nil && !seen[key] {
			err = violation(name, key)
		}
	}
	return err
}

// end requires the end of the text.
func (s *stream) end() error {
	_, err := s.peek()
	if errors.Is(err, io.EOF) {
		return nil
	}
	return cmp.Or(err, s.invalid("expected the end of the file"))
}
