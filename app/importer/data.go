package importer

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Data is a directory with an identity's PoST data.
type Data struct {
	Dir      string
	Metadata *post.Metadata
	Stored   postdata.Stored
}

// findData finds PoST data in directories and their subdirectories, by identity.
func findData(dirs []string) (map[wire.NodeID]*Data, error) {
	found := make(map[wire.NodeID]*Data)
	for _, dir := range dirs {
		dir, err := filepath.Abs(dir)
		if err != nil {
			return nil, err
		}
		inner, err := os.ReadDir(dir)
		if err != nil {
			return nil, fmt.Errorf("PoST data: %w", err)
		}
		candidates := []string{dir}
		for _, e := range inner {
			if e.IsDir() || e.Type() == fs.ModeSymlink {
				candidates = append(candidates, filepath.Join(dir, e.Name()))
			}
		}
		for _, candidate := range candidates {
			if err := addData(found, candidate); err != nil {
				return nil, fmt.Errorf("PoST data in %s: %w", candidate, err)
			}
		}
	}
	return found, nil
}

func readData(dir postdata.Dir) (d *Data, err error) {
	d = &Data{Dir: dir.String()}
	if d.Metadata, err = postdata.LoadMetadata(dir); err == nil {
		d.Stored, err = postdata.Measure(dir, d.Metadata)
	}
	return d, err
}

func addData(found map[wire.NodeID]*Data, dir string) error {
	d, err := readData(postdata.At(dir))
	if errors.Is(err, postdata.ErrMetadataMissing) || errors.Is(err, syscall.ENOTDIR) {
		return nil
	}
	if err != nil {
		return err
	}
	m := d.Metadata
	stored := d.Stored
	if other := found[m.NodeID]; other != nil {
		one, err1 := filepath.EvalSymlinks(other.Dir)
		two, err2 := filepath.EvalSymlinks(dir)
		if err := errors.Join(err1, err2); err != nil || one == two {
			return err
		}
		if stored.Complete == other.Stored.Complete {
			return fmt.Errorf("%s has data of the same identity %v; select one with --post-dir", other.Dir, m.NodeID)
		}
		if other.Stored.Complete {
			return nil
		}
	}
	found[m.NodeID] = d
	return nil
}

// ErrOtherData is returned if this node already has other data of the identity.
var ErrOtherData = errors.New("this node already has other PoST data of the identity")

// Use makes the data available to this node's post-worker, whose directory is dir: it moves
// the data there, or writes a file there that names its location. Data is never copied.
func (d *Data) Use(dir string, move bool) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	id := d.Metadata.NodeID
	at, _, err := postdata.Locate(dir, id)
	if err != nil {
		return err
	}
	if here, err := os.Stat(at); err == nil {
		there, err := os.Stat(d.Dir)
		if err != nil || !os.SameFile(here, there) {
			return fmt.Errorf("%w: %s, not %s", ErrOtherData, at, d.Dir)
		}
		return nil
	} else if !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if !move {
		there, err := filepath.EvalSymlinks(d.Dir)
		if err != nil {
			return err
		}
		return postdata.Point(dir, id, there)
	}
	err = os.Rename(d.Dir, filepath.Join(dir, id.String()))
	if errors.Is(err, syscall.EXDEV) || errors.Is(err, syscall.EBUSY) {
		err = fmt.Errorf("%s is on another file system than %s, and data is never copied; use it in place", d.Dir, dir)
	}
	return err
}
