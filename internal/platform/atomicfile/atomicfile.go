package atomicfile

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// Replace writes the file at path and replaces an existing one.
func Replace(path string, content []byte, mode fs.FileMode) error {
	return in(path, func(dir *os.Root, name string) error { return ReplaceIn(dir, name, content, mode) })
}

// ReplaceUnsynced is Replace for one of many files in a directory. After a crash, path may still have its old content,
// unless the caller has called SyncDir since.
func ReplaceUnsynced(path string, content []byte, mode fs.FileMode) error {
	return in(path, func(dir *os.Root, name string) error {
		return writeUnsynced(dir, name, fixed(content), mode, dir.Rename)
	})
}

// SyncDir makes the earlier calls of ReplaceUnsynced in a directory durable.
func SyncDir(path string) error {
	dir, err := os.OpenRoot(path)
	if err != nil {
		return err
	}
	return errors.Join(hostos.SyncDir(dir), dir.Close())
}

// ReplaceWith is Replace for content that depends on the file to which it is written, such as its inode.
func ReplaceWith(path string, mode fs.FileMode, content func(*os.File) ([]byte, error)) error {
	return in(path, func(dir *os.Root, name string) error { return write(dir, name, content, mode, dir.Rename) })
}

// Create writes a new file. It fails with fs.ErrExist if the file exists, also when two
// callers create it at the same time.
func Create(path string, content []byte, mode fs.FileMode) error {
	return in(path, func(dir *os.Root, name string) error {
		return write(dir, name, fixed(content), mode, func(from, to string) error {
			if err := dir.Link(from, to); !unsupported(err) { // unlike a rename, a link replaces nothing
				return err
			}
			return renameNew(dir, from, to)
		})
	})
}

// unsupported reports whether a call on a file that was just created has failed because the file system lacks it. exFAT
// has neither hard links nor modes.
func unsupported(err error) bool {
	return errors.Is(err, errors.ErrUnsupported) || errors.Is(err, fs.ErrPermission)
}

// lockWait is how long renameNew waits for another caller.
const lockWait = 10 * time.Second

// renameNew renames a file unless the name exists. A lock excludes other callers. Its file is removed only when the
// name exists, so that all who could still rename lock the same file.
func renameNew(dir *os.Root, from, to string) error {
	lock, err := dir.OpenFile(to+".tmplock", os.O_RDWR|os.O_CREATE, 0o600)
	if err == nil {
		defer func() { _ = lock.Close() }()
		ctx, cancel := context.WithTimeout(context.Background(), lockWait)
		defer cancel()
		for err = hostos.Lock(lock); errors.Is(err, hostos.ErrLocked) && actor.Sleep(ctx, time.Millisecond) == nil; {
			err = hostos.Lock(lock)
		}
	}
	switch _, statErr := dir.Lstat(to); {
	case statErr == nil:
		err = fs.ErrExist
	case err != nil || !errors.Is(statErr, fs.ErrNotExist):
		return cmp.Or(err, statErr)
	default:
		if err := dir.Rename(from, to); err != nil {
			return err
		}
	}
	_ = dir.Remove(to + ".tmplock") // one that stays does no harm
	return err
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
) error {
	if err := writeUnsynced(dir, name, content, mode, publish); err != nil {
		return err
	}
	return hostos.SyncDir(dir)
}

// writeUnsynced syncs the file, but not its directory.
func writeUnsynced(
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
		if err = f.Chmod(mode); unsupported(err) {
			err = nil
		}
	}
	if err == nil {
		err = f.Sync()
	}
	if err = errors.Join(err, f.Close()); err != nil {
		return err
	}
	return publish(temp, name)
}
