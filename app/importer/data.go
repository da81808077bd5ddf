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
		candidates, err := withSubdirectories(dir)
		if err != nil {
			return nil, err
		}
		for _, candidate := range candidates {
			if err := addData(found, candidate); err != nil {
				return nil, fmt.Errorf("PoST data in %s: %w", candidate, err)
			}
		}
	}
	return found, nil
}

// withSubdirectories returns the absolute paths of a directory, and of the directories and links in it.
func withSubdirectories(dir string) ([]string, error) {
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
	return candidates, nil
}

func readData(dir postdata.Dir) (d *Data, err error) {
	d = &Data{Dir: dir.String()}
	if d.Metadata, err = postdata.LoadMetadata(dir); err == nil {
		d.Stored, err = postdata.Measure(dir, d.Metadata)
	}
	return d, err
}

// addData adds the PoST data in a directory, if it has any. Of two directories of one identity it keeps the complete
// one. If both or neither are complete, the operator must choose.
func addData(found map[wire.NodeID]*Data, dir string) error {
	data, err := readData(postdata.At(dir))
	if errors.Is(err, postdata.ErrMetadataMissing) || errors.Is(err, syscall.ENOTDIR) {
		return nil
	}
	if err != nil {
		return err
	}
	id := data.Metadata.NodeID
	other := found[id]
	if other == nil {
		found[id] = data
		return nil
	}
	if same, err := isSameDir(other.Dir, dir); err != nil || same {
		return err
	}
	if data.Stored.Complete == other.Stored.Complete {
		return fmt.Errorf("%s has data for the same identity %v; select one with --post-dir", other.Dir, id)
	}
	if data.Stored.Complete {
		found[id] = data
	}
	return nil
}

// isSameDir reports whether two paths lead to one directory, through links.
func isSameDir(a, b string) (bool, error) {
	realA, errA := filepath.EvalSymlinks(a)
	realB, errB := filepath.EvalSymlinks(b)
	return realA == realB, errors.Join(errA, errB)
}

// ErrOtherData is returned if this node already has other data of the identity.
var ErrOtherData = errors.New("this node already has different PoST data for the identity")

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
	here, err := os.Stat(at)
	if err == nil { // this node has data already, which is fine only if it is the very same
		there, err := os.Stat(d.Dir)
		if err != nil || !os.SameFile(here, there) {
			return fmt.Errorf("%w: %s, not %s", ErrOtherData, at, d.Dir)
		}
		return nil
	}
	if !errors.Is(err, os.ErrNotExist) {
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
		err = fmt.Errorf("%s is on a different filesystem from %s, and data is never copied; use it in place",
			d.Dir, dir)
	}
	return err
}
