package storage

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/inventory"
)

const allSampled = "UPDATE copies SET sampled_at = clock.now(), verified_at = clock.now()"

func inDir(dir string) contract.PostData {
	d := withFiles()
	d.Dir = dir
	return d
}

// besideRecycleBin returns a queue whose identity has proved on w:a, while the recycle bin of a disk has a copy.
func besideRecycleBin(t *testing.T, place string) *pruning {
	p := &pruning{testQueue: queue(t, patient), t: t}
	p.smeshes(t, 1, 0, false)
	p.publish(t, 1)
	p.mountOld()
	require.NoError(t, p.Finish(t.Context(), done(p.proof(t, 0), proofOf(inDir("/old/post"), 1))))
	nas := contract.DiskStatus{Path: "/nas", FreeForData: 9 * unit}
	p.mount(t, place, nas, inDir("/nas/#recycle/"+node(1).String()))
	p.exec(t, allSampled)
	return p
}

func (p *pruning) mountOld() {
	p.mount(p.t, "w:a", contract.DiskStatus{Path: "/old"}, inDir("/old/post"))
}

func (p *pruning) drainAndDelete() {
	drain := contract.DrainRequest{Disks: []string{contract.DiskName("w:a")}, Deletions: p.deletionOfUsed()}
	require.NoError(p.t, p.Drain(p.t.Context(), drain))
}

func TestDrain_WritesItsOwnCopyBesideARecycleBin(t *testing.T) {
	for _, place := range []string{"w:nas", "v:nas"} {
		p := besideRecycleBin(t, place)
		p.drainAndDelete()
		plan := p.plan(t)
		require.Equal(t, "/old/post", plan.Dir, place)
		require.Nil(t, plan.Verifying, place)
		require.Empty(t, plan.Trials, place)
		move := p.takeAll(t, contract.PostInit, 1, place)
		require.Len(t, move, 1, place)
		require.Empty(t, move[0].Dir, "the worker chooses a new directory")
	}
}

func TestDrain_DoesNotRelyOnASubstituteUntilItIsConfirmed(t *testing.T) {
	p := besideRecycleBin(t, "w:nas")
	p.drainAndDelete()
	p.exec(t, allSampled)
	p.exec(t, "UPDATE copies SET failure = 'wrong label', verified_at = NULL WHERE used")
	require.Equal(t, "w:nas", p.plan(t).Place, "a sound copy proves")
	p.submit(t, contract.PostProve, challenge(1))
	proof := p.takeAll(t, contract.PostProve, 1, "w:nas")[0]
	require.NoError(t, p.Finish(t.Context(), done(proof, proofOf(withFiles(), 1))))
	require.Nil(t, p.plan(t).Verifying)
	require.Equal(t, inventory.Unverifiable, p.unused().Need)
	require.Contains(t, p.unused().NeededBecause, "/nas/#recycle/")

	p.confirm()
	require.NotNil(t, p.plan(t).Verifying)
}

func TestCopies_IdentityReturnsFromASubstitute(t *testing.T) {
	p := besideRecycleBin(t, "w:nas")
	announceUnmounted := func() {
		_, err := p.Announce(t.Context(), announcement{Worker: worker("w"), Place: "w:a"})
		require.NoError(t, err)
	}
	announceUnmounted()
	p.submit(t, contract.PostProve, challenge(1))
	proof := p.takeAll(t, contract.PostProve, 1, "w:nas")[0]
	require.NoError(t, p.Finish(t.Context(), done(proof, proofOf(withFiles(), 1))))
	announceUnmounted()
	require.False(t, p.plan(t).Used.Adopted)
	p.mountOld()
	p.exec(t, allSampled)
	require.Equal(t, "/old/post", p.plan(t).Dir)
}

func TestDrain_UsesACopyWhereTheNodeWouldWriteIt(t *testing.T) {
	p := besideRecycleBin(t, "w:nas")
	renamed := "/nas/" + node(1).String()
	p.mount(t, "w:nas", contract.DiskStatus{Path: "/nas", ReadOnly: true}, inDir(renamed))
	p.exec(t, allSampled)
	p.drainAndDelete()
	require.Equal(t, "/old/post", p.plan(t).Dir, "a read-only disk may be a snapshot")
	p.mount(t, "w:nas", contract.DiskStatus{Path: "/nas"}, inDir(renamed))
	require.Equal(t, renamed, p.plan(t).Dir)
}
