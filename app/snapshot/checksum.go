package snapshot

import (
	"context"
	"crypto/sha256"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/download"
)

// Checksum returns the SHA-256 of a snapshot. A write-ahead log beside the file can change any row, so that log is
// hashed after the file. progress may be nil.
func Checksum(ctx context.Context, path string, progress Progress) (download.Checksum, error) {
	path, err := filepath.EvalSymlinks(path) // as SQLite does to find the log
	if err != nil {
		return nil, err
	}
	hash := sha256.New()
	add := func(path string) error {
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		info, err := f.Stat()
		if err == nil {
			_, err = io.Copy(hash, &meter{ctx, f, progress, Hashing, 0, info.Size()})
		}
		return err
	}
	if err := add(path); err != nil {
		return nil, err
	}
	if err := add(path + "-wal"); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	return hash.Sum(nil), nil
}
