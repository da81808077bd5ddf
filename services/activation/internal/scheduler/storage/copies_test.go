package storage

import (
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// withCopies returns a queue in which identity 1 has proved on w:a. Its other data is on v:b. All are verified.
func withCopies(t *testing.T, first contract.PostData, other ...contract.PostData) *testQueue {
	q := queue(t, Config{Queue: patient.Queue, Activation: settings.Activation{CheckInterval: time.Hour}})
	q.smeshes(t, 1, 0, false)
	q.publish(t, 1)
	q.mount(t, "w:a", contract.DiskStatus{}, first)
	require.NoError(t, q.Finish(t.Context(), done(q.proof(t, 0), proofOf(first, 1))))
	q.mount(t, "v:b", contract.DiskStatus{FreeForData: 99 * unit}, other...)
	q.exec(t, "UPDATE copies SET sampled_at = clock.now(), verified_at = clock.now()")
	return q
}

func (q *testQueue) proof(t *testing.T, n byte) *claim {
	q.submit(t, contract.PostProve, challenge(n))
	return q.takeAll(t, contract.PostProve, 1, "w:a")[0]
}

func (q *testQueue) plan(t *testing.T) *inventory.Plan {
	plans, err := q.reconcileIdentities(t.Context(), []wire.NodeID{node(1)}, func(pgx.Tx) error { return nil })
	require.NoError(t, err)
	return plans[0]
}

func TestCopies_NoneIsSpareAfterAProofHasMetDamage(t *testing.T) {
	q := withCopies(t, data(1), data(1))
	q.exec(t, "UPDATE copies SET spare_for = (SELECT id FROM copies WHERE used) WHERE NOT used")
	require.Equal(t, inventory.Spare, q.plan(t).Copies[1].Need)
	end := done(q.proof(t, 1), proofOf(data(1), 1))
	end.Text = "damaged"
	require.NoError(t, q.Finish(t.Context(), end))
	require.NotEqual(t, inventory.Spare, q.plan(t).Copies[1].Need)
}

func TestCopies_FailingProofsLeadToARepair(t *testing.T) {
	q := withCopies(t, data(1))
	fail := func() { require.NoError(t, q.Finish(t.Context(), q.proof(t, 1).end(contract.TaskFailed, "no proof"))) }
	fail()
	found := q.takeAll(t, contract.PostCheck, 1, "w:a")[0].end(contract.TaskFailed, "altered")
	found.Result = protobuf.MustMarshal(&contract.PostRepairInput{Wrong: []uint64{5}})
	require.NoError(t, q.Finish(t.Context(), found))
	fail()
	require.Len(t, q.takeAll(t, contract.PostRepair, 1, "w:a"), 1)
}

func TestCopies_DamagedOneIsCompletedInsteadOfGrowingASmallerOne(t *testing.T) {
	q, damaged := withCopies(t, sized(1, 16), sized(1, 4)), sized(1, 16)
	damaged.Complete, damaged.Files = false, &contract.LabelFiles{Bytes: 15 * unit, Extent: 16 * unit}
	q.mount(t, "w:a", contract.DiskStatus{Free: unit}, damaged)
	q.passTrial(t, "v:b", sized(1, 4))
	require.Equal(t, "v:b", q.plan(t).Place)
	require.True(t, q.plan(t).Undecided)
	require.Empty(t, q.changes(t, 16, "v:b"))
	require.NoError(t, q.Finish(t.Context(), done(q.changes(t, 16, "w:a")[0], new(sized(1, 16)))))
	q.passTrial(t, "w:a", sized(1, 16))
	require.Equal(t, "w:a", q.plan(t).Place)
}

func TestAttack_TrialOfAnInventedCopy(t *testing.T) {
	q := withCopies(t, sized(1, 16), sized(1, 17))
	require.Len(t, q.plan(t).Trials, 1)
	trial := q.takeAll(t, contract.PostProve, 1, "v:b")[0]
	q.exec(t, "UPDATE copies SET sampled_at = '-infinity' WHERE used")
	q.sample(t, "w:a")
	q.mount(t, "v:b", contract.DiskStatus{}, data(1))
	require.ErrorIs(t, q.Finish(t.Context(), done(trial, proofOf(data(1), 1))), bus.Conflict)
	require.True(t, q.plan(t).Used.Preferred)
}

// A disk is not listed until a scan has stored its copies. A worker may also describe no files.
func TestCopies_UnlistedDiskKeepsTheChoice(t *testing.T) {
	q, d := withCopies(t, data(1)), data(1)
	q.exec(t, "DELETE FROM copies; UPDATE disks SET status = status - 'listed'")
	q.mount(t, "v:b", contract.DiskStatus{}, d)
	q.sample(t, "v:b")
	for _, d.Files = range []*contract.LabelFiles{nil, {Bytes: unit, Extent: unit, Stamp: 7}, nil} {
		p := q.plan(t)
		require.Equal(t, farm.Location{Disk: contract.DiskName("w:a"), Place: "w:a"}, p.Location)
		require.True(t, p.Complete)
		q.mount(t, "w:a", contract.DiskStatus{}, d)
	}
}

func TestCopies_PartialAnnouncementLosesNone(t *testing.T) {
	data := sized(1, 4)
	data.Dir = "/mnt/a/post"
	q := withCopies(t, data)
	request := announcement{Worker: worker("w"), Disk: "w:a", Place: "w:a", Partial: true}
	reply, err := q.Announce(t.Context(), request)
	require.NoError(t, err)
	require.Equal(t, []contract.KnownCopy{{Node: node(1), Dir: data.Dir}}, reply.Known)
	require.Empty(t, q.unavailableReason(t, 1))

	request.Partial = false
	reply, err = q.Announce(t.Context(), request)
	require.NoError(t, err)
	require.Empty(t, reply.Known)
	require.NotEmpty(t, q.unavailableReason(t, 1))
}
