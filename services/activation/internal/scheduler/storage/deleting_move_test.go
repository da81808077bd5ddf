package storage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
)

// beforeMove returns a queue whose identity uses v:b, and has a second copy on w:a that has yet to prove there.
func beforeMove(t *testing.T) *pruning {
	p := &pruning{testQueue: withCopies(t, withFiles(), withFiles()), t: t}
	p.moveTo("v:b", nil)
	p.proveOn("v:b")
	return p
}

func (p *pruning) moveTo(place string, deletions []contract.Deletion) {
	move := contract.MoveRequest{Nodes: []wire.NodeID{node(1)}, Destination: place, Deletions: deletions}
	require.NoError(p.t, p.Move(p.t.Context(), move))
}

func (p *pruning) drainOld(r contract.DrainRequest) {
	r.Disks = []string{contract.DiskName("v:b")}
	require.NoError(p.t, p.Drain(p.t.Context(), r))
}

func (p *pruning) proveOn(place string) {
	p.exec(p.t, "UPDATE copies SET sampled_at = clock.now(), verified_at = clock.now()")
	trial := p.takeAll(p.t, contract.PostProve, 1, place)[0]
	require.NoError(p.t, p.Finish(p.t.Context(), done(trial, proofOf(withFiles(), 1))))
}

func (p *pruning) deletionOfUsed() []contract.Deletion {
	return []contract.Deletion{{Node: node(1), Copy: p.plan(p.t).Used.ID, Bytes: unit}}
}

// afterMove returns a queue whose identity has moved to w:a, and whose old copy is hidden for its deletion.
func afterMove(t *testing.T) *pruning {
	p := beforeMove(t)
	p.moveTo("w:a", p.deletionOfUsed())
	require.Empty(t, p.takeAll(t, contract.PostHide, 1, "v:b"), "the old copy is still in use")
	p.proveOn("w:a")
	require.True(t, p.holds("SELECT EXISTS (SELECT FROM verifications)"), "it waits for no periodic plan")
	p.hideCopy()
	return p
}

func (p *pruning) holds(query string) (holds bool) {
	require.NoError(p.t, p.db.QueryRow(p.t.Context(), query).Scan(&holds))
	return holds
}

func TestDeletingMove_OneProofServesBoth(t *testing.T) {
	p := afterMove(t)
	p.readUsedCopy(checksums(usedFile, 7))
	require.Equal(t, contract.DeleteHidden, p.nextStep(nil))
}

func TestDeletingMove_ProofDoesNotReplaceTheChecksums(t *testing.T) {
	p := afterMove(t)
	require.Equal(t, contract.StayHidden, p.nextStep(checksums(hiddenFile, 7)))
	p.readUsedCopy(checksums(usedFile, 8))
	require.Equal(t, contract.PutBack, p.nextStep(nil))
}

func TestDeletingMove_BadSectorsNeedASecondReadAndProof(t *testing.T) {
	p := afterMove(t)
	readableHalf := func(file uint64) *contract.Checksums {
		sums := checksums(file, 9)
		sums.Ranges[0].Length /= 2
		return sums
	}
	p.readBoth(checksums(usedFile, 7), readableHalf(hiddenFile))
	p.readBoth(readableHalf(usedFile), readableHalf(hiddenFile))
	require.Equal(t, contract.StayHidden, p.nextStep(nil))
	p.proveOn("w:a")
	require.Equal(t, contract.DeleteHidden, p.nextStep(nil))
}

func TestDeletingMove_CancelStopsTheDeletion(t *testing.T) {
	p := afterMove(t)
	p.readUsedCopy(checksums(usedFile, 7))
	p.moveTo("", nil)
	require.Equal(t, contract.PutBack, p.nextStep(nil))
}

func TestDeletingMove_ConfirmationEndsWithItsRequest(t *testing.T) {
	const isConfirmed = "SELECT bool_or(deletable > 0) FROM copies"
	p := beforeMove(t)
	require.NoError(t, p.Prune(t.Context(), contract.PruneRequest{Deletions: p.deletionOfUsed()}))
	require.False(t, p.holds(isConfirmed), "the identity is not leaving")

	for name, withdraw := range map[string]func(){
		"a drain without it": func() { p.drainOld(contract.DrainRequest{}) },
		"a cancelled drain":  func() { p.drainOld(contract.DrainRequest{Cancel: true}) },
		"a move without it":  func() { p.moveTo("w:a", nil) },
	} {
		p.drainOld(contract.DrainRequest{Deletions: p.deletionOfUsed()})
		require.True(t, p.holds(isConfirmed), name)
		withdraw()
		require.False(t, p.holds(isConfirmed), name)
	}
}
