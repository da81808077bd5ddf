package smalldisk

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

// access is a read or a write of the bytes from one offset up to another.
type access struct {
	isWrite  bool
	from, to int
}

// fuseFile is a file in memory that serves one access at a time, as a drive does.
type fuseFile struct {
	content []byte
	// admit is called before each access, which it may delay. The access fails unless it returns 0.
	admit func(access) unix.Errno
	// flush, if set, is called for each fsync. A loop device sends one for each flush of its write cache.
	flush func()
	// statfs is the reply to that call.
	statfs []byte
}

// cover mounts the file over another file, for the time of the test.
func (f *fuseFile) cover(tb testing.TB, path string) {
	daemon, err := unix.Open("/dev/fuse", unix.O_RDWR|unix.O_CLOEXEC, 0)
	require.NoError(tb, err)
	options := fmt.Sprintf("fd=%d,rootmode=100000,user_id=0,group_id=0", daemon)
	require.NoError(tb, unix.Mount("drive", path, "fuse", 0, options))
	var serving sync.WaitGroup
	serving.Go(func() { f.serve(daemon) })
	tb.Cleanup(func() {
		require.NoError(tb, unix.Unmount(path, unix.MNT_FORCE|unix.MNT_DETACH))
		serving.Wait()
	})
	// The kernel must learn that the file cannot be polled before the runtime asks, which would block the daemon.
	file, err := unix.Open(path, unix.O_RDONLY|unix.O_CLOEXEC, 0)
	require.NoError(tb, err)
	_, err = unix.Poll([]unix.PollFd{{Fd: int32(file), Events: unix.POLLIN}}, 0)
	require.NoError(tb, errors.Join(err, unix.Close(file)))
}

func (f *fuseFile) serve(daemon int) {
	defer unix.Close(daemon)
	for in := make([]byte, 1<<20); ; {
		n, err := unix.Read(daemon, in)
		if errors.Is(err, unix.ENODEV) {
			return
		} else if err == nil {
			body, errno := f.reply(binary.LittleEndian.Uint32(in[4:]), in[40:n])
			_, _ = unix.Write(daemon, slices.Concat(words(uint32(16+len(body)), -uint32(errno)), in[8:16], body))
		}
	}
}

func words(all ...uint32) []byte {
	out, _ := binary.Append(nil, binary.LittleEndian, all)
	return out
}

// reply has the numbers and the layouts of linux/fuse.h.
func (f *fuseFile) reply(operation uint32, in []byte) ([]byte, unix.Errno) {
	const getattr, open, read, write, statfs, fsync, initialize, directIO = 3, 14, 15, 16, 17, 20, 26, 1
	switch operation {
	case statfs:
		if f.statfs != nil {
			return f.statfs, 0
		}
	case fsync:
		if f.flush != nil {
			f.flush()
			return nil, 0
		}
	case initialize:
		return words(7, 12, 0, 0, 0, 1<<16), 0
	case getattr:
		return words([]uint32{0: 3600, 4: 1, 6: uint32(len(f.content)), 19: unix.S_IFREG | 0o600, 20: 1, 25: 0}...), 0
	case open:
		return words(0, 0, directIO, 0), 0
	case read, write:
		from := int(binary.LittleEndian.Uint64(in[8:]))
		to := min(from+int(binary.LittleEndian.Uint32(in[16:])), len(f.content))
		if errno := f.admit(access{isWrite: operation == write, from: from, to: to}); errno != 0 {
			return nil, errno
		}
		if operation == write {
			return words(uint32(copy(f.content[from:], in[40:])), 0), 0
		}
		return f.content[from:to], 0
	}
	return nil, unix.ENOSYS
}
