package textfile_test

import (
	"bytes"
	"encoding/json"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/internal/platform/textfile/textfiletest"
)

func TestRead_EveryEncodingGivesTheSameText(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	alphabet := []rune("ab {}\"\t\r\näÿþ€中🔑\ufffd")
	for range 300 {
		text := make([]rune, random.IntN(1<<random.IntN(13)))
		for i := range text {
			text[i] = alphabet[random.IntN(len(alphabet))]
		}
		for encoding, raw := range textfiletest.Encodings(string(text)) {
			got, err := textfile.ReadFrom(bytes.NewReader(raw), "input", int64(len(raw)))
			require.NoError(t, err, encoding)
			require.Equal(t, string(text), string(got), encoding)
		}
	}
}

func TestRead_RefusesOtherEncodingsWithoutQuotingThem(t *testing.T) {
	for content, line := range map[string]string{
		"secret\ngr\xfc\xdfe":                "line 2", // Windows-1252
		"s\x00e\x00c\x00r\x00e\x00t\x00":     "line 1", // UTF-16 without a mark
		"\xff\xfe\x00\x00s\x00\x00\x00":      "line 1", // UTF-32
		"\xef\xbb\xbfsecret\r\n\r\n\xff\r\n": "line 3",
	} {
		path := textfiletest.Write(t, "file", []byte(content))
		_, err := textfile.Read(path, textfile.Small)
		require.ErrorIs(t, err, textfile.ErrNotText)
		require.EqualError(t, err, "read "+path+": "+line+": not UTF-8 text; save the file as UTF-8")

		raw, err := textfile.ReadRaw(path, textfile.Small)
		require.NoError(t, err)
		require.Equal(t, content, string(raw))
	}
}

func TestRead_Limit(t *testing.T) {
	path := textfiletest.Write(t, "labels", nil)
	require.NoError(t, os.Truncate(path, 2<<30))
	_, err := textfile.Read(path, textfile.Small)
	require.EqualError(t, err, "read "+path+": the file is too large: more than 1048576 bytes")
	_, err = textfile.ReadRaw(path, textfile.Small)
	require.ErrorIs(t, err, textfile.ErrTooLarge)

	pipe := strings.NewReader(strings.Repeat("a", 100))
	_, err = textfile.ReadFrom(pipe, "standard input", 10)
	require.ErrorIs(t, err, textfile.ErrTooLarge)
	require.Equal(t, 89, pipe.Len())

	_, err = textfile.Read(filepath.Join(t.TempDir(), "missing"), textfile.Small)
	require.ErrorIs(t, err, fs.ErrNotExist)
}

func TestLineAt(t *testing.T) {
	for offset, line := range map[int64]int{-1: 1, 1: 1, 2: 2, 5: 3, 99: 3} {
		require.Equal(t, line, textfile.LineAt([]byte("a\nb\nc"), offset))
	}
}

func FuzzDecode(f *testing.F) {
	for _, raw := range textfiletest.Encodings("grüße 🔑\r\n") {
		f.Add(raw)
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		text, err := textfile.Decode(raw)
		if err != nil {
			require.ErrorIs(t, err, textfile.ErrNotText)
			return
		}
		require.True(t, utf8.Valid(text))
		require.NotContains(t, string(text), "\x00")
		if utf8.Valid(raw) {
			require.Equal(t, strings.TrimPrefix(string(raw), "\ufeff"), string(text))
		}
	})
}

func TestWithLine(t *testing.T) {
	for text, want := range map[string]string{
		"{\n\"a\": 1\n\"b\": 2}": "line 3: invalid character",
		"{\n“a”: 1}":             "line 2: invalid character '“'",
		"{\n\"a\":\u00a01}":      `line 2: invalid character '\u00a0'`,
		"{\n\"é":                 "line 2: unexpected end",
		"{\n\n\"a\": \"x\"}":     "line 3: json: cannot unmarshal",
		"{\n\"a\":":              "line 2: unexpected end",
		"":                       "unexpected end",
	} {
		err := json.Unmarshal([]byte(text), new(map[string]int))
		require.ErrorContains(t, textfile.WithLine([]byte(text), err), want)
	}
}
