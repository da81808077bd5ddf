package datadir

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// Secrets are files with one line of hexadecimal digits. They are generated once and shared
// by all processes that use the directory.
const (
	seedFile = "seed"
	// TokenFile has the token for the private API.
	TokenFile  = "private-api.token"
	secretSize = 32
)

// Seed returns the secret that selects which labels of PoST proofs the node verifies. It must
// not change: an attacker who could cause that could retry with the same invalid proof.
func Seed(dir string, random io.Reader) ([]byte, error) { return secret(dir, seedFile, random) }

// Token returns the token that clients of the private API send, as in the TokenFile.
func Token(dir string, random io.Reader) (string, error) {
	token, err := secret(dir, TokenFile, random)
	return hex.EncodeToString(token), err
}

// secret reads a secret from its file. It generates the file if that is missing, empty, or only zeros after a crash.
func secret(dir, name string, random io.Reader) ([]byte, error) {
	path := filepath.Join(dir, name)
	raw, err := os.ReadFile(path)
	if err == nil && strings.Trim(string(raw), "\x00") == "" { // nothing is left of it
		err = cmp.Or(os.Remove(path), fs.ErrNotExist)
	}
	if errors.Is(err, fs.ErrNotExist) {
		if err := generate(dir, path, random); err != nil {
			return nil, fmt.Errorf("--data-dir: %w", err)
		}
		raw, err = os.ReadFile(path)
	}
	if err != nil {
		return nil, fmt.Errorf("--data-dir: %w", err)
	}
	info, err := os.Stat(path)
	if err != nil {
		return nil, fmt.Errorf("--data-dir: %w", err)
	}
	if mode := info.Mode().Perm(); hostos.Shared(mode) {
		return nil, fmt.Errorf(
			"--data-dir: %s is open to other users (mode %04o); remove it to generate a new one", path, mode)
	}
	out, err := hex.DecodeString(strings.TrimSpace(string(raw)))
	if err != nil || len(out) != secretSize {
		return nil, fmt.Errorf("--data-dir: %s is not a line of %d hexadecimal digits; remove it to generate a new one",
			path, 2*secretSize)
	}
	return out, nil
}

func generate(dir, path string, random io.Reader) error {
	out := make([]byte, secretSize)
	if _, err := io.ReadFull(random, out); err != nil {
		return err
	}
	if err := os.MkdirAll(dir, 0o711); err != nil {
		return err
	}
	err := atomicfile.Create(path, []byte(hex.EncodeToString(out)+"\n"), 0o600)
	if errors.Is(err, fs.ErrExist) {
		return nil // another process created it
	}
	return err
}
