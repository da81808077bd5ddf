package tortoise

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// A tenth of the weight votes for a block that this node does not have.
func TestUnknown_HasBlocksThatVotesDecide(t *testing.T) {
	const epoch, first = 2, wire.LayerID(200)
	p := Params{
		LayersPerEpoch: 100, EffectiveGenesis: first - 1, Hdist: 3, Zdist: 1, Window: 100,
		MaxExceptions: 10, BadBeaconDelay: 10,
	}
	index := NewATXTable()
	author, node := New(p, index), New(p, index)
	both := [2]*Tortoise{author, node}
	for id, weight := range map[wire.ATXID]uint64{{1}: 100, {2}: 900} {
		atx := ATX{Node: wire.NodeID(id), Weight: weight, Height: 10}
		index.Add(epoch, id, atx)
		for _, x := range both {
			require.NoError(t, x.OnATX(epoch, atx))
			x.OnBeacon(epoch, wire.Beacon{1})
		}
	}
	block := wire.Vote{ID: wire.BlockID{3}, LayerID: first, Height: 5}
	author.OnBlock(block)
	author.OnHareOutput(first, block.ID)
	author.Tally(first)
	author.OnWeakCoin(first+2, true)
	for layer := first + 1; layer <= first+3; layer++ {
		require.Empty(t, node.Unknown(9), "hare may still decide")
		opinion, err := author.EncodeVotes(layer)
		require.NoError(t, err)
		b := Ballot{
			ID: wire.BallotID{byte(layer)}, Smesher: wire.NodeID{1}, Layer: layer, ATX: wire.ATXID{1},
			Opinion: opinion.Hash, Proofs: 1, Votes: opinion.Votes,
		}
		if b.Ref = (wire.BallotID{byte(first + 1)}); b.Ref == b.ID {
			b.Ref, b.EpochData = wire.BallotID{}, &EpochData{Beacon: wire.Beacon{1}, Slots: 100}
		}
		for _, x := range both {
			require.NoError(t, x.OnBallot(&b))
			x.Tally(layer)
		}
	}
	require.Equal(t, []wire.BlockID{block.ID}, node.Unknown(9))
	require.Empty(t, node.Unknown(0))
	require.Empty(t, author.Unknown(9))
	node.OnBlock(block)
	require.Empty(t, node.Unknown(9))
}
