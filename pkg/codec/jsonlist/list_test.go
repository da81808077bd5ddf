package jsonlist_test

import (
	"encoding/json"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/codec/jsonlist"
)

func extract(r io.Reader) (rest []byte, taken []any, err error) {
	rest, err = jsonlist.List{Path: []string{"a", "b"}, Visit: func(text []byte) error {
		taken = append(taken, string(text))
		return nil
	}}.Extract(r)
	return rest, taken, err
}

func TestExtract_LeavesOnlyTheLastString(t *testing.T) {
	rest, taken, err := extract(strings.NewReader(`{"b":["x","y"],"a":{"c":"[\"","b" : [ "1" , "\u0032","3"]}}`))
	require.NoError(t, err)
	require.Equal(t, []any{"1", "2"}, taken)
	require.JSONEq(t, `{"b":["x","y"],"a":{"c":"[\"","b":["3"]}}`, string(rest))
}

func TestExtract_ReturnsErrorsOfReading(t *testing.T) {
	const document = `{"a":{"b":["1", "2"]}}`
	for n := range len(document) {
		_, _, err := extract(io.MultiReader(strings.NewReader(document[:n]), iotest.ErrReader(io.ErrUnexpectedEOF)))
		require.ErrorIs(t, err, io.ErrUnexpectedEOF, n)
	}
}

func TestExtract_BoundsTheRest(t *testing.T) {
	for _, document := range []string{`{"a":{"b":["` + strings.Repeat("x", 5<<20), strings.Repeat(" ", 5<<20)} {
		_, _, err := extract(strings.NewReader(document))
		require.ErrorIs(t, err, jsonlist.ErrInvalid)
	}
}

// FuzzExtract compares with the decoder of whole documents.
func FuzzExtract(f *testing.F) {
	for _, list := range []string{
		`"1","2"`, `"1",`, `"1" "2"`, `"\\","\"",3,"4"`, `"\x","1"`, "\"\n\",1", `"é",[]`, ``,
	} {
		f.Add(`{"a":{"b":[` + list + `]}}`)
	}
	f.Fuzz(func(t *testing.T, document string) {
		rest, taken, err := extract(strings.NewReader(document))
		if err != nil && strings.Contains(err.Error(), "twice") {
			return
		}
		require.Equal(t, json.Valid([]byte(document)), err == nil && json.Valid(rest))
		var whole, left map[string]map[string][]any
		if json.Unmarshal([]byte(document), &whole) == nil && json.Unmarshal(rest, &left) == nil &&
			len(left["a"]["b"]) > 0 {
			require.Equal(t, whole["a"]["b"], append(taken, left["a"]["b"]...))
		}
	})
}
