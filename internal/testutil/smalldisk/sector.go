package smalldisk

import (
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// BadSector is a FUSE file whose second sector fails after a delay, until all of it is written. Like a drive, it
// does nothing else meanwhile.
type BadSector struct {
	delay    time.Duration
	errno    atomic.Uintptr
	Replaced atomic.Bool
	Failures atomic.Int32
}

// WithBadSector covers a file with a BadSector of the same content.
func WithBadSector(t *testing.T, path string, delay time.Duration) *BadSector {
	needs.Root(t)
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	b := &BadSector{delay: delay}
	b.FailWith(unix.EIO)
	file := &fuseFile{content: content, admit: b.admit}
	file.cover(t, path)
	return b
}

// FailWith sets the error of the sector. The reader gets it unchanged, as with O_DIRECT.
func (b *BadSector) FailWith(errno unix.Errno) { b.errno.Store(uintptr(errno)) }

func (b *BadSector) admit(a access) unix.Errno {
	coversSector := a.from <= 4096 && a.to >= 8192
	if a.isWrite && coversSector {
		b.Replaced.Store(true)
	}
	touchesSector := a.from < 8192 && a.to > 4096
	if touchesSector && !b.Replaced.Load() {
		b.Failures.Add(1)
		time.Sleep(b.delay)
		return unix.Errno(b.errno.Load())
	}
	return 0
}
