package postdata

import (
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// A node has a home directory for PoST data: home/ID is the data directory of an identity,
// or a file with the path of that directory. Such a file belongs to the node's user and is
// written when the operator configures the path. Earlier versions created symbolic links,
// which are read like these files and never followed.

// Identities returns those that have an entry in the home; none if it does not exist.
func Identities(home string) (ids []wire.NodeID, err error) {
	f, err := At(home).open()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer f.close()
	names, err := f.names()
	for _, name := range names {
		if raw, err := hex.DecodeString(name); err == nil && len(raw) == len(wire.NodeID{}) {
			ids = append(ids, wire.NodeID(raw))
		}
	}
	return ids, err
}

// Locate returns the path of an identity's data. named is true if the path is from a file or link
// in the home. It fails with ErrRefused if home/ID is anything else.
func Locate(home string, id wire.NodeID) (path string, named bool, err error) {
	path = filepath.Join(home, id.String())
	f, err := At(home).open()
	if errors.Is(err, fs.ErrNotExist) {
		return path, false, nil
	}
	if err != nil {
		return "", false, err
	}
	defer f.close()
	defer diskwatch.Call(path)() // a disk may be mounted there
	info, err := f.root.Lstat(id.String())
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return path, false, nil
	case err != nil:
		return "", false, err
	case info.IsDir():
		return path, false, nil
	case info.Mode()&fs.ModeSymlink != 0:
		to, err := f.root.Readlink(id.String())
		return to, false, err
	}
	raw, err := f.read(id.String())
	if err != nil {
		return "", false, err
	}
	to := strings.TrimSuffix(string(raw), "\n")
	if !filepath.IsAbs(to) {
		return "", false, fmt.Errorf("%w: %s is neither a directory with PoST data nor the path of one",
			ErrRefused, path)
	}
	return to, true, nil
}

// Find returns the directory of an identity's data, which may not exist. It fails with
// ErrRefused if the path is outside of the roots.
func (r Roots) Find(home string, id wire.NodeID) (Dir, error) {
	path, named, err := Locate(home, id)
	if err != nil {
		return Dir{}, err
	}
	dir, err := r.Dir(path)
	switch {
	case err == nil:
		return dir, nil
	case named:
		return Dir{root: path, owned: true}, nil
	}
	return Dir{}, fmt.Errorf("%s is a link: %w", filepath.Join(home, id.String()), err)
}

// Point records a path outside of the home for an identity's data. It replaces an existing
// file or link, and fails if home/ID is a directory.
func Point(home string, id wire.NodeID, path string) error {
	return atomicfile.Replace(filepath.Join(home, id.String()), []byte(path+"\n"), fileMode)
}

// ReadFile returns the content of a small file in a directory. It fails with ErrRefused
// unless the file is regular and belongs to the process's user or the directory's.
func ReadFile(dir Dir, name string) ([]byte, error) {
	f, err := dir.open()
	if err != nil {
		return nil, err
	}
	defer f.close()
	return f.read(name)
}
