package spool

import (
	"errors"
	"fmt"
	"os"
)

// ErrDisk is wrapped by the errors of writing, which are no fault of the sender.
var ErrDisk = errors.New("temporary file failed; check the space in $TMPDIR, or else in /tmp")

// File is written once, and then read. The zero value is empty, and needs no disk.
type File struct {
	file *os.File
	size int64
}

// Write implements io.Writer.
func (f *File) Write(p []byte) (n int, err error) {
	if f.file == nil {
		if f.file, err = os.CreateTemp("", "smeshery-spool-"); errors.Is(err, os.ErrNotExist) {
			f.file, err = os.CreateTemp("/tmp", "smeshery-spool-") // $TMPDIR may end with the user's session
		}
		if err == nil {
			_ = os.Remove(f.file.Name()) // so that a crash leaves nothing; Close repeats it where open files stay
		}
	}
	if err == nil {
		n, err = f.file.Write(p)
	}
	f.size += int64(n)
	if err != nil {
		return n, fmt.Errorf("%w: %w", ErrDisk, err)
	}
	return n, nil
}

// Size returns the number of bytes that were written.
func (f *File) Size() int64 { return f.size }

// ReadAt implements io.ReaderAt. It fails after Close.
func (f *File) ReadAt(p []byte, offset int64) (int, error) { return f.file.ReadAt(p, offset) }

// Close deletes the file.
func (f *File) Close() {
	if f.file != nil && f.file.Close() == nil {
		_ = os.Remove(f.file.Name())
	}
}
