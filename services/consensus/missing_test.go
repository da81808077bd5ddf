package consensus_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// support has a tenth of the weight vote for a block in the first layer, with a height that may be
// wrong. It returns the block, and the first layer in which hare cannot decide on it any more.
func (v *voter) support(wrong uint64) (*wire.Block, wire.LayerID) {
	t, first := v.w.t, v.w.genesis+1
	t.Helper()
	for epoch := range wire.EpochID(3) {
		v.w.addATX(activation.ATX{
			ID: wire.ATXID{9, byte(epoch)}, PublishEpoch: epoch + 1, Node: wire.NodeID{9}, Weight: 900, Ticks: 10,
		})
	}
	block := &wire.Block{InnerBlock: wire.InnerBlock{LayerIndex: first, TickHeight: 10}}
	vote := wire.Vote{ID: block.ID(), LayerID: first, Height: block.TickHeight + wrong}
	hash, blob := v.ballot(func(b *wire.Ballot) {
		b.Votes.Support, b.Votes.Abstain = []wire.Vote{vote}, b.Votes.Abstain[1:]
		opinion := wire.HashATXList(nil)
		h := wire.NewOpinionHasher(&opinion)
		h.Support(vote.ID, vote.Height)
		for range b.Votes.Abstain {
			opinion = h.Sum()
			h = wire.NewOpinionHasher(&opinion)
			h.Abstain()
		}
		b.OpinionHash = h.Sum()
	})
	j := v.w.offer(wire.HintBallot, hash, blob)
	require.Equal(t, validation.Accept, j.Action, "%s %s", j.Rule, j.Detail)
	return block, first + wire.LayerID(v.w.params.Tortoise.Hdist)
}

// A block that few support changes no layer. It is missing nevertheless once only votes can decide.
func TestProcess_ReportsBlocksThatVotesDecide(t *testing.T) {
	v := newVoter(t)
	defer v.w.stopService()
	block, decided := v.support(0)
	for layer := v.layer(); layer < decided; layer++ {
		v.w.at(layer)
		require.Empty(t, v.w.process(layer).Missing, "layer %d", layer)
	}
	v.w.at(decided)
	require.Equal(t, []wire.BlockID{block.ID()}, v.w.process(decided).Missing)
	v.w.addBlock(codec.MustEncode(block))
	require.Empty(t, v.w.process(decided).Missing)
}

// A ballot names a stored block with another height. That block is missing for ever, and is fetched
// once a layer.
func TestFetching_OfABlockWithAnotherHeight(t *testing.T) {
	n := newLiveNet(t, voterParams(), 0)
	v := voterOf(n.world)
	n.clock.Set(n.start(v.layer()))
	p := n.run("a")
	defer n.end(p)
	n.awaitLeader(p)
	v.join()
	block, decided := v.support(1)
	v.w.addBlock(codec.MustEncode(block))
	processed := func() float64 { return n.counter("layers_processed_total") }
	type request struct {
		hashes    []wire.Hash32
		processed float64 // before
	}
	requests := make(chan request, 1<<16)
	_, err := bus.Serve(n.ctx, n.gossip, contract.Fetch(wire.HintBlock), bus.Queue{Length: 16},
		func(_ context.Context, r contract.FetchRequest) (contract.FetchReply, error) {
			requests <- request{r.Hashes, processed()}
			return contract.FetchReply{Outcomes: []contract.FetchOutcome{contract.FetchStored}}, nil
		})
	require.NoError(t, err)
	const more = 4
	for layer := v.layer(); layer < decided+more; layer++ {
		n.clock.Set(n.start(layer + 1))
		p.Notify()
		n.await("processing", func() bool {
			return n.query("SELECT FROM consensus.layers WHERE layer = $1 AND processed", int64(layer))
		})
		if layer < decided {
			continue
		}
		r := <-requests
		require.Equal(t, []wire.Hash32{wire.Pad32(block.ID())}, r.hashes)
		n.await("processing with the fetched block", func() bool { return processed() > r.processed })
	}
	require.Empty(t, requests)
}
