package keyfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// Dir is the name of the directory inside a node's data directory.
	Dir = "identities"
	// LocalName is the name of the file of the identity that a node creates.
	LocalName = "local.key"

	extension = ".key"
	dirMode   = 0o700
	fileMode  = 0o600
)

// Identity is a key and the name of its file, as NameOf returns it.
type Identity struct {
	Name string
	Key  signing.Key
}

// IsName reports whether a text is NAME.key, without a directory.
func IsName(text string) bool {
	return text == filepath.Base(text) && filepath.Ext(text) == extension && text != extension
}

// Load reads all key files of dir in lexical order. It fails with ErrNoKeys if the
// directory is missing or empty, and with the other errors of this package for an
// invalid key file.
func Load(dir string) ([]Identity, error) {
	files, err := keyFileNames(dir)
	if err != nil {
		return nil, err
	}
	var found []Identity
	names := map[wire.NodeID]string{}
	for _, name := range files {
		file, err := Read(dir, name)
		if err != nil {
			return nil, err
		}
		if other, ok := names[file.Key.NodeID()]; ok {
			return nil, fmt.Errorf("%w: %s and %s", ErrDuplicate, other, name)
		}
		names[file.Key.NodeID()] = name
		file.Name = NameOf(name)
		found = append(found, file)
	}
	if len(found) == 0 {
		return nil, ErrNoKeys
	}
	return found, nil
}

// keyFileNames lists the entries of dir that must be key files, in lexical order. A missing directory has none.
func keyFileNames(dir string) (names []string, _ error) {
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read identities: %w", err)
	}
	for _, entry := range entries {
		// Emacs and macOS put such files beside a key.
		sidecar := strings.HasPrefix(entry.Name(), ".#") || strings.HasPrefix(entry.Name(), "._")
		isKeyFile := !entry.IsDir() && filepath.Ext(entry.Name()) == extension
		if isKeyFile && !sidecar {
			names = append(names, entry.Name())
		}
	}
	return names, nil
}

// Read reads one key file. It fails with fs.ErrNotExist if there is none.
func Read(dir, name string) (Identity, error) {
	path := filepath.Join(dir, FileOf(dir, name))
	if err := checkPrivate(path); err != nil {
		return Identity{}, err
	}
	key, err := ReadKey(path)
	if err != nil {
		return Identity{}, err
	}
	return Identity{Name: name, Key: key}, nil
}

// checkPrivate returns ErrExposed for a file that other users may read or change. It also refuses anything but a
// regular file, because reading a pipe would block.
func checkPrivate(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("read identity: %w", err)
	}
	if !info.Mode().IsRegular() {
		return fmt.Errorf("read identity: %s is not a regular file", path)
	}
	if mode := info.Mode().Perm(); hostos.Shared(mode) {
		return fmt.Errorf("%w (mode %04o): chmod 600 %s", ErrExposed, mode, shell.Path(path))
	}
	return nil
}

// Store writes a new key file atomically and creates the directory if it is missing. It
// fails with fs.ErrExist if the file exists.
func Store(dir string, identity Identity) error {
	if err := os.MkdirAll(dir, dirMode); err != nil {
		return fmt.Errorf("create identities directory: %w", err)
	}
	path := filepath.Join(dir, FileOf(dir, identity.Name))
	if err := atomicfile.Create(path, Format(identity.Key), fileMode); err != nil {
		return fmt.Errorf("store identity %s: %w", identity.Name, err)
	}
	return nil
}
