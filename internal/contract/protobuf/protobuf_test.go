package protobuf

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"

	"github.com/smeshery/smeshery/pkg/wire"
)

// sample has a limit of 2 wherever one is possible. internal/contract tests the real messages against
// Google's implementation.
type sample struct {
	Small   uint8
	Text    string
	Body    []byte
	ID      wire.Beacon
	IDs     []wire.Beacon
	Numbers []uint8
	Inner   []sample
	Map     map[string]bool
	Coin    *bool
	At      time.Time
	Took    time.Duration
	Post    *wire.PostV1
}

func (m *sample) Fields(c *Coder) {
	Single(c, Field{Number: 1, Name: "small"}, &m.Small, Uint)
	Single(c, Field{Number: 2, Name: "text", MaxLen: 2}, &m.Text, String)
	Single(c, Field{Number: 3, Name: "body", MaxLen: 2}, &m.Body, Bytes)
	Single(c, Field{Number: 4, Name: "id"}, &m.ID, ID)
	Single(c, Field{Number: 5, Name: "ids", MaxCount: 2}, &m.IDs, IDs)
	Packed(c, Field{Number: 6, Name: "numbers", MaxCount: 2}, &m.Numbers)
	Repeated(c, Field{Number: 7, Name: "inner", MaxCount: 2}, &m.Inner, Nested)
	Map(c, Field{Number: 8, Name: "map", MaxCount: 2}, &m.Map, Bool)
	Optional(c, Field{Number: 9, Name: "coin"}, &m.Coin, Bool)
	Single(c, Field{Number: 10, Name: "at"}, &m.At, Time)
	Single(c, Field{Number: 11, Name: "took"}, &m.Took, Duration)
	Optional(c, Field{Number: 12, Name: "post"}, &m.Post, Object)
}

func number(field protowire.Number, v uint64) []byte {
	return protowire.AppendVarint(protowire.AppendTag(nil, field, protowire.VarintType), v)
}

func bytes(field protowire.Number, b []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, field, protowire.BytesType), b)
}

func zeros(field protowire.Number, n int) []byte { return bytes(field, make([]byte, n)) }

func TestMarshal_RoundTrip(t *testing.T) {
	for name, sent := range map[string]sample{
		"at the limits": {
			Small: 255, Text: "é", Body: []byte{0, 0}, IDs: make([]wire.Beacon, 2), Numbers: []uint8{0, 255},
			Inner: make([]sample, 2), Map: map[string]bool{"": false, "a": true}, Took: math.MinInt64,
		},
		"zeros that are set": {Coin: new(false), At: time.Unix(0, 0).UTC(), Post: new(wire.PostV1)},
		"long values":        {Inner: []sample{{Post: &wire.PostV1{Indices: make([]byte, 300), Pow: 7}}, {Small: 1}}},
	} {
		var got sample
		require.NoError(t, Unmarshal(MustMarshal(&sent), &got), name)
		require.Equal(t, sent, got, name)
	}
}

func TestMarshal_ZeroFieldsHaveNoBytes(t *testing.T) {
	require.Equal(t, []byte{}, MustMarshal(&sample{}), "nil would be NULL in the database")
}

func TestMarshal_MapsAreSorted(t *testing.T) {
	want := slices.Concat(bytes(8, bytes(1, []byte("a"))), bytes(8, bytes(1, []byte("b"))))
	for range 100 {
		require.Equal(t, want, MustMarshal(&sample{Map: map[string]bool{"b": false, "a": false}}))
	}
}

func TestMarshal_Limits(t *testing.T) {
	for path, m := range map[string]sample{
		"text": {Text: "abc"}, "body": {Body: make([]byte, 3)}, "ids": {IDs: make([]wire.Beacon, 3)},
		"numbers": {Numbers: make([]uint8, 3)}, "inner": {Inner: make([]sample, 3)},
		"map": {Map: map[string]bool{"a": true, "b": true, "c": true}}, "inner: text": {Inner: []sample{{Text: "abc"}}},
	} {
		_, err := Marshal(&m)
		require.ErrorIs(t, err, ErrLimit, path)
		require.ErrorContains(t, err, "sample: "+path+": limit")
	}
}

func TestUnmarshal_Limits(t *testing.T) {
	key := func(k byte) []byte { return bytes(8, bytes(1, []byte{k})) }
	for name, b := range map[string][]byte{
		"text": zeros(2, 3), "body": zeros(3, 3), "ids": zeros(5, 12), "numbers": zeros(6, 3),
		"numbers in parts": slices.Concat(zeros(6, 2), number(6, 0)),
		"messages":         slices.Repeat(zeros(7, 0), 3),
		"map":              slices.Concat(key('a'), key('b'), key('c')),
		"in a message":     bytes(7, zeros(2, 3)),
	} {
		require.ErrorIs(t, Unmarshal(b, new(sample)), ErrLimit, name)
	}
}

func TestUnmarshal_LongListIsNotAllocated(t *testing.T) {
	var got sample
	require.ErrorIs(t, Unmarshal(slices.Repeat(zeros(7, 0), 1<<20), &got), ErrLimit)
	require.Zero(t, cap(got.Inner))
}

func TestUnmarshal_Malformed(t *testing.T) {
	for name, b := range map[string][]byte{
		"empty id": zeros(4, 0), "short id": zeros(4, 3), "long id": zeros(4, 5), "partial id in a list": zeros(5, 7),
		"number for an id":        slices.Concat(zeros(4, 4), number(4, 1)),
		"number for ids":          slices.Concat(zeros(4, 4), number(5, 1)),
		"bytes for a number":      zeros(1, 1),
		"large number":            number(1, 256),
		"large packed number":     bytes(6, protowire.AppendVarint(nil, 256)),
		"truncated packed number": bytes(6, []byte{0x80}),
		"invalid UTF-8":           bytes(2, []byte{0xff}),
		"truncated field":         zeros(3, 2)[:3],
		"truncated unknown field": zeros(99, 2)[:3],
		"field 0":                 {0, 0},
		"year 10000":              bytes(10, number(1, 253402300800)),
		"300 years":               bytes(11, number(1, 300*365*24*3600)),
		"invalid object":          zeros(12, 1),
	} {
		require.ErrorIs(t, Unmarshal(b, new(sample)), ErrMalformed, name)
	}
}

func TestUnmarshal_UnpackedNumbers(t *testing.T) {
	var got sample
	require.NoError(t, Unmarshal(slices.Concat(number(6, 4), number(6, 5)), &got))
	require.Equal(t, []uint8{4, 5}, got.Numbers)
}

func TestUnmarshal_AppendingDoesNotOverwriteTheInput(t *testing.T) {
	var got sample
	require.NoError(t, Unmarshal(slices.Concat(zeros(3, 1), number(1, 1)), &got))
	require.Equal(t, 1, cap(got.Body))
}
