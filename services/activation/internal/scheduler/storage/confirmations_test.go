package storage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

// restore leaves the rows as a restore does: they are from another start of the server.
func (q *testQueue) restore(t *testing.T) {
	q.exec(t, "UPDATE confirmations_database SET incarnation = incarnation || ', earlier'")
}

func TestRestore_WithdrawsAShrink(t *testing.T) {
	q := queue(t, patient)
	q.mount(t, "w:a", contract.DiskStatus{}, sized(1, 4))
	q.smeshes(t, 1, 2, true)
	q.publish(t, 1)
	require.Positive(t, q.plan(t).Work.Deletable)
	q.restore(t)
	require.Empty(t, q.takeAll(t, contract.PostInit, 1, "w:a"), "its task was waiting")
	q.rests(t, "it is not submitted again")
	require.EqualValues(t, 2*unit, q.plan(t).Unconfirmed)

	q.smeshes(t, 1, 2, true)
	require.Len(t, q.changes(t, 1, "w:a"), 1, "a new confirmation holds")
}

func TestRestore_WithdrawsADeletionThatHasPassedItsVerification(t *testing.T) {
	p := confirmPruning(t, "w:c")
	p.hideCopy()
	p.readUsedCopy(checksums(usedFile, 7))
	p.restore(t)
	require.Equal(t, contract.PutBack, p.nextStep(nil))
	require.Zero(t, p.unused().Deletable)
}

func TestRestore_WithdrawsQueuedRequests(t *testing.T) {
	q := withCopies(t, data(1))
	_, err := q.Submit(t.Context(), contract.PostDelete, node(1), nil, time.Hour, false)
	require.NoError(t, err)
	q.restore(t)
	require.Empty(t, q.takeAll(t, contract.PostDelete, 1, "w:a"))

	q.exec(t, "INSERT INTO disk_requests (worker, request, expires_at) VALUES ('w', '{}', 'infinity')")
	q.restore(t)
	requests, err := q.openDiskRequests(t.Context(), "w")
	require.NoError(t, err)
	require.Empty(t, requests)
}

func TestRestore_WithdrawsComputationsThatHaveNotBegun(t *testing.T) {
	for name, confirm := range map[string]func(*testQueue){
		"drain": func(q *testQueue) {
			require.NoError(t, q.Drain(t.Context(), contract.DrainRequest{Disks: []string{contract.DiskName("w:a")}}))
			q.confirmComputing(t, node(1))
		},
		"initialize": func(q *testQueue) { require.NoError(t, q.Reinitialize(t.Context(), node(1))) },
	} {
		for done, continuing := range map[int]int{0: 0, 5: 1} {
			q := withCopies(t, data(1))
			q.mount(t, "w:a", contract.DiskStatus{Error: "dead"})
			confirm(q)
			q.exec(t, "UPDATE tasks SET done = $1 WHERE kind = 'PostInit'", done)
			q.restore(t)
			require.Len(t, q.changes(t, 1, "v:b"), continuing, name)
			if plan := q.plan(t); continuing == 0 {
				require.Contains(t, plan.UnavailableReason+plan.Change, "smeshery ", "%s names no next step", name)
			}
		}
	}
}
