package storage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm/inventory"
)

// workOff finishes the rehearsals of the disk w:a, and then its samples. It counts both.
func (q *testQueue) workOff(t *testing.T) (rehearsals, samples int) {
	for _, task := range q.takeAll(t, contract.PostRehearse, 1, "w:a") {
		require.Empty(t, q.takeAll(t, contract.PostCheck, 1, "w:a"), "a sample would slow the rehearsal down")
		require.NoError(t, q.Finish(t.Context(), done(task, &contract.ProofCost{ReadRate: 2e8})))
		rehearsals++
	}
	for ; ; samples++ {
		taken := q.takeAll(t, contract.PostCheck, 1, "w:a")
		if len(taken) == 0 {
			return rehearsals, samples
		}
		require.NoError(t, q.Finish(t.Context(), done(taken[0], &contract.PostData{Node: taken[0].Node})))
	}
}

func TestIdleDisk_HasWorkTwiceADayAndBeforeItsGap(t *testing.T) {
	const tick = 61 * time.Minute
	q := queue(t, Config{Epoch: 7 * 24 * time.Hour, Activation: settings.Activation{CheckInterval: 24 * time.Hour}})
	q.mount(t, "w:a", contract.DiskStatus{}, data(1), data(2), data(3), data(4))
	gapOpens := q.clock.Now().Add(56 * tick)
	for n := range byte(4) {
		id := node(n + 1)
		q.exec(t, "INSERT INTO steps (node_id, name, step, until) VALUES ($1, '', 'waiting_for_poet', $2)",
			id[:], gapOpens.UnixNano())
	}
	q.workOff(t)
	q.exec(t, "UPDATE copies SET sampled_at = sampled_at - get_byte(node_id, 0) * interval '4 hours'")

	var busyAt []int
	allSamples := 0
	for at := 1; at < 56; at++ {
		q.advance(t, tick, "w")
		if rehearsals, samples := q.workOff(t); rehearsals+samples > 0 {
			busyAt = append(busyAt, at)
			allSamples += samples
		}
	}
	require.Equal(t, []int{12, 24, 36, 48, 55}, busyAt)
	require.InDelta(t, 4*55/24.0, allSamples, 2, "each identity still has a daily sample")
}

func (q *testQueue) guardedDisks(t *testing.T, name string) []string {
	reply, err := q.Report(t.Context(), worker(name), contract.ReportRequest{})
	require.NoError(t, err)
	return reply.Guarded
}

func TestGuard_LastsUntilTheOtherCopyIsDeleted(t *testing.T) {
	p := confirmPruning(t, "w:c")
	p.hideCopy()
	p.readUsedCopy(checksums(usedFile, 7))
	require.Equal(t, []string{contract.DiskName("w:a")}, p.guardedDisks(t, "w"))
	require.Equal(t, contract.DeleteHidden, p.nextStep(nil))
	require.Empty(t, p.guardedDisks(t, "w"))
}

func TestGuard_LastsWhileADrainedDiskMayBeRemoved(t *testing.T) {
	p := &pruning{testQueue: withCopies(t, withFiles(), withFiles()), t: t}
	require.Empty(t, p.guardedDisks(t, "w"))
	require.NoError(t, p.Drain(t.Context(), contract.DrainRequest{Disks: []string{contract.DiskName("v:b")}}))
	p.exec(t, allSampled)
	p.mount(t, "v:b", contract.DiskStatus{}, withFiles())
	p.hideCopy()
	p.readUsedCopy(checksums(usedFile, 7))
	require.Equal(t, contract.PutBack, p.nextStep(nil))
	require.Equal(t, inventory.Spare, p.unused().Need)
	require.Equal(t, []string{contract.DiskName("w:a")}, p.guardedDisks(t, "w"))
	require.Empty(t, p.guardedDisks(t, "v"))

	p.mount(t, "w:a", contract.DiskStatus{Error: "the disk cannot be read"})
	for _, c := range p.plan(t).Copies {
		require.NotEqual(t, inventory.Spare, c.Need)
	}
}

func TestLastRead_OutlastsARestartWithADeadDisk(t *testing.T) {
	q := queue(t, Config{})
	for _, status := range []contract.DiskStatus{{LastRead: 1}, {LastRead: 2}, {Error: "the disk cannot be read"}} {
		q.mount(t, "w:a", status, data(1))
	}
	disks, err := read.Disks(t.Context(), q.db, []string{contract.DiskName("w:a")})
	require.NoError(t, err)
	require.EqualValues(t, 2, disks[0].Status.LastRead)
}
