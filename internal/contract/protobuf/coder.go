package protobuf

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// Errors of Marshal and Unmarshal, which add the path of the field.
var (
	// ErrMalformed: the bytes are not protobuf, or a value does not have the type of its field.
	ErrMalformed = errors.New("malformed")
	// ErrLimit: a field is longer than its max_len or max_count.
	ErrLimit = errors.New("limit exceeded")
)

// Message is a message of api/bus/v1.
type Message interface {
	// Fields passes all fields to c. The decoder calls it once for each field of its input.
	Fields(c *Coder)
}

// Pointer is a pointer to T that is a Message.
type Pointer[T any] interface {
	*T
	Message
}

// Marshal returns the bytes of m, which are not nil even if they are empty.
func Marshal(m Message) ([]byte, error) {
	c := Coder{out: make([]byte, 0, 64)}
	m.Fields(&c)
	if c.err != nil {
		return nil, fmt.Errorf("encode %T: %w", m, c.err)
	}
	return c.out, nil
}

// MustMarshal is Marshal for a message that is known to be within its limits.
func MustMarshal(m Message) []byte {
	b, err := Marshal(m)
	if err != nil {
		panic(err)
	}
	return b
}

// Unmarshal replaces m with the message in b. Byte slices of m refer to b.
func Unmarshal(b []byte, m Message) error {
	reflect.ValueOf(m).Elem().SetZero()
	c := Coder{decoding: true}
	c.decode(b, m)
	if c.err != nil {
		return fmt.Errorf("decode %T: %w", m, c.err)
	}
	return nil
}

// Coder is the state of one call of Marshal or Unmarshal. It stops at the first error.
type Coder struct {
	decoding bool
	err      error
	// number and the limits belong to the current field.
	number           protowire.Number
	maxLen, maxCount int

	out  []byte
	zero bool // the last value that was encoded is the zero of its type

	// The field that was read last has either a scalar or bytes; rest is what follows in its message.
	wireType    protowire.Type
	scalar      uint64
	bytes, rest []byte
}

func (c *Coder) decode(b []byte, m Message) {
	for len(b) > 0 && c.err == nil {
		b = c.next(b)
		m.Fields(c)
	}
}

// next reads the first field of b, and returns the rest.
func (c *Coder) next(b []byte) []byte {
	var n int
	if c.number, c.wireType, n = protowire.ConsumeTag(b); n >= 0 {
		b = b[n:]
		switch c.wireType {
		case protowire.VarintType:
			c.scalar, n = protowire.ConsumeVarint(b)
		case protowire.Fixed64Type:
			c.scalar, n = protowire.ConsumeFixed64(b)
		case protowire.BytesType:
			c.bytes, n = protowire.ConsumeBytes(b)
		default:
			n = protowire.ConsumeFieldValue(c.number, c.wireType, b)
		}
	}
	if n < 0 {
		c.malformed("%v", protowire.ParseError(n))
		return nil
	}
	c.rest = b[n:]
	return c.rest
}

// is reports whether the field that was read has a wire type, and fails otherwise.
func (c *Coder) is(t protowire.Type) bool {
	if c.wireType != t {
		c.malformed("wire type %d, expected %d", c.wireType, t)
	}
	return c.err == nil
}

// within reports whether n does not exceed a limit, and fails otherwise. A limit of 0 is none.
func (c *Coder) within(n, limit int) bool {
	exceeded := n > limit && limit > 0
	if exceeded && c.err == nil {
		c.err = fmt.Errorf("%w: length %d, expected at most %d", ErrLimit, n, limit)
	}
	return c.err == nil
}

func (c *Coder) malformed(format string, args ...any) {
	if c.err == nil {
		c.err = fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
	}
}

func (c *Coder) putVarint(v uint64) {
	c.out = protowire.AppendVarint(protowire.AppendTag(c.out, c.number, protowire.VarintType), v)
	c.zero = v == 0
}

func (c *Coder) putDouble(v float64) {
	bits := math.Float64bits(v)
	c.out = protowire.AppendFixed64(protowire.AppendTag(c.out, c.number, protowire.Fixed64Type), bits)
	c.zero = bits == 0
}

// putLength starts a value of n bytes.
func (c *Coder) putLength(n int) {
	// append grows a large slice only by a quarter, which would copy a long list many times.
	if need := n + 2*binary.MaxVarintLen32; need > cap(c.out)-len(c.out) {
		c.out = slices.Grow(c.out, max(need, len(c.out)))
	}
	c.out = protowire.AppendVarint(protowire.AppendTag(c.out, c.number, protowire.BytesType), uint64(n))
	c.zero = n == 0
}

// open starts a value whose length is not known yet, and returns the argument for close.
func (c *Coder) open() (start int) {
	c.putLength(0)
	return len(c.out)
}

// close writes the length of a value, which it moves if the length needs more than one byte.
func (c *Coder) close(start int) {
	n := len(c.out) - start
	if more := protowire.SizeVarint(uint64(n)) - 1; more > 0 {
		c.out = append(c.out, make([]byte, more)...)
		copy(c.out[start+more:], c.out[start:])
	}
	protowire.AppendVarint(c.out[:start-1], uint64(n))
	c.zero = n == 0
}
