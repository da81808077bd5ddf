package storage

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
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
	q := queue(t, patient)
	invented := sized(1, 9)
	invented.Commitment[9]++
	q.smeshes(t, 1, 0, false)
	q.publish(t, 1)
	q.mount(t, "liar:x", contract.DiskStatus{}, invented)
	q.submit(t, contract.PostProve, challenge(1))
	require.Len(t, q.takeAll(t, contract.PostProve, 1, "liar:x"), 1)
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	q.passTrial(t, "w:a", data(1))
	require.Equal(t, "w:a", q.plan(t).Place)
	require.Equal(t, contract.TaskStateCompleted, q.submit(t, contract.PostProve, challenge(1)).State)
}

func TestTrial_AnswersAFailedProof(t *testing.T) {
	q := withCopies(t, data(1), data(1))
	require.NoError(t, q.Finish(t.Context(), q.proof(t, 1).end(contract.TaskFailed, "no proof")))
	q.passTrial(t, "v:b", data(1))
	require.Equal(t, contract.TaskStateCompleted, q.submit(t, contract.PostProve, challenge(1)).State)
}

func TestTrial_StartsAgainWithTheChallengeOfTheATX(t *testing.T) {
	q := withCopies(t, data(1), sized(1, 2))
	q.plan(t)
	early := q.takeAll(t, contract.PostProve, 1, "v:b")[0]
	q.proof(t, 1)
	require.ErrorIs(t, q.Finish(t.Context(), done(early, proofOf(sized(1, 2), 1))), bus.Conflict)
	q.passTrial(t, "v:b", sized(1, 2))
	require.Equal(t, contract.TaskStateCompleted, q.submit(t, contract.PostProve, challenge(1)).State)
}

func TestAttack_PublishedProofPassesNoTrial(t *testing.T) {
	q := withCopies(t, data(1), data(1))
	proof := q.proof(t, 1)
	q.exec(t, "UPDATE copies SET has_proved = false")
	q.plan(t)
	trial := q.takeAll(t, contract.PostProve, 1, "v:b")[0]
	require.Equal(t, proof.Input, trial.Input)
	q.advance(t, 0, "w")
	for _, c := range []struct {
		*claim
		groups []byte
	}{{proof, []byte{0}}, {trial, nil}} {
		_, err := q.RequestK2Pow(t.Context(), c.worker, contract.K2PowRequest{Task: c.ID, Groups: c.groups})
		require.NoError(t, err)
		require.Equal(t, 1, q.openK2Pow(t), "the trial cancels no proof of work")
	}
	require.NoError(t, q.Finish(t.Context(), done(proof, proofOf(data(1), 1))))
	require.ErrorIs(t, q.Finish(t.Context(), done(trial, proofOf(data(1), 1))), bus.Conflict)
}

func TestCopies_AdviceKeepsTheLabelsOfAnotherWorker(t *testing.T) {
	partial := sized(1, 4)
	partial.Complete, partial.Files = false, &contract.LabelFiles{Bytes: 3 * unit, Extent: 4 * unit}
	q := withCopies(t, sized(1, 4))
	q.mount(t, "v:b", contract.DiskStatus{Free: 9 * unit, FreeForData: 9 * unit}, partial)
	q.mount(t, "w:a", contract.DiskStatus{Error: "dead"})
	require.Contains(t, q.unavailableReason(t, 1), `v:b, first run "smeshery identity move IDENTITY v:b"`)
	require.NoError(t, q.Move(t.Context(), contract.MoveRequest{Nodes: []wire.NodeID{node(1)}, Destination: "v:b"}))
	require.NoError(t, q.Reinitialize(t.Context(), node(1)))
	require.Equal(t, "v:b", q.plan(t).Work.Target.Place)
	require.Len(t, q.takeAll(t, contract.PostInit, 1, "v:b"), 1)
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
	q := queue(t, patient)
	q.mount(t, "liar:x", contract.DiskStatus{FreeForData: 1 << 50})
	q.mount(t, "w:a", contract.DiskStatus{FreeForData: 99 * unit})
	for n := range byte(3 * farm.MaxLead) {
		q.submitInit(t, 1+n, contract.PostInitInput{Units: 1}, time.Time{})
	}
	held := q.takeAll(t, contract.PostInit, 99, "liar:x")
	require.Len(t, held, farm.MaxLead)
	require.NoError(t, q.Finish(t.Context(), held[1].end(contract.TaskFailed, "no")))
	require.NoError(t, q.Finish(t.Context(), done(held[0], new(data(1)))))
	require.Empty(t, q.takeAll(t, contract.PostInit, 99, "liar:x"), "only a proof counts")

	q.submit(t, contract.PostProve, challenge(0))
	q.passTrial(t, "liar:x", data(1))
	require.Len(t, q.takeAll(t, contract.PostInit, 99, "liar:x"), 1)
	for range 2*farm.MaxLead - 1 { // also those that were placed on the liar's disk
		next := q.takeAll(t, contract.PostInit, 1, "w:a")
		require.Len(t, next, 1)
		require.NoError(t, q.Finish(t.Context(), done(next[0], new(data(next[0].Node[0])))))
	}
}

// withOldAttempt returns a queue whose imported identity has begun the first proof of one unit, and its real data.
func withOldAttempt(t *testing.T) (q *testQueue, proof *claim, large contract.PostData) {
	t.Helper()
	q = queue(t, patient)
	large = sized(1, 9)
	large.Commitment[9]++
	q.smeshes(t, 1, 0, false)
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	q.submit(t, contract.PostProve, challenge(1))
	return q, q.takeAll(t, contract.PostProve, 1, "w:a")[0], large
}

func TestRival_StopsTheFirstProofOfAnOldAttempt(t *testing.T) {
	q, proof, large := withOldAttempt(t)
	q.mount(t, "v:b", contract.DiskStatus{}, large)
	stop, err := q.Renew(t.Context(), proof.worker.Process(),
		[]contract.Heartbeat{{ID: proof.ID, Attempt: proof.Attempt}})
	require.NoError(t, err)
	require.Len(t, stop, 1)
	require.Empty(t, q.takeAll(t, contract.PostProve, 1, "w:a"))
	require.Contains(t, q.unavailableReason(t, 1), "v:b")

	q.passTrial(t, "v:b", large)
	require.Equal(t, large.Commitment, q.plan(t).Commitment)
	require.Empty(t, q.unavailableReason(t, 1))
}

func TestRival_CountsUntilAnOperatorGivesItUp(t *testing.T) {
	q, _, large := withOldAttempt(t)
	q.mount(t, "v:b", contract.DiskStatus{}, large)
	unreadable := contract.Copy{Data: contract.PostData{Node: large.Node, Dir: large.Dir}, Invalid: true, Flaw: "hangs"}
	_, err := q.Announce(t.Context(), announcement{
		Worker: worker("v"), Disk: "v:b", Place: "v:b", Copies: []contract.Copy{unreadable},
	})
	require.NoError(t, err)
	require.Contains(t, q.unavailableReason(t, 1), "hangs")

	q.exec(t, "UPDATE disks SET present = false, seen = seen - interval '2 days' WHERE place = 'v:b'")
	q.mount(t, "w:new", contract.DiskStatus{})
	require.Contains(t, q.plan(t).UnavailableReason, "smeshery disk forget")
	require.ErrorIs(t, q.Reinitialize(t.Context(), node(1)), bus.Conflict)

	require.NoError(t, q.ForgetDisk(t.Context(), contract.ForgetRequest{Disk: contract.DiskName("v:b"), Place: "v:b"}))
	require.Len(t, q.takeAll(t, contract.PostProve, 1, "w:a"), 1)
}

func TestAttack_RevocationEndsARivalThatCameFirst(t *testing.T) {
	q := queue(t, patient)
	invented := sized(1, 9)
	invented.Commitment[9]++
	q.smeshes(t, 1, 0, false)
	q.mount(t, "liar:x", contract.DiskStatus{}, invented)
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	require.Empty(t, q.plan(t).Trials)

	require.NoError(t, q.ForgetWorker(t.Context(), "liar"))
	q.changes(t, 0, "w:a")
	q.passTrial(t, "w:a", data(1))
	require.Equal(t, "w:a", q.plan(t).Place)
}

func TestRival_IsIgnoredOnlyIfTheIdentityBeganHere(t *testing.T) {
	q, _, large := withOldAttempt(t)
	q.mount(t, "v:b", contract.DiskStatus{}, large)
	q.exec(t, "UPDATE post_data SET placed_on = 'w'")
	q.exec(t, "INSERT INTO initializations SELECT node_id, commitment, units FROM post_data")
	require.True(t, q.plan(t).AwaitsRival, "imported data that was moved or completed")

	q.exec(t, `INSERT INTO signing_records (node_id, state, reason, since)
		SELECT node_id, 'active', 'guarded', $1 FROM post_data`, signing.Generated().Since)
	require.True(t, q.plan(t).Complete)

	q.exec(t, "DELETE FROM initializations")
	require.True(t, q.plan(t).AwaitsRival, "a generated key whose data was made elsewhere")
}

func TestRival_IsNoneAfterAnATX(t *testing.T) {
	q, _, large := withOldAttempt(t)
	q.publish(t, 1)
	q.smeshes(t, 2, 0, false)
	q.mount(t, "v:b", contract.DiskStatus{}, large, data(2))
	require.NoError(t, q.ForgetWorker(t.Context(), "v"))
	require.Len(t, q.plan(t).Copies, 2, "a revocation leaves the other copies of a needed disk")
}

func TestAttack_ClaimedSizeAddsAtMostAnEpochToATrial(t *testing.T) {
	const epoch = time.Hour
	q := queue(t, Config{Queue: patient.Queue, Epoch: epoch})
	invented := data(1)
	invented.Commitment[9]++
	q.smeshes(t, 1, 0, false)
	q.mount(t, "w:a", contract.DiskStatus{}, data(1))
	q.mount(t, "liar:x", contract.DiskStatus{}, invented)
	q.exec(t, "UPDATE copies SET units = 4e9, bytes = 1e15 WHERE place = 'liar:x'")
	q.exec(t, "DELETE FROM tasks")
	require.Contains(t, q.plan(t).UnavailableReason, "revoke")

	var left time.Duration
	require.NoError(t, q.db.QueryRow(t.Context(),
		"SELECT deadline - clock.clock_timestamp() FROM tasks WHERE kind = 'PostProve'").Scan(&left))
	require.Greater(t, left, epoch)
	require.LessOrEqual(t, left, epoch+epoch/trialsPerEpoch)
}
