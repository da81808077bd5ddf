package consensus_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// inventedLayers is the number of layers in which a ballot of inventBlocks supports a block. It takes 3 kB.
const inventedLayers = 20

// claimEveryLayer gives the voter so many slots that it has a ballot in each layer of its epoch.
func (v *voter) claimEveryLayer() {
	v.slots = 10 * v.w.params.LayersPerEpoch
	proofs := make([]wire.VrfSignature, v.slots)
	for j := range proofs {
		proofs[j] = vrf.Prove(v.seed, proposal.SlotMessage(wire.Beacon{1, 2, 3, 4}, 2, v.atx.VRFNonce, uint32(j)))
	}
	v.proofs = proposal.Schedule(proofs, 2, v.w.params.LayersPerEpoch)
}

// inventBlocks makes a ballot of a layer support blocks with a name, none of which exists.
func (v *voter) inventBlocks(layer wire.LayerID, name byte) func(*wire.Ballot) {
	return func(b *wire.Ballot) {
		b.Layer = layer
		b.EligibilityProofs = v.proofs[layer]
		b.Votes = wire.Votes{}
		b.OpinionHash = tortoise.OpinionHash(nil, false, nil)
		for voted := v.w.genesis + 1; voted < layer; voted++ {
			var invented []wire.Vote
			if voted <= v.w.genesis+inventedLayers {
				invented = []wire.Vote{{ID: wire.BlockID{name, byte(voted)}, LayerID: voted}}
			}
			b.Votes.Support = append(b.Votes.Support, invented...)
			b.OpinionHash = tortoise.OpinionHash(&b.OpinionHash, false, invented)
		}
	}
}

func TestAllowance_DelaysTheLargeVotesOfASmallIdentity(t *testing.T) {
	params := voterParams()
	params.LayersPerEpoch = 40
	w := newWorld(t, params)
	w.at(params.FirstLayer(3))
	w.start()
	defer w.stopService()
	small, large := numberedVoter(w, 0), numberedVoter(w, 1)
	small.atx.Weight = 1
	large.atx.Weight = 1_000_000
	for _, v := range []*voter{small, large} {
		v.claimEveryLayer()
		v.join()
	}
	first := w.genesis + inventedLayers + 1
	const affordable = 3
	for layer := first; layer < first+affordable; layer++ {
		_, r := small.send(small.inventBlocks(layer, byte(layer)))
		require.Equal(t, validation.Accept, r.Action, r)
	}
	for layer := first; layer < first+2*affordable; layer++ {
		_, r := large.send(large.inventBlocks(layer, 0))
		require.Equal(t, validation.Accept, r.Action, r)
	}
	requireDelayed := func(layer wire.LayerID) (wire.Hash32, []byte) {
		hash, blob := small.ballot(small.inventBlocks(layer, byte(layer)))
		require.Empty(t, w.importBallots(t, fetched(hash, blob)))
		r := w.offer(wire.HintBallot, hash, blob)
		require.Equal(t, validation.Ignore, r.Action)
		require.Equal(t, "delayed", r.Rule)
		return hash, blob
	}

	t.Log("a ballot that builds on a delayed one pays for it")
	layer := first + 2*affordable
	hash, blob := requireDelayed(layer)
	_, r := large.send(func(b *wire.Ballot) {
		large.inventBlocks(layer+1, byte(layer))(b)
		b.Votes = wire.Votes{Base: wire.BallotID(hash.Truncate())}
	})
	require.Equal(t, "dependency_missing", r.Rule)
	require.Equal(t, validation.Accept, w.offer(wire.HintBallot, hash, blob).Action)

	t.Log("the next epoch renews the allowance")
	hash, blob = requireDelayed(layer + 1)
	w.at(params.FirstLayer(4))
	require.Equal(t, validation.Accept, w.offer(wire.HintBallot, hash, blob).Action)
}
