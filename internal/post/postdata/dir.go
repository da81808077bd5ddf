package postdata

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
)

// Dir is a directory of PoST data. Below its root no symbolic link is followed, even if
// directories are replaced at the same time.
type Dir struct {
	// root was configured by the operator; links in its path are followed.
	root string
	// below is the path from the root; empty is the root itself.
	below string
	// owned allows changes only if the directory belongs to the user of this process.
	owned bool
	// spare is a directory for the work of proofs, if this one cannot be changed.
	spare string
}

// At returns the directory at a path that the operator configured.
func At(path string) Dir { return Dir{root: path} }

// String returns the path.
func (d Dir) String() string { return filepath.Join(d.root, d.below) }

// SavingIn returns a copy of d whose proofs save their work in spare if d itself cannot be changed.
func (d Dir) SavingIn(spare string) Dir {
	d.spare = spare
	return d
}

// Roots are directories, as absolute paths, below which a node may have PoST data.
type Roots []string

// Dir returns the directory at a path from another source, such as a request. It fails with
// ErrRefused if the path is neither a root nor below one.
func (r Roots) Dir(path string) (Dir, error) {
	found := Dir{owned: true}
	for _, root := range r {
		below, err := filepath.Rel(root, path)
		inside := err == nil && filepath.IsAbs(path) && filepath.IsLocal(below)
		if inside && len(root) > len(found.root) { // the innermost root counts
			found.root = root
			found.below = below
			if below == "." {
				found.below = ""
			}
		}
	}
	if found.root == "" {
		return Dir{}, fmt.Errorf("%w: %q is not under %s; allow another directory with --disk",
			ErrRefused, path, strings.Join(r, " or "))
	}
	if len(found.steps()) > searchDepth {
		return Dir{}, fmt.Errorf("%w: %q is more than %d levels under %s, which is deeper than the search for data "+
			"goes",
			ErrRefused, path, searchDepth, found.root)
	}
	return found, nil
}

// steps returns the names from the root to the directory.
func (d Dir) steps() []string {
	return slices.DeleteFunc(strings.Split(d.below, string(filepath.Separator)), func(s string) bool { return s == "" })
}

// open returns the directory. The caller has to close it.
func (d Dir) open() (*folder, error) { return d.walk(false) }

// openOrCreate creates missing directories, except the root of a node's data, which may be a
// disk that is not mounted.
func (d Dir) openOrCreate() (*folder, error) {
	if !d.owned {
		done := diskwatch.Call(d.root)
		err := os.MkdirAll(d.root, dirMode)
		done()
		if err != nil {
			return nil, err
		}
	}
	return d.walk(true)
}

// walk opens the directory step by step from its root, so that it follows no link. It may create missing steps.
func (d Dir) walk(create bool) (*folder, error) {
	done := diskwatch.Call(d.root)
	root, err := os.OpenRoot(d.root)
	done()
	if err != nil {
		return nil, err
	}
	path := d.root
	for _, name := range d.steps() {
		path = filepath.Join(path, name)
		next, err := enter(root, path, create)
		_ = root.Close()
		if err != nil {
			return nil, err
		}
		root = next
	}
	defer diskwatch.Call(d.String())()
	info, err := root.Stat(".")
	if err != nil {
		_ = root.Close()
		return nil, err
	}
	return &folder{root: root, path: d.String(), owner: owner(info), dir: d}, nil
}

// enter opens the directory at a path, whose parent is dir.
func enter(dir *os.Root, path string, create bool) (*os.Root, error) {
	defer diskwatch.Call(path)()
	name := filepath.Base(path)
	if create {
		if err := dir.Mkdir(name, dirMode); err != nil && !errors.Is(err, fs.ErrExist) {
			return nil, fmt.Errorf("create %s: %w", path, err)
		}
	}
	seen, err := dir.Lstat(name)
	if err != nil {
		return nil, err
	}
	if seen.Mode()&fs.ModeSymlink != 0 {
		return nil, fmt.Errorf("%w: %s is a link, and links to PoST data are not followed; "+
			"allow the directory that it points to with --disk", ErrRefused, path)
	}
	next, err := dir.OpenRoot(name)
	if err != nil {
		return nil, err
	}
	// OpenRoot follows links that stay below dir.
	if opened, err := next.Stat("."); err != nil || !os.SameFile(seen, opened) {
		_ = next.Close()
		return nil, errors.Join(fmt.Errorf("%w: %s was replaced while it was being opened", ErrRefused, path), err)
	}
	return next, nil
}
