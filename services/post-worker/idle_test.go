package postworker

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// probeInterval stands for the default of 10 s.
const probeInterval = 10 * time.Millisecond

// idleWorker is a worker with identity 1 on a hard disk.
type idleWorker struct {
	*world
	drive *smalldisk.Throttled
}

// startIdle returns when the disk has had its first probe. No label can be computed.
func startIdle(t *testing.T) idleWorker {
	drive := smalldisk.NewThrottled(t, filepath.Join(t.TempDir(), "disk"), 8, 200e6)
	drive.WritesAreFree.Store(true)
	require.NoError(t, os.WriteFile(filepath.Join(drive.Dir, secretFile), []byte(secretOf(1)), 0o600))
	initializeData(t, filepath.Join(drive.Dir, "data"), node(1), wire.ATXID{1}, 2)
	gate := make(chan struct{})
	w := idleWorker{drive: drive, world: start(t, "", func(c *Config, d *Deps) {
		c.Disks, c.Scan = []settings.Disk{{Path: drive.Dir}}, probeInterval
		d.Engine = func() post.Engine { return &gated{cpu.New(1), gate} }
	})}
	t.Cleanup(func() { close(gate) })
	w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool { return proves(r) && r.Status.LastRead > 0 })
	w.awaitRest(t)
	return w
}

// awaitRest waits until the drive gets no request for 50 probes and at least one scan.
func (w idleWorker) awaitRest(t *testing.T) {
	w.drive.WritesAreFree.Store(false)
	busy, since := w.drive.Busy.Load(), time.Now()
	require.Eventually(t, func() bool {
		w.disks.list()[0].rescan(t.Context())
		if now := w.drive.Busy.Load(); now != busy {
			busy, since = now, time.Now()
		}
		return time.Since(since) > 50*probeInterval
	}, 30*time.Second, 10*probeInterval, "the drive is never left alone")
}

func isUnreadable(r *contract.AnnounceRequest) bool {
	return strings.Contains(r.Status.Error, "the disk cannot be read")
}

func TestIdleDisk_IsLeftAloneWhileATaskWaitsForItsEngine(t *testing.T) {
	w := startIdle(t)
	w.give(initTask(1, 2, 2))
	require.Eventually(t, func() bool { return w.heartbeat(1).Total > 0 }, 20*time.Second, time.Millisecond)
	w.awaitRest(t)
}

func TestIdleDisk_ShowsASilentFailureAtItsNextRehearsal(t *testing.T) {
	w := startIdle(t)
	w.drive.IsDead.Store(true)
	w.mustEnd(t, contract.Task{ID: 1, Kind: contract.PostRehearse, Node: node(1)}, contract.TaskDone)
	require.NotZero(t, w.untilAnnounced(t, isUnreadable).Status.LastRead)
	w.drive.IsDead.Store(false)
	w.untilAnnounced(t, proves)
	w.awaitRest(t)
}

func TestIdleDisk_ShowsASilentFailureAtOnceWhileItIsGuarded(t *testing.T) {
	w := startIdle(t)
	w.guardDisks([]string{contract.DiskName(secretOf(1))})
	w.drive.IsDead.Store(true)
	w.untilAnnounced(t, isUnreadable)
	w.drive.IsDead.Store(false)
	w.untilAnnounced(t, proves)
	w.guardDisks(nil)
	w.awaitRest(t)
}

func TestIdleDisk_ShowsAReadOnlyFileSystemAtOnce(t *testing.T) {
	w := startIdle(t)
	require.NoError(t, exec.Command("mount", "-o", "remount,ro", w.drive.Dir).Run())
	w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool { return r.Status.ReadOnly })
	w.awaitRest(t)
}

func TestIdleDisk_ShowsAVanishedDriveAtOnce(t *testing.T) {
	w := startIdle(t)
	w.drive.Vanish(t)
	w.untilAnnounced(t, isUnreadable)
}
