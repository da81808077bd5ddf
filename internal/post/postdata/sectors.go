package postdata

import (
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
)

const (
	// slowFailure is the time from which on a failed read is too expensive to repeat.
	slowFailure = time.Second
	// slowTTL outlasts a gap, and the check and the repair that follow it.
	slowTTL = 72 * time.Hour
)

// errSlow is the error of a range that is not read any more. Callers treat it like any unreadable sector.
var errSlow = fmt.Errorf("the disk takes too long to read this range: %w", syscall.EIO)

// slowRanges are parts of files whose reading has stopped their disk, by path (docs/design/storage.md).
type slowRanges struct {
	mu         sync.Mutex
	files      map[string][]slowRange
	addedCount atomic.Uint64
}

type slowRange struct {
	from, to int64
	found    time.Time
}

// slow is for the whole process: a read may return long after its task was abandoned.
var slow = slowRanges{files: make(map[string][]slowRange)}

// add records whole sectors. Each range of a file reaches four times as far as the one before, because a scratch has
// thousands of bad sectors, and each may cost minutes.
func (s *slowRanges) add(path string, off, size int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.addedCount.Add(1)
	known := slices.DeleteFunc(s.files[path], func(r slowRange) bool { return time.Since(r.found) >= slowTTL })
	off -= off % sectorSize
	reach := max(size, sectorSize) << min(2*len(known), 20)
	s.files[path] = append(known, slowRange{from: off, to: off + reach, found: time.Now()})
}

// overlapsSlowRange reports whether a part of a file overlaps a slow range.
func (f *folder) overlapsSlowRange(name string, offset uint64, length int) bool {
	slow.mu.Lock()
	defer slow.mu.Unlock()
	off := int64(offset)
	size := int64(length)
	return slices.ContainsFunc(slow.files[filepath.Join(f.path, name)], func(r slowRange) bool {
		return off < r.to && off+size > r.from && time.Since(r.found) < slowTTL
	})
}

// forgetSlowRanges lets all of a file be read again. A drive replaces a bad sector when it is written.
func (f *folder) forgetSlowRanges(name string) {
	slow.mu.Lock()
	defer slow.mu.Unlock()
	delete(slow.files, filepath.Join(f.path, name))
}

// ForgetSlow lets all files below a directory be read again, because their disk was replaced or has failed as a whole.
func ForgetSlow(dir string) {
	const separator = string(filepath.Separator)
	prefix := strings.TrimSuffix(filepath.Clean(dir), separator) + separator
	slow.mu.Lock()
	defer slow.mu.Unlock()
	maps.DeleteFunc(slow.files, func(path string, _ []slowRange) bool { return strings.HasPrefix(path, prefix) })
}

// readLabels fills data from the open file with a name. A range that fails slowly, or is late twice in a row, fails at
// once from then on. A single late read may only have waited for the disk.
func (f *folder) readLabels(name string, file io.ReaderAt, data []byte, offset uint64) (int, error) {
	path := filepath.Join(f.path, name)
	off := int64(offset)
	size := int64(len(data))
	for isRetry := false; !f.overlapsSlowRange(name, offset, len(data)); isRetry = true {
		began := time.Now()
		addedCount := slow.addedCount.Load()
		done := diskwatch.Read(f.path)
		n, err := file.ReadAt(data, off)
		overdue := done()
		waitedBehindSlowRange := addedCount != slow.addedCount.Load()
		late := overdue && err == nil && !waitedBehindSlowRange
		err = asIOError(err)
		lateTwice := late && isRetry
		failedSlowly := errors.Is(err, syscall.EIO) && time.Since(began) >= slowFailure
		if lateTwice || failedSlowly {
			slow.add(path, off, size) // this ends the loop
		} else if !late {
			return n, err
		}
	}
	return 0, errSlow
}

// handleErrnos say that a file or its mount cannot be used at all. The block layer returns none of them.
var handleErrnos = []syscall.Errno{
	syscall.EBADF, syscall.EISDIR, syscall.EACCES, syscall.EPERM, syscall.ESTALE, syscall.ENOTCONN,
}

// asIOError makes EIO of each failure of a device. The page cache does the same, but a direct read gets the block
// layer's own errno, such as EREMOTEIO, ETIMEDOUT or even ENOSPC. None of those tells a bad sector from a dead disk,
// which only isDiskAlive does.
func asIOError(err error) error {
	errno, isErrno := errors.AsType[syscall.Errno](err)
	if !isErrno || errno == syscall.EIO || slices.Contains(handleErrnos, errno) {
		return err
	}
	return fmt.Errorf("%w: %s", syscall.EIO, err.Error()) // the errno would get the advice for a timeout or a full disk
}
