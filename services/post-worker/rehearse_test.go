package postworker

import (
	"context"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func rehearsalTask(id uint64) contract.Task {
	return contract.Task{ID: id, Attempt: 1, Kind: contract.PostRehearse, Node: node(1)}
}

func costIn(t *testing.T, end contract.FinishRequest) (cost contract.ProofCost) {
	t.Helper()
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	require.NoError(t, protobuf.Unmarshal(end.Result, &cost))
	return cost
}

func TestRehearsal_MeasuresAndNeverFails(t *testing.T) {
	root := t.TempDir()
	dir := filepath.Join(root, "post")
	initializeData(t, dir, node(1), wire.ATXID{1}, 2)
	before := snapshot(t, dir)
	w := start(t, root, func(c *Config, _ *Deps) { // it has time to read all, and does not hash
		c.Nonces, c.Network.LayersPerEpoch, c.RemoteK2Pow = 32, 100_000, "http://127.0.0.1:1"
	})
	cost := costIn(t, w.mustEnd(t, rehearsalTask(1), contract.TaskDone))
	require.True(t, cost.IsRehearsal())
	require.Positive(t, cost.ReadRate)
	require.Zero(t, cost.HashRate)
	require.Equal(t, version.Get().Version, cost.Version)
	require.Equal(t, []uint32{1, 32}, []uint32{cost.Cores, cost.Nonces})
	require.Equal(t, before, snapshot(t, dir))

	require.NoError(t, os.Remove(filepath.Join(dir, postdata.FileName(0))))
	require.Zero(t, costIn(t, w.mustEnd(t, rehearsalTask(2), contract.TaskDone)))
}

// firstStuckPow never returns its first solution, and returns the second when that has ended.
type firstStuckPow struct {
	Pow
	calls   atomic.Int32
	stuck   chan struct{}
	release chan struct{}
}

func (p *firstStuckPow) Solve(ctx context.Context, task post.PowTask) (uint64, error) {
	if p.calls.Add(1) > 1 {
		<-p.release
		return p.Pow.Solve(ctx, task)
	}
	close(p.stuck)
	<-ctx.Done()
	close(p.release)
	return 0, ctx.Err()
}

func TestRehearsal_EndsWhenAProofArrives(t *testing.T) {
	root := t.TempDir()
	initializeData(t, filepath.Join(root, "post"), node(1), wire.ATXID{1}, 2)
	solver := &firstStuckPow{Pow: pow, stuck: make(chan struct{}), release: make(chan struct{})}
	w := start(t, root, func(_ *Config, d *Deps) { d.Pow = solver })
	w.give(rehearsalTask(1))
	<-solver.stuck
	w.give(proveTask(2, 1))
	for range 2 {
		if end := <-w.queue.finished; end.ID == 1 {
			require.Zero(t, costIn(t, end))
		} else {
			require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
		}
	}
}
