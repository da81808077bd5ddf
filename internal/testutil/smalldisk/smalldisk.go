package smalldisk

import (
	"fmt"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// Disk is a mounted tmpfs.
type Disk struct {
	tb testing.TB
	// Dir is the mount point.
	Dir  string
	size int64
}

// New mounts an empty disk for the time of the test. size is in MiB.
func New(tb testing.TB, size int) *Disk {
	tb.Helper()
	needs.Root(tb)
	dir := tb.TempDir()
	if err := unix.Mount("tmpfs", dir, "tmpfs", 0, fmt.Sprintf("size=%dm,mode=755", size)); err != nil {
		tb.Fatalf("mount a tmpfs at %s: %v; run this test as root with CAP_SYS_ADMIN", dir, err)
	}
	// Detached, because a process that is still stopping may use the directory.
	tb.Cleanup(func() { require.NoError(tb, unix.Unmount(dir, unix.MNT_DETACH)) })
	return &Disk{tb, dir, int64(size) << 20}
}

// Bind also mounts the disk at a directory, until unmount is called or the test ends.
func (d *Disk) Bind(dir string) (unmount func()) {
	d.tb.Helper()
	require.NoError(d.tb, unix.Mount(d.Dir, dir, "", unix.MS_BIND, ""))
	unmount = sync.OnceFunc(func() { require.NoError(d.tb, unix.Unmount(dir, unix.MNT_DETACH)) })
	d.tb.Cleanup(unmount)
	return unmount
}

// Fill makes the disk full. It shrinks the disk to its used size, which needs no memory.
func (d *Disk) Fill() {
	d.tb.Helper()
	var err error // fails if another process writes at the same time
	for range 100 {
		var st unix.Statfs_t
		require.NoError(d.tb, unix.Statfs(d.Dir, &st))
		if err = d.resize(int64(st.Blocks-st.Bfree) * st.Bsize); err == nil {
			return
		}
	}
	require.NoError(d.tb, err)
}

// Free restores the original size.
func (d *Disk) Free() {
	d.tb.Helper()
	require.NoError(d.tb, d.resize(d.size))
}

// ReadOnly makes the disk read-only, or writable again.
func (d *Disk) ReadOnly(on bool) {
	d.tb.Helper()
	flags := uintptr(unix.MS_REMOUNT)
	if on {
		flags |= unix.MS_RDONLY
	}
	require.NoError(d.tb, unix.Mount("tmpfs", d.Dir, "tmpfs", flags, ""))
}

func (d *Disk) resize(size int64) error {
	return unix.Mount("tmpfs", d.Dir, "tmpfs", unix.MS_REMOUNT, fmt.Sprintf("size=%d", size))
}
