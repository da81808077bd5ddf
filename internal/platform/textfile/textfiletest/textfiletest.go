package textfiletest

import (
	"encoding/binary"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// Encodings returns a text in each encoding that package textfile reads, by the name of the encoding.
func Encodings(text string) map[string][]byte {
	return map[string][]byte{
		"UTF-8":          []byte(text),
		"UTF-8 with BOM": []byte("\ufeff" + text),
		"UTF-16LE":       encodeUTF16(binary.LittleEndian, text),
		"UTF-16BE":       encodeUTF16(binary.BigEndian, text),
	}
}

func encodeUTF16(order binary.AppendByteOrder, text string) (raw []byte) {
	for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
		raw = order.AppendUint16(raw, unit)
	}
	return raw
}

// Each runs a subtest for each encoding of a text, with the line ends of Unix and of Windows. The subtest gets the path
// of a file with that name in a new directory.
func Each(t *testing.T, name, text string, test func(t *testing.T, path string)) {
	t.Helper()
	for ends, text := range map[string]string{"LF": text, "CRLF": strings.ReplaceAll(text, "\n", "\r\n")} {
		for encoding, raw := range Encodings(text) {
			t.Run(encoding+" "+ends, func(t *testing.T) { test(t, Write(t, name, raw)) })
		}
	}
}

// Write saves a file with that name in a new directory, and returns its path.
func Write(t testing.TB, name string, raw []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	require.NoError(t, atomicfile.Create(path, raw, 0o600))
	return path
}
