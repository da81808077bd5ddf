package tasks

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

// passTrial has the worker of a disk make its only open proof.
func (q *testQueue) passTrial(t *testing.T, place string, d contract.PostData) {
	t.Helper()
	trials := q.takeAll(t, contract.PostProve, 9, place)
	require.Len(t, trials, 1)
	require.NoError(t, q.Finish(t.Context(), done(trials[0], proofOf(d, 1))))
}

// After an import, or a restore with an empty database.
func TestAttack_FirstClaimLosesToAProof(t *testing.T) {
	q := queue(t, Config{WorkerTimeout: time.Hour})
	invented := sized(1, 9)
	invented.Commitment[9]++
	q.smeshes(t, 1, 0, false)
	q.mount(t, "liar:x", contract.DiskStatus{}, invented)
	q.submit(t, contract.PostProve, challenge(1))
	require.Len(t, q.takeAll(t, contract.PostProve, 1, "liar:x"), 1)
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	q.passTrial(t, "w:a", data(1))
	require.Equal(t, challenge(1), q.takeAll(t, contract.PostProve, 1, "w:a")[0].Input)
}

func TestAttack_ClaimDoesNotDelayAFailover(t *testing.T) {
	q := withCopies(t, data(1), data(1))
	q.proof(t, 1)
	q.mount(t, "w:a", contract.DiskStatus{Error: "dead"})
	require.Len(t, q.takeAll(t, contract.PostProve, 9, "v:b"), 1, "the liar withholds this trial")
	require.Contains(t, q.unavailableReason(t, 1), "dead", "a claim hides no loss")

	q.mount(t, "spare:c", contract.DiskStatus{}, data(1))
	q.passTrial(t, "spare:c", data(1))
	require.Equal(t, "spare:c", q.plan(t).Place)
	status := q.submit(t, contract.PostProve, challenge(1))
	require.Equal(t, contract.TaskStateCompleted, status.State, "the labels are read only once")
}

func TestAttack_InventedSpaceAttractsFewIdentities(t *testing.T) {
	q := queue(t, Config{WorkerTimeout: time.Hour})
	q.mount(t, "liar:x", contract.DiskStatus{FreeForData: 1 << 50})
	q.mount(t, "w:a", contract.DiskStatus{FreeForData: 99 * unit})
	for n := range byte(3 * maxLead) {
		q.submitInit(t, 1+n, contract.PostInitInput{Units: 1}, time.Time{})
	}
	held := q.takeAll(t, contract.PostInit, 99, "liar:x")
	require.Len(t, held, maxLead)
	require.NoError(t, q.Finish(t.Context(), held[1].end(contract.TaskFailed, "no")))
	require.NoError(t, q.Finish(t.Context(), done(held[0], new(data(1)))))
	require.Empty(t, q.takeAll(t, contract.PostInit, 99, "liar:x"), "only a proof counts")

	q.submit(t, contract.PostProve, challenge(0))
	q.passTrial(t, "liar:x", data(1))
	require.Len(t, q.takeAll(t, contract.PostInit, 99, "liar:x"), 1)
	require.Len(t, q.takeAll(t, contract.PostInit, 99, "w:a"), 2*maxLead-1)
}
