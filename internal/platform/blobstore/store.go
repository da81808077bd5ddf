package blobstore

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
)

// Errors of a store.
var (
	ErrAddress  = errors.New("expected a directory, or s3://BUCKET/PREFIX?endpoint=URL&region=REGION")
	ErrTooLarge = errors.New("file is too large")
)

// Store is a flat set of named files.
type Store interface {
	// List returns the names of all files, in no order.
	List(ctx context.Context) ([]string, error)
	// Read fails with ErrTooLarge for a file with more bytes than limit.
	Read(ctx context.Context, name string, limit int64) ([]byte, error)
	// Write stores a file completely, or not at all.
	Write(ctx context.Context, name string, content []byte) error
	// Delete accepts a file that is missing.
	Delete(ctx context.Context, name string) error
	// SharesFileSystem reports whether the files are on the file system of a local path.
	SharesFileSystem(ctx context.Context, path string) (bool, error)
}

// Open returns the store at an address. It does no I/O, and fails only with ErrAddress.
func Open(address string) (Store, error) {
	if strings.Contains(address, "://") {
		return openBucket(address)
	}
	return &directory{path: address, busy: make(chan struct{}, 1)}, nil
}

func readAtMost(file io.ReadCloser, limit int64) ([]byte, error) {
	defer file.Close()
	tooLarge := fmt.Errorf("%w: expected at most %d bytes", ErrTooLarge, limit)
	if local, ok := file.(fs.File); ok {
		if info, err := local.Stat(); err == nil && info.Size() > limit {
			return nil, tooLarge
		}
	}
	content, err := io.ReadAll(io.LimitReader(file, limit+1))
	if int64(len(content)) > limit {
		return nil, tooLarge
	}
	return content, err
}
