package tortoise

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

// outage is a strict network of ten equal identities and a tiny one, in which each ballot has no base.
type outage struct {
	*Tortoise
	t *testing.T
}

const (
	outageLayers = 100
	outageFirst  = strictEpoch * outageLayers
	tinyATX      = 10
)

func newOutage(t *testing.T) outage {
	params := strictTortoise(t, 1).params
	params.LayersPerEpoch, params.Strict.LayersPerEpoch = outageLayers, outageLayers
	params.EffectiveGenesis, params.FollowsMajority = outageFirst-1, true
	index := NewATXTable()
	o := outage{New(params, index), t}
	for number := range byte(tinyATX + 1) {
		atx := ATX{Node: wire.NodeID{number}, Weight: 1_000_000, Number: uint32(number)}
		if number == tinyATX {
			atx.Weight = 1
		}
		index.Add(strictEpoch, wire.ATXID{number}, atx)
		require.NoError(t, o.OnATX(strictEpoch, atx))
	}
	o.OnBeacon(strictEpoch, strictBeacon)
	return o
}

// vote adds a ballot that supports some blocks, which ascend by layer.
func (o outage) vote(atx byte, layer wire.LayerID, supported ...wire.Vote) {
	history := History{After: outageFirst - 1, Before: OpinionHash(nil, false, nil), Blocks: supported}
	require.NoError(o.t, o.OnBallot(&Ballot{
		ID: wire.BallotID{1, atx, byte(layer)}, Smesher: wire.NodeID{atx}, ATX: wire.ATXID{atx}, Layer: layer,
		Opinion: history.hashAt(layer - 1), Votes: wire.Votes{Support: supported},
		Proofs: 1, EpochData: &EpochData{Beacon: strictBeacon, Slots: outageLayers},
	}))
}

func (o outage) agree(block wire.Vote) {
	o.OnBlock(block)
	o.OnHareOutput(block.LayerID, block.ID)
}

// supported returns the blocks for which the node votes in a layer, and those that its state would apply.
func (o outage) supported(layer wire.LayerID) (voted, applied []wire.BlockID) {
	o.Tally(layer)
	e := &encoder{t: o.Tortoise, current: layer, local: make([]localVote, layer-o.evicted-1)}
	require.NoError(o.t, e.differ(emptyOpinion(outageFirst-1), wire.BallotID{}))
	for _, v := range e.votes.Support {
		voted = append(voted, v.ID)
	}
	for _, result := range o.Results(outageFirst, layer) {
		update := result.Update()
		if id := update.FirstValid(); !wire.IsZero(id) {
			applied = append(applied, id)
		}
	}
	return voted, applied
}

func TestOutage_ATenthOfTheWeightRevertsNoVerifiedBlock(t *testing.T) {
	o := newOutage(t)
	final := wire.Vote{ID: wire.BlockID{1}, LayerID: outageFirst}
	rival := wire.Vote{ID: wire.BlockID{2}, LayerID: outageFirst}
	o.agree(final)
	for atx := range byte(tinyATX) {
		o.vote(atx, outageFirst)
		o.vote(atx, outageFirst+1, final)
	}
	o.Tally(outageFirst + 1)
	require.Equal(t, final.LayerID, o.Verified())

	o.OnBlock(rival)
	const end = outageFirst + 90
	for layer := wire.LayerID(outageFirst + 2); layer < end; layer++ {
		o.vote(0, layer, rival)
	}
	voted, applied := o.supported(end)
	require.Equal(t, []wire.BlockID{final.ID}, voted)
	require.Equal(t, []wire.BlockID{final.ID}, applied)
}

func TestOutage_ATinyIdentityChoosesNoBlock(t *testing.T) {
	o := newOutage(t)
	last := wire.Vote{ID: wire.BlockID{1}, LayerID: outageFirst}
	invented := wire.Vote{ID: wire.BlockID{2}, LayerID: outageFirst + 1}
	o.agree(last)
	o.OnBlock(invented)
	const end = outageFirst + 12
	for layer := wire.LayerID(outageFirst + 2); layer < end; layer++ {
		o.vote(tinyATX, layer, invented)
	}
	voted, applied := o.supported(end)
	require.Equal(t, []wire.BlockID{last.ID}, voted)
	require.Equal(t, []wire.BlockID{last.ID}, applied)
}

func TestApproach_SkipsABaseThatCannotBeCorrected(t *testing.T) {
	o := newOutage(t)
	o.params.MaxExceptions = 4
	const blocks = 10
	var all []wire.Vote
	for i := range byte(blocks) {
		all = append(all, wire.Vote{ID: wire.BlockID{i + 1}, LayerID: outageFirst + wire.LayerID(i)})
		o.agree(all[i])
	}
	const current = outageFirst + blocks + 2
	misplaced := wire.Vote{ID: all[blocks-1].ID, LayerID: outageFirst + blocks}
	o.vote(tinyATX, current-1, all[0], all[1], all[2], misplaced)
	o.Tally(current)
	opinion, err := o.EncodeVotes(current)
	require.NoError(t, err)
	require.Equal(t, all[blocks-4:], opinion.Votes.Support)
}
