package postdata

import (
	"errors"
	"os"
	"syscall"
)

// uncachedFile is read or written without the kernel's cache: labels are read once in a pass, and
// copying them takes longer than scanning them for a nonce group.
type uncachedFile struct{ file *os.File }

func uncached(f *os.File) uncachedFile {
	setDirect(f, true)
	return uncachedFile{f}
}

// unaligned reports whether an access must be repeated with the cache, and allows that: it was not
// aligned to the disk's blocks, like the end of some files.
func (u uncachedFile) unaligned(err error) bool {
	if !errors.Is(err, syscall.EINVAL) {
		return false
	}
	setDirect(u.file, false)
	return true
}

// ReadAt implements io.ReaderAt.
func (u uncachedFile) ReadAt(data []byte, off int64) (int, error) {
	n, err := u.file.ReadAt(data, off)
	if u.unaligned(err) {
		n, err = u.file.ReadAt(data, off)
	}
	dropCache(u.file, off, int64(len(data))) // where the filesystem has no direct reads
	return n, err
}

func (u uncachedFile) append(data []byte) error {
	n, err := u.file.Write(data)
	if u.unaligned(err) {
		_, err = u.file.Write(data[n:])
	}
	return err
}
