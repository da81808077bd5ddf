package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Size limits that many kinds of files share, in bytes.
const (
	// Small is the limit of keys, passwords, tokens, wallets and PEM files.
	Small = 1 << 20
	// Large is the limit of lists with an entry for each identity or peer.
	Large = 16 << 20
)

// The reasons for which a file is refused.
var (
	ErrTooLarge = errors.New("the file is too large")
	ErrNotText  = errors.New("not UTF-8 text; save the file as UTF-8")
)

// Read returns the text of a file of at most limit bytes, as UTF-8 without a byte order mark.
func Read(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return ReadFrom(f, path, limit)
}

// ReadFrom is Read for an open file, standard input or a download. Errors call it name.
func ReadFrom(r io.Reader, name string, limit int64) ([]byte, error) {
	raw, err := rawFrom(r, name, limit)
	if err != nil {
		return nil, err
	}
	text, err := Decode(raw)
	if err != nil {
		return nil, &fs.PathError{Op: "read", Path: name, Err: err}
	}
	return text, nil
}

// ReadRaw returns the undecoded bytes of a file of at most limit bytes. It is for files that may be binary.
func ReadRaw(path string, limit int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	return rawFrom(f, path, limit)
}

func rawFrom(r io.Reader, name string, limit int64) ([]byte, error) {
	if sizeOf(r) <= limit {
		raw, err := io.ReadAll(io.LimitReader(r, limit+1))
		if err != nil || int64(len(raw)) <= limit {
			return raw, err
		}
	}
	err := fmt.Errorf("%w: more than %d bytes", ErrTooLarge, limit)
	return nil, &fs.PathError{Op: "read", Path: name, Err: err}
}

// sizeOf returns 0 for a source whose size is unknown, such as a pipe.
func sizeOf(r io.Reader) int64 {
	if f, ok := r.(fs.File); ok {
		if info, err := f.Stat(); err == nil {
			return info.Size()
		}
	}
	return 0
}

// Decode returns the content of a file as UTF-8 without a byte order mark. It refuses all other encodings, and NUL
// characters, which are the sign of a binary file or of UTF-16 without the mark.
func Decode(raw []byte) ([]byte, error) {
	text, _, err := transform.Bytes(decoder(), raw)
	if err != nil {
		return nil, err
	}
	number := 0
	for line := range bytes.Lines(text) {
		number++
		if !utf8.Valid(line) || bytes.IndexByte(line, 0) >= 0 {
			return nil, fmt.Errorf("line %d: %w", number, ErrNotText)
		}
	}
	return text, nil
}

// LineAt returns the number of the line that has the byte at an offset. The first line is 1.
func LineAt(text []byte, offset int64) int {
	return 1 + bytes.Count(text[:max(0, min(offset, int64(len(text))))], []byte("\n"))
}

// NewReader decodes a stream that is too large for memory. Its parser must limit and validate what it reads.
func NewReader(r io.Reader) io.Reader { return transform.NewReader(r, decoder()) }

func decoder() transform.Transformer { return unicode.BOMOverride(transform.Nop) }
