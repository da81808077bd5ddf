package smalldisk

import (
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// Hang covers a directory with a FUSE mount whose daemon never replies, so that every system call on it hangs until
// the test ends. detach uncovers the directory earlier; calls that have begun still hang.
func Hang(tb testing.TB, dir string) (detach func()) {
	tb.Helper()
	needs.Root(tb)
	daemon, err := unix.Open("/dev/fuse", unix.O_RDWR|unix.O_CLOEXEC, 0)
	require.NoError(tb, err)
	tb.Cleanup(func() { require.NoError(tb, unix.Close(daemon)) })
	options := fmt.Sprintf("fd=%d,rootmode=40000,user_id=0,group_id=0", daemon)
	require.NoError(tb, unix.Mount("hung", dir, "fuse", 0, options))
	detach = sync.OnceFunc(func() { require.NoError(tb, unix.Unmount(dir, unix.MNT_DETACH)) })
	tb.Cleanup(detach)
	return detach
}
