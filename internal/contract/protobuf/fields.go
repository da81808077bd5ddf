package protobuf

import (
	"fmt"
	"maps"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

// Field describes a field of a message.
type Field struct {
	Number protowire.Number
	Name   string
	// MaxLen limits the bytes of a value, MaxCount the values of a list; 0 is no limit.
	MaxLen, MaxCount int
}

// Value encodes or decodes one value of the current field.
type Value[T any] func(c *Coder, v *T)

// enter reports whether f is to be coded now: the encoder codes all fields, the decoder the one it has read.
func (c *Coder) enter(f *Field) bool {
	isOtherField := c.decoding && c.number != f.Number
	if isOtherField || c.err != nil {
		return false
	}
	c.number = f.Number
	c.maxLen = f.MaxLen
	c.maxCount = f.MaxCount
	return true
}

func (c *Coder) leave(f *Field) {
	c.number = 0
	if c.err != nil {
		c.err = fmt.Errorf("%s: %w", f.Name, c.err)
	}
}

// Single codes a field that is omitted if it is zero.
func Single[T any](c *Coder, f Field, v *T, value Value[T]) {
	if !c.enter(&f) {
		return
	}
	start := len(c.out)
	value(c, v)
	if c.zero {
		c.out = c.out[:start]
	}
	c.leave(&f)
}

// Optional codes a field that is omitted if it is nil.
func Optional[T any](c *Coder, f Field, v **T, value Value[T]) {
	if !c.enter(&f) {
		return
	}
	if c.decoding && *v == nil {
		*v = new(T)
	}
	if *v != nil {
		value(c, *v)
	}
	c.leave(&f)
}

// Repeated codes a list of messages or strings.
func Repeated[T any](c *Coder, f Field, v *[]T, value Value[T]) {
	if !c.enter(&f) {
		return
	}
	defer c.leave(&f)
	if !c.decoding {
		c.within(len(*v), f.MaxCount)
		for i := 0; i < len(*v) && c.enter(&f); i++ {
			value(c, &(*v)[i])
		}
		return
	}
	more := 1
	if len(*v) == cap(*v) {
		more += count(c.rest, f.Number) // so that the list is allocated once
	}
	if c.within(len(*v)+more, f.MaxCount) {
		*v = slices.Grow(*v, more)[:len(*v)+1]
		value(c, &(*v)[len(*v)-1])
	}
}

// count returns how often a field occurs in b before the first error.
func count(b []byte, field protowire.Number) (found int) {
	for {
		number, _, n := protowire.ConsumeField(b)
		if n < 0 {
			return found
		}
		b = b[n:]
		if number == field {
			found++
		}
	}
}

// Packed codes a list of numbers. As protobuf requires, the decoder also accepts them unpacked.
func Packed[T unsigned](c *Coder, f Field, v *[]T) {
	if !c.enter(&f) {
		return
	}
	defer c.leave(&f)
	add := func(n uint64) {
		if c.within(len(*v)+1, f.MaxCount) {
			*v = append(*v, narrow[T](c, n))
		}
	}
	switch {
	case !c.decoding:
		if len(*v) > 0 && c.within(len(*v), f.MaxCount) {
			start := c.open()
			for _, n := range *v {
				c.out = protowire.AppendVarint(c.out, uint64(n))
			}
			c.close(start)
		}
	case c.wireType == protowire.VarintType:
		add(c.scalar)
	case c.is(protowire.BytesType):
		c.eachVarint(add)
	}
}

// eachVarint visits the numbers that are packed into the current field, until the first error.
func (c *Coder) eachVarint(visit func(uint64)) {
	for b := c.bytes; len(b) > 0 && c.err == nil; {
		n, size := protowire.ConsumeVarint(b)
		if size < 0 {
			c.malformed("%v", protowire.ParseError(size))
			return
		}
		visit(n)
		b = b[size:]
	}
}

// Map codes a map, in the order of its keys.
func Map[T any](c *Coder, f Field, v *map[string]T, value Value[T]) {
	if !c.enter(&f) {
		return
	}
	defer c.leave(&f)
	if !c.decoding {
		c.within(len(*v), f.MaxCount)
		for _, key := range slices.Sorted(maps.Keys(*v)) {
			if c.enter(&f) {
				c.nested(&entry[T]{key, (*v)[key], value})
			}
		}
		return
	}
	if *v == nil {
		*v = make(map[string]T)
	}
	e := entry[T]{code: value}
	c.nested(&e)
	(*v)[e.key] = e.value
	c.within(len(*v), f.MaxCount)
}

type entry[T any] struct {
	key   string
	value T
	code  Value[T]
}

// Fields implements Message.
func (e *entry[T]) Fields(c *Coder) {
	Single(c, Field{Number: 1, Name: "key"}, &e.key, String)
	Single(c, Field{Number: 2, Name: "value"}, &e.value, e.code)
}
