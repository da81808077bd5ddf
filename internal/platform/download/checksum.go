package download

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"strings"
)

// ErrChecksum is returned for a file with another SHA-256 than expected.
var ErrChecksum = errors.New("the file is not the expected one")

// Checksum is the SHA-256 of a file. An empty one matches any file.
type Checksum []byte

// ParseChecksum reads what sha256sum prints.
func ParseChecksum(text string) (Checksum, error) {
	sum, err := hex.DecodeString(text)
	if err != nil || len(sum) != sha256.Size {
		return nil, fmt.Errorf("%q, expected a SHA-256 of 64 hex digits", text)
	}
	return sum, nil
}

// pin begins a fragment, which no client of HTTP sends.
const pin = "#sha256="

// Pin returns a URL that names the checksum of its file.
func (c Checksum) Pin(url string) string { return url + pin + hex.EncodeToString(c) }

// Pinned returns the checksum that a URL names, if any.
func Pinned(url string) (Checksum, error) {
	if _, text, found := strings.Cut(url, pin); found {
		return ParseChecksum(text)
	}
	return nil, nil
}

// Match returns ErrChecksum unless a file's checksum is the expected one.
func (c Checksum) Match(found Checksum) error {
	if len(c) > 0 && !bytes.Equal(c, found) {
		return fmt.Errorf("%w: its SHA-256 is %x, expected %x", ErrChecksum, found, c)
	}
	return nil
}
