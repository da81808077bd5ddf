package blobstore

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// directory is never created, because a missing directory usually means that its disk is not mounted.
type directory struct {
	path string
	// busy is taken during a call, so that a file system that hangs for months blocks only one thread.
	busy chan struct{}
}

// callTimeout is the time after which a mount counts as hung. A whole file must be written within it.
const callTimeout = time.Minute

// call abandons a call of the file system when ctx ends, or after callTimeout.
func call[T any](ctx context.Context, d *directory, do func() (T, error)) (none T, _ error) {
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var result T
	done := make(chan error, 1)
	run := func() (err error) {
		defer func() { <-d.busy }()
		result, err = do()
		return err
	}
	select {
	case d.busy <- struct{}{}:
		actor.Detach(run, func(err error) { done <- err })
	case <-ctx.Done():
	}
	select {
	case err := <-done:
		return result, err
	case <-ctx.Done():
		return none, errclass.With(errclass.DiskHung, fmt.Errorf("%s does not respond: %w", d.path, ctx.Err()))
	}
}

func (d *directory) List(ctx context.Context) ([]string, error) {
	entries, err := call(ctx, d, func() ([]fs.DirEntry, error) { return os.ReadDir(d.path) })
	return slicesx.Map(entries, func(entry *fs.DirEntry) string { return (*entry).Name() }), err
}

func (d *directory) Read(ctx context.Context, name string, limit int64) ([]byte, error) {
	return call(ctx, d, func() ([]byte, error) {
		file, err := os.Open(filepath.Join(d.path, name))
		if err != nil {
			return nil, err
		}
		return readAtMost(file, limit)
	})
}

func (d *directory) Write(ctx context.Context, name string, content []byte) error {
	_, err := call(ctx, d, func() (any, error) {
		return nil, atomicfile.Replace(filepath.Join(d.path, name), content, 0o600)
	})
	return err
}

func (d *directory) Delete(ctx context.Context, name string) error {
	_, err := call(ctx, d, func() (any, error) { return nil, os.Remove(filepath.Join(d.path, name)) })
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

func (d *directory) SharesFileSystem(ctx context.Context, path string) (bool, error) {
	return call(ctx, d, func() (bool, error) {
		own, ownErr := hostos.FileSystem(d.path)
		other, otherErr := hostos.FileSystem(path)
		return own == other, errors.Join(ownErr, otherErr)
	})
}
