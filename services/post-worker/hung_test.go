package postworker

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// secretOf returns the secret of the disk that twoDisks gives an identity.
func secretOf(identity byte) string { return fmt.Sprint(knownDisk, identity) }

// twoDisks returns the disks of identities 1 and 2, which have their data in the directory "data".
func twoDisks(t *testing.T) (disks []settings.Disk) {
	for _, n := range []byte{1, 2} {
		d := settings.Disk{Path: t.TempDir()}
		require.NoError(t, os.WriteFile(filepath.Join(d.Path, secretFile), []byte(secretOf(n)), 0o600))
		initializeData(t, filepath.Join(d.Path, "data"), node(n), wire.ATXID{1}, 2)
		disks = append(disks, d)
	}
	return disks
}

func impatient(c *Config, disks []settings.Disk) {
	c.Disks, c.Scan, c.DiskTimeout = disks, 5*time.Millisecond, 2*time.Second
}

// has matches the announcement of a disk with an identity's complete data.
func has(identity byte) func(*contract.AnnounceRequest) bool {
	return func(r *contract.AnnounceRequest) bool {
		return proves(r) && summarize(r.Copies).readable[0].Node == node(identity)
	}
}

// hungAt matches an announcement in which an identity's data cannot be used, because a directory hangs.
func hungAt(dir string, id wire.NodeID) func(*contract.AnnounceRequest) bool {
	expected := damagedCopy{node: id, reason: dir + ": the disk does not respond"}
	return func(r *contract.AnnounceRequest) bool {
		return slices.Contains(summarize(r.Copies).damaged, expected)
	}
}

func proveOn(id uint64, identity byte) contract.Task {
	task := proveTask(id, identity)
	task.Disk = contract.DiskName(secretOf(identity))
	return task
}

func (w *world) mustProve(t *testing.T, task uint64, identity byte) {
	t.Helper()
	w.give(proveOn(task, identity))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
}

func TestDisk_HungAtAStart(t *testing.T) {
	needs.Root(t)
	disks := twoDisks(t)
	detach := smalldisk.Hang(t, disks[0].Path)
	w := start(t, "", func(c *Config, _ *Deps) { impatient(c, disks) })
	w.untilAnnounced(t, func(r *contract.AnnounceRequest) bool {
		return r.Status.Error == disks[0].Path+": the disk does not respond"
	})
	w.mustProve(t, 1, 2)
	detach()
	w.untilAnnounced(t, has(1))
	w.mustProve(t, 2, 1)
}

func TestDisk_HungMountSparesTheRestOfItsDisk(t *testing.T) {
	needs.Root(t)
	disks := twoDisks(t)[:1]
	dir := filepath.Join(disks[0].Path, node(3).String())
	require.NoError(t, os.Mkdir(dir, 0o700))
	smalldisk.Hang(t, dir)
	w := start(t, "", func(c *Config, _ *Deps) { impatient(c, disks) })
	require.Empty(t, w.untilAnnounced(t, hungAt(dir, node(3))).Status.Error)
	w.mustProve(t, 1, 1)
}

func TestDisk_HungSparesOtherDisks(t *testing.T) {
	needs.Root(t)
	disks := twoDisks(t)
	w := start(t, "", func(c *Config, _ *Deps) { impatient(c, disks) })
	smalldisk.Hang(t, disks[0].Path)
	require.Equal(t, secretOf(1), w.untilAnnounced(t, hungAt(disks[0].Path, node(1))).Disk)
	w.mustProve(t, 1, 2)
	w.stop()
}

// hangingPow stands in for a system call that hangs while a proof of identity 1 has the cores.
type hangingPow struct {
	Pow
	dir           string
	began, resume chan struct{}
}

func closed(done <-chan struct{}) bool {
	select {
	case <-done:
		return true
	default:
		return false
	}
}

func (h hangingPow) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	if task.NodeID == node(1) && !closed(h.began) {
		done := diskwatch.Call(h.dir)
		close(h.began)
		<-h.resume
		done()
	}
	return h.Pow.Solve(ctx, task)
}

func TestDisk_HungProofFreesTheCores(t *testing.T) {
	needs.Time(t)
	disks := twoDisks(t)
	h := hangingPow{pow, disks[0].Path, make(chan struct{}), make(chan struct{})}
	w := start(t, "", func(c *Config, d *Deps) { impatient(c, disks); d.Pow = h })
	w.give(proveOn(1, 1))
	<-h.began
	w.untilAnnounced(t, hungAt(h.dir, node(1)))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome)
	require.Equal(t, h.dir+": the disk does not respond", end.Text)
	w.mustProve(t, 2, 2)
	require.False(t, w.deps.Scheduler.Proving())
	close(h.resume)
	w.untilAnnounced(t, has(1))
	w.mustProve(t, 3, 1)
}
