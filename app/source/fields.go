package source

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"math"
	"strconv"
	"strings"
)

// fields has the values of a row, by the column names of recordings. Its methods store the first
// error in err and then return zero values, so that callers check it only once.
type fields struct {
	place  Place
	values map[string]any
	// plain: strings are bytes, not hex.
	plain bool
	err   error
}

// anyLength is the length of values without a fixed length.
const anyLength = -1

func (f *fields) fail(name, format string, args ...any) {
	if f.err == nil {
		f.err = fmt.Errorf("%s %s", name, fmt.Sprintf(format, args...))
	}
}

// find returns the value of the first name that the row has.
func (f *fields) find(names []string) (any, bool) {
	for _, n := range names {
		if v, ok := f.values[n]; ok {
			return v, true
		}
	}
	f.fail(strings.Join(names, " or "), "is missing")
	return nil, false
}

// has reports whether a value exists and is not null.
func (f *fields) has(name string) bool { return f.values[name] != nil }

// bytes reads exactly n bytes, or any number of at least one.
func (f *fields) bytes(n int, names ...string) []byte {
	b := f.optionalBytes(names...)
	switch {
	case n == anyLength && len(b) == 0:
		f.fail(names[0], "is empty")
	case n != anyLength && len(b) != n:
		f.fail(names[0], "has %d bytes, expected %d", len(b), n)
		return make([]byte, n)
	}
	return b
}

// optionalBytes returns nil for null.
func (f *fields) optionalBytes(names ...string) []byte {
	v, _ := f.find(names)
	switch v := v.(type) {
	case nil:
		return nil
	case []byte:
		return v
	case string:
		if f.plain {
			return []byte(v)
		}
		b, err := hex.DecodeString(v)
		if err != nil {
			f.fail(names[0], "is not hex: %v", err)
		}
		return b
	}
	f.fail(names[0], "is not a string of bytes")
	return nil
}

func optionalID[T ~[24]byte | ~[32]byte](f *fields, name string) *T {
	b := f.optionalBytes(name)
	if len(b) == 0 {
		return nil
	}
	var id T
	if len(b) != len(id) {
		f.fail(name, "has %d bytes, expected %d", len(b), len(id))
		return nil
	}
	return new(T(b))
}

// id20 returns a 20-byte id, which may be padded to 32 bytes.
func (f *fields) id20(name string) [20]byte { return f.cut20(name, f.optionalBytes(name)) }

func (f *fields) cut20(name string, b []byte) (id [20]byte) {
	if len(b) != 20 && (len(b) != 32 || [12]byte(b[20:]) != [12]byte{}) {
		f.fail(name, "is not an id of 20 bytes")
		return id
	}
	return [20]byte(b)
}

func (f *fields) u32(name string) uint32 {
	v := f.u64(name)
	if v > math.MaxUint32 {
		f.fail(name, "is %d, expected at most 32 bits", v)
	}
	return uint32(v)
}

func (f *fields) u64(names ...string) uint64 {
	v, ok := f.optional64(names...)
	if !ok {
		f.fail(names[0], "is null")
	}
	return v
}

// optional64 returns a number of 64 bits; ok is false for null. Databases store them signed.
func (f *fields) optional64(names ...string) (uint64, bool) {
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
		f.fail(names[0], "is %s, expected an integer of 64 bits", v)
		return 0, true
	}
	f.fail(names[0], "is not a number")
	return 0, true
}
