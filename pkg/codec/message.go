package codec

import "sync"

// The coder escapes to the heap through an interface call; a pool saves the allocation
// where thousands of messages are decoded per second.
var coders = sync.Pool{New: func() any { return new(Coder) }}

// Append appends the encoding of v to dst. It fails if v exceeds a limit.
func Append(dst []byte, v Serializer) ([]byte, error) {
	c := coders.Get().(*Coder)
	*c = Coder{buf: dst, depth: MaxNested}
	v.Serialize(c)
	out := c.buf
	err := c.err
	*c = Coder{}
	coders.Put(c)
	if err != nil {
		return dst, err
	}
	return out, nil
}

// Encode returns the canonical bytes of v. It fails if v exceeds a limit.
func Encode(v Serializer) ([]byte, error) { return Append(nil, v) }

// MustEncode encodes a value that is known to be within its limits: one that was
// decoded or built locally. It panics otherwise.
func MustEncode(v Serializer) []byte {
	b, err := Append(nil, v)
	if err != nil {
		panic(err)
	}
	return b
}

// Decode reads v from b. It fails with ErrTrailingBytes if b continues after v (spec 01 §2.7).
func Decode(b []byte, v Serializer) error {
	n, err := DecodePrefix(b, v)
	if err == nil && n != len(b) {
		return &trailing{at: n, extra: len(b) - n}
	}
	return err
}

// DecodePrefix reads v from the start of b and returns the number of bytes read. Errors are those
// of errors.go.
func DecodePrefix(b []byte, v Serializer) (int, error) {
	return decodeNested(b, MaxNested, v.Serialize)
}

// DecodeSlice reads a bare list with the nesting limit of slices, and returns the
// number of bytes read; the rest is not checked (spec 01 §2.7). It returns the errors of
// errors.go.
func DecodeSlice(b []byte, read func(*Coder)) (int, error) {
	return decodeNested(b, MaxNestedSlice, read)
}

// AppendSlice appends a bare list with the nesting limit of slices. It fails if the list exceeds a
// limit.
func AppendSlice(dst []byte, write func(*Coder)) ([]byte, error) {
	c := &Coder{buf: dst, depth: MaxNestedSlice}
	write(c)
	return c.buf, c.err
}

func decodeNested(b []byte, depth int, read func(*Coder)) (int, error) {
	c := coders.Get().(*Coder)
	*c = Coder{buf: b, depth: depth, reading: true}
	read(c)
	off := c.off
	err := c.err
	*c = Coder{}
	coders.Put(c)
	return off, err
}
