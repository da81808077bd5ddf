package storage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

func (q *testQueue) confirmComputing(t *testing.T, ids ...wire.NodeID) {
	drain := contract.DrainRequest{Disks: []string{contract.DiskName("w:a")}, MayCompute: ids}
	require.NoError(t, q.Drain(t.Context(), drain))
}

func TestDrain_WaitsForItsSource(t *testing.T) {
	for name, lose := range map[string]func(*testQueue){
		"disk":   func(q *testQueue) { q.mount(t, "w:a", contract.DiskStatus{Error: "dead"}) },
		"files":  func(q *testQueue) { q.mount(t, "w:a", contract.DiskStatus{}) },
		"worker": func(q *testQueue) { q.advance(t, 2*time.Hour, "v") },
	} {
		q := draining(t, 0)
		q.confirmComputing(t, node(1)) // this says nothing about labels that are lost later
		require.Len(t, q.changes(t, 1, "v:c"), 1, name)
		lose(q)
		require.Empty(t, q.changes(t, 1, "v:c"), name)
		require.Contains(t, q.plan(t).Change, `"smeshery disk drain w:a"`, name)
		q.confirmComputing(t, node(2))
		require.Empty(t, q.changes(t, 1, "v:c"), "%s: the confirmation was for another identity", name)

		q.confirmComputing(t, node(1))
		require.Empty(t, q.changes(t, 1, "v:c")[0].SourceDisk, name)
		q.mount(t, "w:a", contract.DiskStatus{}, data(1))
		require.Equal(t, contract.DiskName("w:a"), q.changes(t, 1, "v:c")[0].SourceDisk, name)
	}
}

func TestMove_OutlastsAnOutageOfItsWorker(t *testing.T) {
	q := withCopies(t, data(1), data(1))
	require.NoError(t, q.Move(t.Context(), contract.MoveRequest{Nodes: []wire.NodeID{node(1)}, Destination: "v"}))
	q.passTrial(t, "v:b", data(1))
	require.Empty(t, q.plan(t).Observed.MoveTo)

	q.advance(t, time.Minute, "w")
	require.Len(t, q.plan(t).Trials, 1)
	q.passTrial(t, "w:a", data(1))
	require.Equal(t, "w:a", q.plan(t).Place)
	require.Contains(t, q.plan(t).Change, "it was moved to v:b")

	q.mount(t, "v:b", contract.DiskStatus{}, data(1))
	q.passTrial(t, "v:b", data(1))
	require.Equal(t, "v:b", q.plan(t).Place)
}

// compareCopies returns a deletion whose checksums have differed, after the repair that follows.
func compareCopies(t *testing.T, result *contract.PostRepairResult) *pruning {
	p := confirmPruning(t, "w:c")
	p.differ(result)
	return p
}

// differ lets the checksums of a verification differ, and ends the repair that follows.
func (p *pruning) differ(result *contract.PostRepairResult) {
	t := p.t
	p.hideCopy()
	p.readUsedCopy(checksums(usedFile, 8))
	require.Equal(t, contract.PutBack, p.nextStep(nil))
	require.Nil(t, p.plan(t).Verifying)
	repair := p.takeAll(t, contract.PostRepair, 1, "w:a", "w:c")[0]
	require.Equal(t, contract.DiskName("w:c"), repair.SourceDisk)
	require.NoError(t, p.Finish(t.Context(), done(repair, result)))
}

// leftOut returns the labels whose files the next verification does not read.
func (p *pruning) leftOut() []uint64 {
	var input contract.PostHideInput
	require.NoError(p.t, protobuf.Unmarshal(p.takeAll(p.t, contract.PostHide, 1, "w:c")[0].Input, &input))
	return input.Suspects
}

func TestVerification_ReadsAFileWithAKnownWrongLabel(t *testing.T) {
	p := &pruning{testQueue: withCopies(t, withFiles()), t: t}
	p.mount(t, "w:c", contract.DiskStatus{}, withFiles())
	p.exec(t, "UPDATE copies SET sampled_at = clock.now(), verified_at = clock.now()")
	p.exec(t, "UPDATE copies SET wrong = '{5}', failure = 'altered', verified_at = NULL WHERE NOT used")
	p.confirm()
	require.Empty(t, p.leftOut(), "the other labels of that file may be the only right ones")
}

func TestVerification_ContinuesAfterADifference(t *testing.T) {
	t.Run("the used copy was wrong", func(t *testing.T) {
		p := compareCopies(t, &contract.PostRepairResult{Repaired: 1})
		p.sample(t, "w:a")
		p.hideCopy()
		p.readUsedCopy(checksums(usedFile, 7))
		require.Equal(t, contract.DeleteHidden, p.nextStep(nil))
	})
	t.Run("the unused copy is wrong", func(t *testing.T) {
		p := compareCopies(t, &contract.PostRepairResult{WrongInSource: []uint64{5}})
		require.Equal(t, []uint64{5}, p.leftOut())
		require.Empty(t, p.unused().Failure, "that is only the word of the used copy's worker")
	})
	t.Run("they keep differing", func(t *testing.T) {
		result := &contract.PostRepairResult{WrongInSource: []uint64{5}}
		p := compareCopies(t, result)
		for range 2 {
			p.advance(t, 2*time.Hour, "w") // no repair is submitted just after the last one
			p.plan(t)
			p.differ(result)
		}
		require.Nil(t, p.plan(t).Verifying)
		require.Contains(t, p.unused().NeededBecause, "differed from the active copy 3 times")
	})
	t.Run("a read was wrong", func(t *testing.T) {
		p := compareCopies(t, new(contract.PostRepairResult))
		require.Nil(t, p.plan(t).Verifying)
		p.advance(t, 2*time.Hour, "w")
		require.NotNil(t, p.plan(t).Verifying)
	})
}

func TestDrain_OutlastsTheFirstSecretOfItsDisk(t *testing.T) {
	const sameFiles, copiedFiles = 1, 2
	surrogate := contract.ParsePlace("w:a").Surrogate()
	for _, origin := range []uint64{sameFiles, copiedFiles} {
		q, found := queue(t, Config{}), withFiles()
		q.smeshes(t, 1, 0, false)
		found.Files.Origin = sameFiles
		_, err := q.Announce(t.Context(), announcement{
			Worker: worker("w"), Disk: surrogate, Place: "w:a", Copies: copiesOf(found),
		})
		require.NoError(t, err)
		require.NoError(t, q.Drain(t.Context(), contract.DrainRequest{Disks: []string{contract.DiskName(surrogate)}}))
		found.Files.Origin = origin
		q.mount(t, "w:a", contract.DiskStatus{}, found)
		require.Equal(t, contract.DiskName("w:a"), q.plan(t).Disk)
		require.Equal(t, origin == sameFiles, q.plan(t).Home.Draining)
	}
}

func TestSample_DoesNotWaitForTheChecksOfAnOperator(t *testing.T) {
	q := withCopies(t, data(1))
	require.NoError(t, q.CheckData(t.Context(), node(1), &contract.PostCheckInput{PerMillion: 10}))
	q.mount(t, "w:a", contract.DiskStatus{}, data(1), data(2))
	reply, err := q.Acquire(t.Context(), worker("w"), contract.AcquireRequest{
		Disks: []string{"w:a"}, Checking: []string{contract.DiskName("w:a")},
		Kinds: []contract.TaskKind{contract.PostCheck}, Max: 1,
	})
	require.NoError(t, err)
	require.Len(t, reply.Tasks, 1)
	require.Equal(t, sampleInput, reply.Tasks[0].Input)
	require.Equal(t, node(1), q.takeAll(t, contract.PostCheck, 1, "w:a")[0].Node)
}

func TestRetry_KeepsItsErrorUntilItAdvances(t *testing.T) {
	q := queue(t, Config{})
	q.submit(t, contract.K2Pow, nil)
	for range 2 {
		failure := q.takeOne(t, "w", "", contract.K2Pow).end(contract.TaskRetry, "out of memory")
		failure.ErrorClass = string(errclass.NoMemory)
		require.NoError(t, q.Finish(t.Context(), failure))
		q.clock.Advance(tasks.MaxDelay)
	}
	retry := q.takeOne(t, "w", "", contract.K2Pow)
	errorAfter := func(done uint64) (text string) {
		beat := contract.Heartbeat{ID: retry.ID, Attempt: retry.Attempt, Done: done, Total: 9}
		_, err := q.Renew(t.Context(), retry.worker.Process(), []contract.Heartbeat{beat})
		require.NoError(t, err)
		require.NoError(t, q.db.QueryRow(t.Context(), "SELECT error FROM tasks").Scan(&text))
		return text
	}
	require.Equal(t, "out of memory", errorAfter(0))
	require.Empty(t, errorAfter(1))
}
