package postworker

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// twoDisks returns a data directory with the data of identity 1, and another root with that of identity 2.
func twoDisks(t *testing.T) (home, root string) {
	home, root = t.TempDir(), t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(home, secretFile), []byte(knownDisk), 0o600))
	initializeData(t, filepath.Join(home, node(1).String()), node(1), wire.ATXID{1}, 2)
	initializeData(t, filepath.Join(root, "second"), node(2), wire.ATXID{1}, 2)
	require.NoError(t, postdata.Point(home, node(2), filepath.Join(root, "second")))
	return home, root
}

func impatient(c *Config, root string) {
	c.DataRoots, c.Proofs, c.Scan, c.DiskTimeout = []string{root}, 1, 5*time.Millisecond, 2*time.Second
}

func both(r *contract.AnnounceRequest) bool { return len(r.Data) == 2 }

// hungAt matches an announcement in which one identity's disk hangs, and the other has its data.
func hungAt(dir string, id wire.NodeID) func(*contract.AnnounceRequest) bool {
	expected := contract.DamagedData{Node: id, Reason: dir + ": the disk does not respond"}
	return func(r *contract.AnnounceRequest) bool {
		return r.Disk == knownDisk && len(r.Data) == 1 && slices.Contains(r.Damaged, expected)
	}
}

func (w *world) mustProve(t *testing.T, task uint64, identity byte) {
	t.Helper()
	w.give(proveTask(task, identity))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
}

func TestDisk_HungAtAStart_AsRoot(t *testing.T) {
	for _, mount := range []string{"identity", "root"} {
		t.Run(mount, func(t *testing.T) {
			home, root := twoDisks(t)
			dir, bad, good := root, byte(2), byte(1)
			if mount == "identity" {
				dir, bad, good = filepath.Join(home, node(1).String()), 1, 2
			}
			detach := smalldisk.Hang(t, dir)
			w := start(t, home, func(c *Config, _ *Deps) { impatient(c, root) })
			w.untilAnnounced(t, hungAt(dir, node(bad)))
			w.mustProve(t, 1, good)
			detach()
			w.untilAnnounced(t, both)
			w.mustProve(t, 2, bad)
		})
	}
}

func TestDisk_HungDataDirectorySparesOtherRoots_AsRoot(t *testing.T) {
	home, root := twoDisks(t)
	w := start(t, home, func(c *Config, _ *Deps) { impatient(c, root) })
	w.untilAnnounced(t, both)
	smalldisk.Hang(t, home)
	w.untilAnnounced(t, hungAt(home, node(1)))
	w.mustProve(t, 1, 2)
	require.Equal(t, []string{home + ": the disk does not respond"}, *w.announced.unavailable.Load())
	w.stop()
}

// hangingPow stands in for a system call that hangs while a proof of identity 1 has the cores.
type hangingPow struct {
	Pow
	dir           string
	began, resume chan struct{}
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

func TestDisk_HungProofFreesSlotAndCores(t *testing.T) {
	home, root := twoDisks(t)
	h := hangingPow{pow, filepath.Join(home, node(1).String()), make(chan struct{}), make(chan struct{})}
	w := start(t, home, func(c *Config, d *Deps) { impatient(c, root); d.Pow = h })
	w.untilAnnounced(t, both)
	w.give(proveTask(1, 1))
	<-h.began
	w.untilAnnounced(t, hungAt(h.dir, node(1)))
	end := <-w.queue.finished
	require.Equal(t, contract.TaskRetry, end.Outcome)
	require.Equal(t, h.dir+": the disk does not respond", end.Text)
	w.mustProve(t, 2, 2)
	require.False(t, w.deps.Scheduler.Proving())
	close(h.resume)
	w.untilAnnounced(t, both)
	w.mustProve(t, 3, 1)
}
