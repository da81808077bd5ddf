package storage

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// proveWith has the worker of the disk w:a prove for the first identity, and report a cost.
func (q *testQueue) proveWith(t *testing.T, n byte, cost contract.ProofCost) {
	t.Helper()
	_, err := q.Submit(t.Context(), contract.PostProve, node(1), challenge(n), time.Hour, false)
	require.NoError(t, err)
	task := q.takeAll(t, contract.PostProve, 1, "w:a")[0]
	q.clock.Advance(time.Second)
	require.NoError(t, q.Finish(t.Context(), done(task, &contract.PostProveResult{Data: data(1), Cost: cost})))
}

func TestCosts_OutliveTheirTasksForAYearOfMainnet(t *testing.T) {
	q := queue(t, Config{})
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	cost := contract.ProofCost{
		Bytes: unit, Nonces: 288, Passes: 1, Reading: 7, ReadRate: 2e8, HashRate: 500, ScanRate: 4e9, Cores: 32,
		Version: "v1.2.3-rc.1",
	}
	for epoch := range byte(retainedCosts + 2) {
		cost.Solving = uint64(epoch)
		q.proveWith(t, epoch, cost)
		q.advance(t, 14*24*time.Hour, "w")
		require.NoError(t, q.Reap(t.Context()))
	}
	tasks, err := read.TasksOf(t.Context(), q.db, node(1))
	require.NoError(t, err)
	require.Empty(t, tasks)
	history, err := read.CostsOf(t.Context(), q.db, node(1))
	require.NoError(t, err)
	require.Len(t, history, retainedCosts)
	require.Equal(t, cost, history[0].ProofCost)
	require.Equal(t, contract.DiskName("w:a"), history[0].Disk)
	require.EqualValues(t, 2, history[retainedCosts-1].Solving)
	measured, err := read.Measurements(t.Context(), q.db)
	require.NoError(t, err)
	require.Equal(t, cost, measured[history[0].Disk].Costs[0])
	require.Equal(t, []wire.NodeID{node(1), node(1)}, measured[history[0].Disk].Provers)
}

func TestCosts_AreBounded(t *testing.T) {
	q := queue(t, Config{})
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	const big, small = math.MaxUint64, math.MaxUint32
	q.proveWith(t, 1, contract.ProofCost{
		Device: "\x00", Bytes: big, Nonces: small, Passes: small, Solving: big, Reading: big, ReadRate: big,
		HashRate: big, ScanRate: big, RemoteHashRate: big, Cores: small, Version: "v1\x00\x1b[2J",
	})
	q.proveWith(t, 2, contract.ProofCost{})
	q.proveWith(t, 3, contract.ProofCost{ReadRate: 1}) // a proof cannot pose as a rehearsal
	history, err := read.CostsOf(t.Context(), q.db, node(1))
	require.NoError(t, err)
	require.Len(t, history, 2)
	epoch := uint64(q.cfg.Epoch.Milliseconds())
	require.Equal(t, contract.ProofCost{
		Bytes: 256 * unit, Nonces: post.NumNonces, Passes: 256, Solving: epoch, Reading: epoch, ReadRate: maxReadRate,
		HashRate: maxHashRate, ScanRate: maxScanRate, RemoteHashRate: maxHashRate * maxCores, Cores: maxCores,
	}, history[1].ProofCost)
}

func TestRehearsals_AreTwiceADayAndForNewDisks(t *testing.T) {
	q := queue(t, Config{})
	places := []string{"w:a", "w:b", "w:c"}
	rehearse := func() map[byte]string {
		all := q.takeAll(t, contract.PostRehearse, 8, places...)
		for _, task := range all {
			require.NoError(t, q.Finish(t.Context(), done(task, &contract.ProofCost{ReadRate: 2e8, Passes: 1})))
		}
		return placesOf(all)
	}
	for n := range byte(4) {
		id := node(n)
		q.exec(t, "INSERT INTO steps (node_id, name, step) VALUES ($1, '', 'waiting_for_poet')", id[:])
	}
	q.mount(t, "w:a", contract.DiskStatus{}, data(1), data(2))
	q.mount(t, "w:b", contract.DiskStatus{})
	q.mount(t, "w:c", contract.DiskStatus{}, data(9)) // of another node
	require.Equal(t, map[byte]string{1: "w:a"}, rehearse())
	require.Empty(t, rehearse())

	q.mount(t, "w:b", contract.DiskStatus{}, data(3))
	require.Equal(t, map[byte]string{1: "w:a", 3: "w:b"}, rehearse(), "the disks of a worker are measured together")
	q.advance(t, 11*time.Hour, "w")
	require.Empty(t, rehearse())
	q.advance(t, time.Hour+time.Second, "w")
	require.Len(t, rehearse(), 2)
	q.exec(t, "UPDATE disks SET rehearsed_by = 'before its restart'")
	require.Len(t, rehearse(), 2)

	measured, err := read.Measurements(t.Context(), q.db)
	require.NoError(t, err)
	require.Len(t, measured, 2)
	require.Len(t, measured[contract.DiskName("w:a")].Costs, 2)
	history, err := read.CostsOf(t.Context(), q.db, node(1))
	require.NoError(t, err)
	require.Empty(t, history, "a rehearsal cannot pose as a proof")
}
