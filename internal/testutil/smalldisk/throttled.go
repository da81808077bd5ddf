package smalldisk

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// The mechanics of a drive with 7,200 rpm: an average seek with half a rotation, and a rotation for a cache flush.
const (
	seekTime  = 12 * time.Millisecond
	flushTime = 8 * time.Millisecond
)

// Throttled is ext4 on a block device of its own. As on a hard disk, reads and writes share one rate. Each
// flush costs a rotation, and each access that does not continue the last one costs a seek.
type Throttled struct {
	// Dir is the mount point.
	Dir string
	// BytesRead and BytesWritten count what has reached the device.
	BytesRead, BytesWritten atomic.Int64
	// Flushes counts the flushes of the write cache, and Busy the nanoseconds that all requests have cost.
	Flushes, Busy atomic.Int64
	// IsDead makes each request fail, while the kernel still has the device.
	IsDead atomic.Bool
	// WritesAreFree lets a test prepare the disk quickly.
	WritesAreFree atomic.Bool

	bytesPerSecond float64
	// head is the offset at which the last access has ended.
	head      int
	busyUntil time.Time
}

// NewThrottled mounts an empty disk at a new directory, for the time of the test. size is in MiB.
func NewThrottled(tb testing.TB, dir string, size int, bytesPerSecond float64) *Throttled {
	tb.Helper()
	needs.Root(tb)
	needs.Programs(tb, "mkfs.ext4", "mount")
	image := filepath.Join(tb.TempDir(), "image")
	// Each commit of a journal would take as long as a real disk needs for gigabytes.
	const format = `truncate -s "$1"M "$0" && mkfs.ext4 -q -b 4096 -m 0 -N 2048 -O ^has_journal "$0"`
	runScript(tb, format, image, strconv.Itoa(size))
	content, err := os.ReadFile(image)
	require.NoError(tb, err)

	d := &Throttled{Dir: dir, bytesPerSecond: bytesPerSecond}
	drive := &fuseFile{content: content, admit: d.admit, flush: d.flushCache}
	drive.cover(tb, image)
	runScript(tb, `mkdir -p "$1" && mount -t ext4 -o loop,noatime,noinit_itable "$0" "$1"`, image, dir)
	tb.Cleanup(func() { require.NoError(tb, unix.Unmount(dir, unix.MNT_DETACH)) })
	return d
}

func runScript(tb testing.TB, script string, args ...string) {
	tb.Helper()
	out, err := exec.CommandContext(tb.Context(), "sh", append([]string{"-c", script}, args...)...).CombinedOutput()
	require.NoError(tb, err, "%s", out)
}

func (d *Throttled) admit(a access) unix.Errno {
	if d.IsDead.Load() {
		return unix.EIO
	}
	if a.isWrite && d.WritesAreFree.Load() {
		return 0
	}
	bytes := a.to - a.from
	if a.isWrite {
		d.BytesWritten.Add(int64(bytes))
	} else {
		d.BytesRead.Add(int64(bytes))
	}
	cost := time.Duration(float64(bytes) / d.bytesPerSecond * float64(time.Second))
	if a.from != d.head {
		cost += seekTime
	}
	d.head = a.to
	d.spend(cost)
	return 0
}

func (d *Throttled) flushCache() {
	if !d.WritesAreFree.Load() {
		d.Flushes.Add(1)
		d.spend(flushTime)
	}
}

func (d *Throttled) spend(cost time.Duration) {
	d.Busy.Add(int64(cost))
	// The next access makes up for a late wake-up, so that a busy machine does not lower the rate.
	const slack = 20 * time.Millisecond
	if idleSince := time.Now().Add(-slack); d.busyUntil.Before(idleSince) {
		d.busyUntil = idleSince
	}
	d.busyUntil = d.busyUntil.Add(cost)
	time.Sleep(time.Until(d.busyUntil))
}

// Vanish takes the drive away from its mounted file system. The kernel knows that, because its size changes.
func (d *Throttled) Vanish(tb testing.TB) {
	needs.Programs(tb, "findmnt")
	runScript(tb, `sync --file-system "$0"`, d.Dir) // ext4 would retry its dirty pages for minutes
	name, err := exec.CommandContext(tb.Context(), "findmnt", "--noheadings", "--output", "SOURCE", d.Dir).Output()
	require.NoError(tb, err)
	device, err := os.Open(strings.TrimSpace(string(name)))
	require.NoError(tb, err)
	defer device.Close()
	loop, err := unix.IoctlLoopGetStatus64(int(device.Fd()))
	require.NoError(tb, err)
	loop.Sizelimit = 4096 // 0 is no limit
	require.NoError(tb, unix.IoctlLoopSetStatus64(int(device.Fd()), loop))
}
