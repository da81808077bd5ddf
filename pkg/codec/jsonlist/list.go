package jsonlist

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
)

// ErrInvalid is that a document is not JSON, has the list twice, or is too large without it.
var ErrInvalid = errors.New("invalid document")

// maxRest limits a document without its list, in bytes.
const maxRest = 4 << 20

// List describes the long list of a document.
type List struct {
	// Path has the names of the members that lead to it.
	Path []string
	// Begin, if set, is called before the first string with the document so far, completed by brackets.
	Begin func(head []byte)
	// Visit is called with the strings that are taken out, in order. The text is valid only during the call.
	Visit func(text []byte) error
}

// Extract returns the document without the first strings of the list. It is valid JSON only if the whole is. At least
// the last element stays in the list, as do all from the first that is no string. Errors that do not wrap ErrInvalid
// come from r and from Visit.
func (l List) Extract(r io.Reader) ([]byte, error) {
	s := &scanner{List: l, in: bufio.NewReaderSize(r, 64<<10)}
	for len(s.rest) <= maxRest {
		if err := s.step(); err == io.EOF { //nolint:errorlint // only the plain one is the end
			return s.rest, nil
		} else if err != nil {
			return nil, err
		}
	}
	return nil, errTooLarge
}

var errTooLarge = fmt.Errorf("%w: more than %d bytes besides its list", ErrInvalid, maxRest)

type scanner struct {
	List
	in   *bufio.Reader
	rest []byte
	// names has the current member of each open object, and an empty name for each open list.
	names []string
	// last is the last string, with its quotes.
	last  []byte
	found bool
}

// step copies a byte or a string to the rest.
func (s *scanner) step() error {
	c, err := s.in.ReadByte()
	if err != nil {
		return err
	}
	if c == '"' {
		err = s.readString()
		s.rest = append(s.rest, s.last...)
		return err
	}
	s.rest = append(s.rest, c)
	switch top := len(s.names) - 1; {
	case c == '{' || c == '[':
		isList := c == '[' && slices.Equal(s.names, s.Path)
		s.names = append(s.names, "")
		if isList {
			return s.takeStrings()
		}
	case (c == '}' || c == ']') && top >= 0:
		s.names = s.names[:top]
	case c == ':' && top >= 0:
		_ = json.Unmarshal(s.last, &s.names[top]) // otherwise the rest is no JSON either
		s.last = s.last[:0]
	}
	return nil
}

// readString reads what follows an opening quote into last.
func (s *scanner) readString() error {
	for s.last = append(s.last[:0], '"'); len(s.last) <= maxRest; {
		part, err := s.in.ReadSlice('"')
		s.last = append(s.last, part...)
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		text := s.last[:len(s.last)-1]
		if escapes := len(text) - len(bytes.TrimRight(text, `\`)); err != nil || escapes%2 == 0 {
			return err
		}
	}
	return errTooLarge
}

// takeStrings visits the strings at the beginning of the list that a comma follows.
func (s *scanner) takeStrings() error {
	if s.found {
		return fmt.Errorf("%w: %s occurs twice", ErrInvalid, strings.Join(s.Path, "."))
	}
	s.found = true
	if s.Begin != nil {
		s.Begin(slices.Concat(s.rest, []byte("]"+strings.Repeat("}", len(s.Path)))))
	}
	for first := true; ; first = false {
		if !first && s.next(']') {
			return fmt.Errorf("%w: a comma ends the list", ErrInvalid)
		}
		if !s.next('"') {
			return nil
		}
		if err := s.readString(); err != nil || !s.next(',') {
			s.rest = append(s.rest, s.last...)
			return err
		}
		if err := s.visit(); err != nil {
			return err
		}
	}
}

// next skips white space, and a byte if that is the expected one. The next step finds an error of reading again.
func (s *scanner) next(expected byte) bool {
	for {
		c, err := s.in.ReadByte()
		switch {
		case err != nil:
			s.in = bufio.NewReader(failed{err})
			return false
		case c == expected:
			return true
		case c != ' ' && c != '\n' && c != '\t' && c != '\r':
			_ = s.in.UnreadByte()
			return false
		}
	}
}

// failed is a reader that has returned an error.
type failed struct{ err error }

// Read implements io.Reader.
func (f failed) Read([]byte) (int, error) { return 0, f.err }

func (s *scanner) visit() error {
	text := s.last[1 : len(s.last)-1]
	if !slices.ContainsFunc(text, func(c byte) bool { return c < ' ' || c == '\\' || c > '~' }) {
		return s.Visit(text)
	}
	var decoded string
	if err := json.Unmarshal(s.last, &decoded); err != nil {
		return fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	return s.Visit([]byte(decoded))
}
