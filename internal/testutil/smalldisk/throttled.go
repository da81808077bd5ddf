package smalldisk

import (
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/testutil/needs"
)

// Throttled is ext4 on a block device of its own. As on a hard disk, reads and writes share one rate, but seeking
// takes no time.
type Throttled struct {
	// Dir is the mount point.
	Dir string
	// BytesRead and BytesWritten count what has reached the device.
	BytesRead, BytesWritten atomic.Int64
	// WritesAreFree lets a test prepare the disk quickly.
	WritesAreFree atomic.Bool

	bytesPerSecond float64
	busyUntil      time.Time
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
	drive := &fuseFile{content: content, admit: d.admit}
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
	if a.isWrite && d.WritesAreFree.Load() {
		return 0
	}
	bytes := a.to - a.from
	if a.isWrite {
		d.BytesWritten.Add(int64(bytes))
	} else {
		d.BytesRead.Add(int64(bytes))
	}
	// The next access makes up for a late wake-up, so that a busy machine does not lower the rate.
	const slack = 20 * time.Millisecond
	if idleSince := time.Now().Add(-slack); d.busyUntil.Before(idleSince) {
		d.busyUntil = idleSince
	}
	d.busyUntil = d.busyUntil.Add(time.Duration(float64(bytes) / d.bytesPerSecond * float64(time.Second)))
	time.Sleep(time.Until(d.busyUntil))
	return 0
}
