package keyfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// Rescue stores a key that no valid file has any more, and returns the name of its file. It destroys nothing: an
// invalid file of that name is renamed to NAME.key.invalid-TIME, and a file with another key keeps the name.
func Rescue(dir string, identity Identity, now time.Time) (name string, _ error) {
	path := filepath.Join(dir, FileOf(dir, identity.Name))
	found, err := Read(dir, identity.Name)
	if errors.Is(err, ErrExposed) || errors.Is(err, fs.ErrPermission) {
		_ = os.Chmod(path, fileMode) // if that fails, the file is still invalid
		found, err = Read(dir, identity.Name)
	}
	id := identity.Key.NodeID()
	switch {
	case err != nil:
		aside := path + ".invalid-" + now.UTC().Format("20060102T150405.000")
		if err := os.Rename(path, aside); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return "", err
		}
	case found.Key.NodeID() == id:
		return identity.Name, nil
	default:
		identity.Name = fmt.Sprintf("%s-%x%s", strings.TrimSuffix(identity.Name, extension), id[:5], extension)
	}
	return identity.Name, Store(dir, identity)
}
