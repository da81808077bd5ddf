package rowfile

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/pkg/codec"
)

// Fields has the values of a row, by the column names of recordings. Its methods store the first
// error in err and then return zero values, so that callers check it only once.
type Fields struct {
	Place  history.Place
	Values map[string]any
	// plain: strings are bytes, not hex.
	textIsRaw bool
	Err       error
}

// AnyLength is the length of values without a fixed length.
const AnyLength = -1

// Fail records that the value of a column is invalid, unless an earlier error is recorded.
func (f *Fields) Fail(name, format string, args ...any) {
	if f.Err == nil {
		f.Err = fmt.Errorf("%s %s", name, fmt.Sprintf(format, args...))
	}
}

// find returns the value of the first name that the row has.
func (f *Fields) find(names []string) (any, bool) {
	for _, n := range names {
		if v, ok := f.Values[n]; ok {
			return v, true
		}
	}
	f.Fail(strings.Join(names, " or "), "is missing")
	return nil, false
}

// has reports whether a value exists and is not null.
func (f *Fields) has(name string) bool { return f.Values[name] != nil }

// Bytes reads exactly n bytes, or any number of at least one.
func (f *Fields) Bytes(n int, names ...string) []byte {
	b := f.OptionalBytes(names...)
	switch {
	case n == AnyLength && len(b) == 0:
		f.Fail(names[0], "is empty")
	case n != AnyLength && len(b) != n:
		f.Fail(names[0], "has %d bytes, expected %d", len(b), n)
		return make([]byte, n)
	}
	return b
}

// OptionalBytes returns nil for null.
func (f *Fields) OptionalBytes(names ...string) []byte {
	v, _ := f.find(names)
	switch v := v.(type) {
	case nil:
		return nil
	case []byte:
		return v
	case string:
		if f.textIsRaw {
			return []byte(v)
		}
		b, err := hex.DecodeString(v)
		if err != nil {
			f.Fail(names[0], "is not hex: %v", err)
		}
		return b
	}
	f.Fail(names[0], "is not a byte string")
	return nil
}

// OptionalID reads an id. It returns nil if the value is null or empty.
func OptionalID[T ~[24]byte | ~[32]byte](f *Fields, name string) *T {
	b := f.OptionalBytes(name)
	if len(b) == 0 {
		return nil
	}
	var id T
	if len(b) != len(id) {
		f.Fail(name, "has %d bytes, expected %d", len(b), len(id))
		return nil
	}
	return new(T(b))
}

// id20 returns a 20-byte id, which may be padded to 32 bytes.
func (f *Fields) id20(name string) [20]byte { return f.unpaddedID(name, f.OptionalBytes(name)) }

func (f *Fields) unpaddedID(name string, b []byte) (id [20]byte) {
	isPadded := len(b) == 32 && [12]byte(b[20:]) == [12]byte{}
	if len(b) != 20 && !isPadded {
		f.Fail(name, "is not a 20-byte id")
		return id
	}
	return [20]byte(b)
}

// U32 reads a number of at most 32 bits, which must not be null.
func (f *Fields) U32(name string) uint32 {
	v := f.U64(name)
	if v > math.MaxUint32 {
		f.Fail(name, "is %d, expected at most 32 bits", v)
	}
	return uint32(v)
}

// U64 reads a number, which must not be null.
func (f *Fields) U64(names ...string) uint64 {
	v, ok := f.Optional64(names...)
	if !ok {
		f.Fail(names[0], "is null")
	}
	return v
}

// Optional64 returns a number of 64 bits; ok is false for null. Databases store them signed.
func (f *Fields) Optional64(names ...string) (uint64, bool) {
	v, _ := f.find(names)
	switch v := v.(type) {
	case nil:
		return 0, false
	case bool:
		if v {
			return 1, true
		}
		return 0, true
	case int64:
		return uint64(v), true
	case json.Number:
		if u, err := strconv.ParseUint(v.String(), 10, 64); err == nil {
			return u, true
		}
		if i, err := strconv.ParseInt(v.String(), 10, 64); err == nil {
			return uint64(i), true
		}
		f.Fail(names[0], "is %s, expected a 64-bit integer", v)
		return 0, true
	}
	f.Fail(names[0], "is not a number")
	return 0, true
}

// Decode decodes the object in a column.
func (f *Fields) Decode(name string, into codec.Serializer) {
	if err := codec.Decode(f.Bytes(AnyLength, name), into); err != nil {
		f.Fail(name, "cannot be decoded: %v", err)
	}
}
