package protobuf

import (
	"math"
	"slices"
	"strings"
	"unicode/utf8"
	"unsafe"

	"google.golang.org/protobuf/encoding/protowire"

	"github.com/smeshery/smeshery/pkg/codec"
)

type unsigned interface{ ~uint8 | ~uint32 | ~uint64 }

// array is an id, a key or a signature.
type array interface {
	~[4]byte | ~[8]byte | ~[20]byte | ~[24]byte | ~[32]byte | ~[64]byte | ~[80]byte
}

// Uint codes a uint32, a uint64 or an enum.
func Uint[T unsigned](c *Coder, v *T) {
	if !c.decoding {
		c.putVarint(uint64(*v))
	} else if c.is(protowire.VarintType) {
		*v = narrow[T](c, c.scalar)
	}
}

func narrow[T unsigned](c *Coder, n uint64) T {
	if uint64(T(n)) != n {
		c.malformed("%d does not fit %T", n, T(0))
	}
	return T(n)
}

// Int codes an int64.
func Int(c *Coder, v *int64) {
	if !c.decoding {
		c.putVarint(uint64(*v))
	} else if c.is(protowire.VarintType) {
		*v = int64(c.scalar)
	}
}

// Bool codes a bool.
func Bool(c *Coder, v *bool) {
	if !c.decoding {
		c.putVarint(protowire.EncodeBool(*v))
	} else if c.is(protowire.VarintType) {
		*v = c.scalar != 0
	}
}

// Double codes a double.
func Double(c *Coder, v *float64) {
	if !c.decoding {
		c.putDouble(*v)
	} else if c.is(protowire.Fixed64Type) {
		*v = math.Float64frombits(c.scalar)
	}
}

// String codes a string. Protobuf requires UTF-8, but texts of errors are truncated or quote what peers
// sent, so the encoder replaces invalid bytes.
func String[T ~string](c *Coder, v *T) {
	if !c.decoding {
		if s := strings.ToValidUTF8(string(*v), "?"); c.within(len(s), c.maxLen) {
			c.putLength(len(s))
			c.out = append(c.out, s...)
		}
	} else if c.is(protowire.BytesType) && c.within(len(c.bytes), c.maxLen) {
		*v = T(c.bytes)
		if !utf8.Valid(c.bytes) {
			c.malformed("invalid UTF-8")
		}
	}
}

// Bytes codes bytes. Empty bytes are decoded as nil.
func Bytes(c *Coder, v *[]byte) {
	if !c.decoding {
		if c.within(len(*v), c.maxLen) {
			c.putLength(len(*v))
			c.out = append(c.out, *v...)
		}
	} else if c.is(protowire.BytesType) && c.within(len(c.bytes), c.maxLen) {
		*v = nil
		if len(c.bytes) > 0 {
			*v = slices.Clip(c.bytes)
		}
	}
}

// ID codes bytes of a fixed length.
func ID[T array](c *Coder, v *T) {
	var zero T
	if id := flat(unsafe.Slice(v, 1)); !c.decoding {
		c.putLength(len(id))
		c.out = append(c.out, id...)
		c.zero = *v == zero
	} else if c.is(protowire.BytesType) && len(c.bytes) == len(id) {
		copy(id, c.bytes)
	} else {
		c.malformed("%d bytes, expected %d", len(c.bytes), len(id))
	}
}

// IDs codes a list of ids as one value, without anything between them.
func IDs[T array](c *Coder, v *[]T) {
	var zero T
	switch n := len(c.bytes) / len(zero); {
	case !c.decoding:
		if c.within(len(*v), c.maxCount) {
			c.putLength(len(*v) * len(zero))
			c.out = append(c.out, flat(*v)...)
		}
	case !c.is(protowire.BytesType) || !c.within(n, c.maxCount):
	case len(c.bytes) != n*len(zero):
		c.malformed("%d bytes, expected a multiple of %d", len(c.bytes), len(zero))
	case n == 0:
		*v = nil
	default:
		*v = make([]T, n)
		copy(flat(*v), c.bytes)
	}
}

// flat returns the memory of ids. Go cannot slice a type parameter whose arrays have different lengths.
func flat[T array](ids []T) []byte {
	var zero T
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(ids))), len(ids)*len(zero))
}

// Object codes an object of the protocol as its bytes (spec 01 §2), with the protocol's limits.
func Object[T any, P codec.Pointer[T]](c *Coder, v *T) {
	var err error
	if !c.decoding {
		start := c.open()
		var out []byte
		if out, err = codec.Append(c.out, P(v)); err == nil {
			c.out = out
			c.close(start)
		}
	} else if c.is(protowire.BytesType) {
		err = codec.Decode(c.bytes, P(v))
	}
	if err != nil {
		c.malformed("%v", err)
	}
}

// Nested codes a message.
func Nested[T any, P Pointer[T]](c *Coder, v *T) { c.nested(P(v)) }

func (c *Coder) nested(m Message) {
	if !c.decoding {
		start := c.open()
		m.Fields(c)
		c.close(start)
	} else if c.is(protowire.BytesType) {
		c.decode(c.bytes, m)
	}
}
