package history

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// link has what later layers refer to of a layer.
type link struct {
	// block is zero for an empty layer.
	block wire.BlockID
	// opinion is the aggregated hash.
	opinion wire.Hash32
	// base is a ballot of the layer.
	base wire.BallotID
}

// turns is the number of layers in which each heavy identity has one ballot.
const turns = 4

func (h *History) linkOf(layer wire.LayerID) *link {
	return &h.chain[layer-h.params.EffectiveGenesis()]
}

// link computes the chain.
func (h *History) link(ctx context.Context) error {
	h.chain = []link{{opinion: wire.HashATXList(nil)}}
	for layer := h.params.EffectiveGenesis() + 1; layer <= h.Last() && ctx.Err() == nil; layer++ {
		voters := h.pastVoters(layer)
		l := link{block: h.block(layer, voters).ID(), base: h.pastBallot(layer, &voters[0]).ID()}
		l.opinion = h.follow(h.linkOf(layer-1).opinion, layer, l.block)
		h.chain = append(h.chain, l)
	}
	if err := h.Err(); err != nil {
		return err
	}
	return ctx.Err()
}

// follow returns the opinion after a layer.
func (h *History) follow(previous wire.Hash32, layer wire.LayerID, block wire.BlockID) wire.Hash32 {
	hasher := wire.NewOpinionHasher(&previous)
	if !wire.IsZero(block) {
		hasher.Support(block, baseHeight(h.params.Epoch(layer)))
	}
	return hasher.Sum()
}

func (h *History) support(layer wire.LayerID, block wire.BlockID) wire.Vote {
	return wire.Vote{ID: block, LayerID: layer, Height: baseHeight(h.params.Epoch(layer))}
}

// voter is an identity with its ATX for an epoch.
type voter struct {
	identity int
	key      wire.NodeID
	atx      wire.ATXID
}

func (h *History) voters(e *epoch, from, to int) []voter {
	voters := make([]voter, to-from)
	atxs := e.atxs.read(from, to)
	for i, key := range h.keys.read(from, to) {
		voters[i] = voter{from + i, wire.NodeID(key), wire.ATXID(atxs[i])}
	}
	return voters
}

// lightVoters returns the range of the light identities that vote in a layer of the past.
func (h *History) lightVoters(layer wire.LayerID) (from, to int) {
	e := h.epochs[h.params.Epoch(layer)]
	perEpoch := h.params.LayersPerEpoch
	_, live := h.size.live(e.id, perEpoch)
	first := heavy + len(e.voters)
	layers := int(perEpoch) - live
	at := int(layer.Ordinal(perEpoch))
	return first + at*(e.size-first)/layers, first + (at+1)*(e.size-first)/layers
}

// pastVoters returns the identities that vote in a layer of the past, heavy ones first.
func (h *History) pastVoters(layer wire.LayerID) []voter {
	e := h.epochs[h.params.Epoch(layer)]
	turn := int(layer.Ordinal(h.params.LayersPerEpoch)) % turns
	from, to := h.lightVoters(layer)
	return append(h.voters(e, turn*heavy/turns, (turn+1)*heavy/turns), h.voters(e, from, to)...)
}

// epochData returns what the first ballot of an identity declares. The slots of heavy ones depend on the set.
func (h *History) epochData(e *epoch, identity int) *wire.EpochData {
	set := e.sets[0]
	if identity >= heavy {
		set = e.sets[identity%len(e.sets)]
	}
	return &wire.EpochData{ActiveSetHash: set.Hash, Beacon: Beacon(e.id), EligibilityCount: h.slots(e, identity)}
}

// pastBallot returns a ballot that supports all blocks before its layer.
func (h *History) pastBallot(layer wire.LayerID, v *voter) *wire.Ballot {
	e := h.epochs[h.params.Epoch(layer)]
	before := h.linkOf(layer - 1)
	b := &wire.Ballot{SmesherID: v.key, EligibilityProofs: make([]wire.VotingEligibility, 1)}
	b.Layer = layer
	b.AtxID = v.atx
	b.OpinionHash = before.opinion
	b.Votes.Base = before.base
	if !wire.IsZero(before.block) {
		b.Votes.Support = []wire.Vote{h.support(layer-1, before.block)}
	}
	if earlier := layer.Ordinal(h.params.LayersPerEpoch) / turns; v.identity < heavy && earlier > 0 {
		b.RefBallot = h.pastBallot(layer-wire.LayerID(earlier*turns), v).ID()
		b.EligibilityProofs[0].J = earlier % h.slots(e, v.identity)
	} else {
		b.EpochData = h.epochData(e, v.identity)
	}
	fill(noise("ballot", uint32(layer), v.identity), b.Signature[:], b.EligibilityProofs[0].Sig[:])
	return b
}

// block returns the block that rewards the voters of a layer.
func (h *History) block(layer wire.LayerID, voters []voter) *wire.Block {
	e := h.epochs[h.params.Epoch(layer)]
	rewards := make([]wire.AnyReward, len(voters))
	for i, v := range voters {
		rewards[i].AtxID = v.atx
		rewards[i].Weight = wire.RatNum{Num: e.weight(v.identity), Denom: uint64(h.slots(e, v.identity))}
	}
	slices.SortFunc(rewards, func(a, b wire.AnyReward) int { return wire.Compare(a.AtxID, b.AtxID) })
	return &wire.Block{InnerBlock: wire.InnerBlock{LayerIndex: layer, TickHeight: baseHeight(e.id), Rewards: rewards}}
}
