package smalldisk

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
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
	content  []byte
	delay    time.Duration
	Replaced atomic.Bool
	Failures atomic.Int32
}

// WithBadSector covers a file with a BadSector of the same content.
func WithBadSector(t *testing.T, path string, delay time.Duration) *BadSector {
	needs.Root(t)
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	daemon, err := unix.Open("/dev/fuse", unix.O_RDWR|unix.O_CLOEXEC, 0)
	require.NoError(t, err)
	options := fmt.Sprintf("fd=%d,rootmode=100000,user_id=0,group_id=0", daemon)
	require.NoError(t, unix.Mount("bad", path, "fuse", 0, options))
	b := &BadSector{content: content, delay: delay}
	var serving sync.WaitGroup
	serving.Go(func() { b.serve(daemon) })
	t.Cleanup(func() {
		require.NoError(t, unix.Unmount(path, unix.MNT_FORCE|unix.MNT_DETACH))
		serving.Wait()
	})
	// The kernel must learn that the file cannot be polled before the runtime asks, which would block the daemon.
	file, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	require.NoError(t, err)
	_, err = unix.Poll([]unix.PollFd{{Fd: int32(file), Events: unix.POLLIN}}, 0)
	require.NoError(t, errors.Join(err, unix.Close(file)))
	return b
}

func (b *BadSector) serve(daemon int) {
	defer unix.Close(daemon)
	for in := make([]byte, 1<<20); ; {
		n, err := unix.Read(daemon, in)
		if errors.Is(err, unix.ENODEV) {
			return
		} else if err == nil {
			body, errno := b.reply(binary.LittleEndian.Uint32(in[4:]), in[40:n])
			_, _ = unix.Write(daemon, slices.Concat(words(uint32(16+len(body)), -uint32(errno)), in[8:16], body))
		}
	}
}

func words(all ...uint32) []byte {
	out, _ := binary.Append(nil, binary.LittleEndian, all)
	return out
}

// reply has the numbers and the layouts of linux/fuse.h.
func (b *BadSector) reply(operation uint32, in []byte) ([]byte, unix.Errno) {
	const getattr, open, read, write, initialize, directIO = 3, 14, 15, 16, 26, 1
	switch operation {
	case initialize:
		return words(7, 12, 0, 0, 0, 1<<16), 0
	case getattr:
		return words([]uint32{0: 3600, 4: 1, 6: uint32(len(b.content)), 19: unix.S_IFREG | 0o600, 20: 1, 25: 0}...), 0
	case open:
		return words(0, 0, directIO, 0), 0
	case read, write:
		from := int(binary.LittleEndian.Uint64(in[8:]))
		to := min(from+int(binary.LittleEndian.Uint32(in[16:])), len(b.content))
		coversSector := from <= 4096 && to >= 8192
		if operation == write && coversSector {
			b.Replaced.Store(true)
		}
		touchesSector := from < 8192 && to > 4096
		if touchesSector && !b.Replaced.Load() {
			b.Failures.Add(1)
			time.Sleep(b.delay)
			return nil, unix.EIO
		}
		if operation == write {
			return words(uint32(copy(b.content[from:], in[40:])), 0), 0
		}
		return b.content[from:to], 0
	}
	return nil, unix.ENOSYS
}
