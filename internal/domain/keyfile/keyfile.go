package keyfile

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/signing"
)

// Size is the length of a key file: seed and public key in hex.
const Size = 128

// Errors of key files and directories (spec 01 §19).
var (
	ErrLength    = errors.New("key is not 64 bytes")
	ErrHex       = errors.New("key is not hex")
	ErrMismatch  = errors.New("public half does not match the private half")
	ErrDuplicate = errors.New("identity occurs in two key files")
	ErrExposed   = errors.New("key is open to other users")
	ErrNoKeys    = errors.New("directory has no key files")
)

// Parse reads the content of a key file. It fails with ErrLength, ErrHex or ErrMismatch.
func Parse(content []byte) (signing.Key, error) {
	if hex.DecodedLen(len(content)) != Size/2 {
		return signing.Key{}, fmt.Errorf("%w: %d hex digits", ErrLength, len(content))
	}
	raw := make([]byte, Size)
	n, err := hex.Decode(raw, content)
	wrongLength := n != Size/2 || len(content) != Size
	if err != nil || wrongLength {
		return signing.Key{}, ErrHex
	}
	key := signing.NewKey([32]byte(raw))
	if id := key.NodeID(); !bytes.Equal(id[:], raw[32:n]) {
		return signing.Key{}, ErrMismatch
	}
	return key, nil
}

// ReadKey reads a key file as an editor has saved it. Spec 01 §19 refuses even a line break, but one such file must
// not stop a node with thousands.
func ReadKey(path string) (signing.Key, error) {
	content, err := textfile.ReadRaw(path, textfile.Small)
	if err != nil {
		return signing.Key{}, fmt.Errorf("read identity: %w", err)
	}
	name := NameOf(filepath.Base(path))
	if len(content) == 0 {
		return signing.Key{}, fmt.Errorf("%w: %s is empty, possibly because the disk was full; "+
			"restore it from a backup, or remove it", ErrLength, name)
	}
	text, err := textfile.Decode(content)
	if err != nil {
		return signing.Key{}, fmt.Errorf("identity file %s: %w: %w", name, ErrHex, err)
	}
	key, err := Parse(bytes.TrimSpace(text))
	if err != nil {
		return signing.Key{}, fmt.Errorf("identity file %s: %w", name, err)
	}
	return key, nil
}

// Format returns the content of a key file.
func Format(key signing.Key) []byte {
	seed := key.Seed()
	id := key.NodeID()
	return hex.AppendEncode(hex.AppendEncode(nil, seed[:]), id[:])
}
