package postdata

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/pkg/wire"
)

// New data of an identity is in the directory home/ID, where home is the root of a disk. For imported data that is on
// none of a node's disks, home/ID is a file with the path of its directory.

// Locate returns the path that the home has for an identity's data, which may not exist. named is true if the path is
// from a file. It fails with ErrRefused if home/ID is neither such a file nor a directory.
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
	case info.IsDir(), info.Mode()&fs.ModeSymlink != 0: // a link is refused when it is opened
		return path, false, nil
	}
	raw, err := f.readOwned(id.String())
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

// Find is Locate for a node, which changes only directories of its user.
func Find(home string, id wire.NodeID) (Dir, error) {
	path, named, err := Locate(home, id)
	if named {
		return Dir{root: path, owned: true}, nil
	}
	return Dir{root: home, below: id.String(), owned: true}, err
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
	return f.readOwned(name)
}

func (f *folder) readOwned(name string) ([]byte, error) {
	info, err := f.stat(name)
	if err == nil {
		err = f.checkOwner(info)
	}
	if err != nil {
		return nil, err
	}
	return f.read(name)
}

// SecretFile is in the root of each disk of a node, and has the secret that identifies the disk.
const SecretFile = "disk"

// nodeFile marks a directory whose data a node uses, although it is on none of the node's disks.
const nodeFile = "postdata_node"

// MarkInUse lets ManagedBy know a directory that is on no disk of the node.
func MarkInUse(dir Dir) error {
	f, err := dir.open()
	if err != nil {
		return err
	}
	defer f.close()
	if _, err := f.stat(nodeFile); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if err := f.checkChangeable(); err != nil {
		return err
	}
	defer f.watchCall()()
	return atomicfile.ReplaceIn(f.root, nodeFile, []byte("A Smeshery node uses this PoST data.\n"), fileMode)
}

// ManagedBy returns the file that shows that a node has a directory in its inventory: the secret of a disk above any
// path to it, or the mark of MarkInUse. It is empty if there is none. The node need not run.
func ManagedBy(dir string) (string, error) {
	paths, err := hostos.PathsTo(dir)
	if err != nil {
		return "", err
	}
	candidates := []string{filepath.Join(paths[0], nodeFile)}
	for _, path := range paths {
		for range searchDepth + 1 {
			candidates = append(candidates, filepath.Join(path, SecretFile))
			path = filepath.Dir(path)
		}
	}
	for _, path := range candidates {
		if info, err := os.Lstat(path); err == nil && info.Mode().IsRegular() {
			return path, nil
		}
	}
	return "", nil
}
