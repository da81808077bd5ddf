package atomicfile

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// Replace writes the file at path and replaces an existing one.
func Replace(path string, content []byte, mode fs.FileMode) error {
	return in(path, func(dir *os.Root, name string) error { return ReplaceIn(dir, name, content, mode) })
}

// ReplaceWith is Replace for content that depends on the file to which it is written, such as its inode.
func ReplaceWith(path string, mode fs.FileMode, content func(*os.File) ([]byte, error)) error {
	return in(path, func(dir *os.Root, name string) error { return write(dir, name, content, mode, dir.Rename) })
}

// Create writes a new file. It fails with fs.ErrExist if the file exists, also when two
// callers create it at the same time.
func Create(path string, content []byte, mode fs.FileMode) error {
	return in(path, func(dir *os.Root, name string) error {
		return write(dir, name, fixed(content), mode, dir.Link) // unlike a rename, a link replaces nothing
	})
}

// ReplaceIn is like Replace, in an open directory. A symbolic link with the name is
// replaced, not followed.
func ReplaceIn(dir *os.Root, name string, content []byte, mode fs.FileMode) error {
	return write(dir, name, fixed(content), mode, dir.Rename)
}

func fixed(content []byte) func(*os.File) ([]byte, error) {
	return func(*os.File) ([]byte, error) { return content, nil }
}

func in(path string, do func(dir *os.Root, name string) error) error {
	dir, err := os.OpenRoot(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer func() { _ = dir.Close() }()
	if err := do(dir, filepath.Base(path)); err != nil {
		return fmt.Errorf("write %s: %w", path, err)
	}
	return nil
}

func write(
	dir *os.Root, name string, content func(*os.File) ([]byte, error), mode fs.FileMode,
	publish func(from, to string) error,
) (err error) {
	temp := name + ".tmp" + rand.Text()[:10]
	f, err := dir.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	defer func() {
		if removed := dir.Remove(temp); !errors.Is(removed, fs.ErrNotExist) {
			err = errors.Join(err, removed)
		}
	}()
	b, err := content(f)
	if err == nil {
		_, err = f.Write(b)
	}
	if err == nil {
		err = f.Chmod(mode)
	}
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	if err := publish(temp, name); err != nil {
		return err
	}
	return hostos.SyncDir(dir)
}
