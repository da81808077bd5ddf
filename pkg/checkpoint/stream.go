package checkpoint

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// maxValue is the most bytes of a value that is read as a whole. An ATX with the most identities has 60 kB.
const maxValue = 4 << 20

// stream reads a JSON text value by value, in bounded memory.
type stream struct {
	in      io.Reader
	decoder *json.Decoder
	// read is the number of bytes that the decoder has received; failed is the error of in.
	read   int64
	failed error
	raw    json.RawMessage
}

func newStream(in io.Reader) *stream {
	s := &stream{in: in}
	s.decoder = json.NewDecoder(s)
	s.decoder.UseNumber()
	return s
}

// Read implements io.Reader for the decoder, which buffers a whole value.
func (s *stream) Read(p []byte) (int, error) {
	if s.failed == nil && s.read-s.offset() > maxValue {
		s.failed = fmt.Errorf("%w: the value at byte %d has more than %d bytes", ErrJSON, s.offset(), maxValue)
	}
	if s.failed != nil {
		return 0, s.failed
	}
	n, err := s.in.Read(p)
	if s.read += int64(n); !errors.Is(err, io.EOF) {
		s.failed = err
	}
	return n, err
}

// offset returns the number of bytes that are decoded.
func (s *stream) offset() int64 { return s.decoder.InputOffset() }

// failure returns the error for one of the decoder.
func (s *stream) failure(err error) error {
	if s.failed != nil {
		return s.failed
	}
	return fmt.Errorf("%w: at byte %d: %w", ErrJSON, s.offset(), err)
}

func (s *stream) token() (json.Token, error) {
	t, err := s.decoder.Token()
	if err != nil {
		return nil, s.failure(err)
	}
	return t, nil
}

// value returns the text of the next value, which is valid until the next call.
func (s *stream) value() ([]byte, error) {
	if err := s.decoder.Decode(&s.raw); err != nil {
		return nil, s.failure(err)
	}
	return s.raw, nil
}

// text reads a value that the schema requires to be a string.
func (s *stream) text(name string) (string, error) {
	t, err := s.token()
	text, ok := t.(string)
	if err == nil && !ok {
		err = violation(name, "type")
	}
	return text, err
}

// elements calls next until an array or object ends. class is the error for a value of another type. Where the
// schema does not apply, null is like an empty value.
func (s *stream) elements(open json.Delim, name string, class error, next func() error) error {
	t, err := s.token()
	switch {
	case err != nil:
		return err
	case t == nil && !errors.Is(class, ErrSchema):
		return nil
	case t != open:
		return fmt.Errorf("%w: type of %s", class, name)
	}
	for s.decoder.More() {
		if err := next(); err != nil {
			return err
		}
	}
	_, err = s.token()
	return err
}

func (s *stream) array(name string, class error, item func() error) error {
	return s.elements('[', name, class, item)
}

// members calls member with each key of an object, and member must read the value.
func (s *stream) members(name string, class error, member func(key string) error) error {
	return s.elements('{', name, class, func() error {
		key, err := s.text(name)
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
	if _, err := s.decoder.Token(); !errors.Is(err, io.EOF) {
		return s.failure(errors.New("expected the end of the file"))
	}
	return nil
}
