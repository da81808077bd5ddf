package history

import (
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Network signs the proposals of all identities that are not local. It must be used by one goroutine at a time.
type Network struct {
	history *History
	// references has the first ballots of heavy identities.
	references map[voter]wire.BallotID
	// base is a ballot of the last layer with proposals.
	base *wire.Ballot
}

// NewNetwork returns a network that refers to no ballots but the ballots of the past, and its own.
func (h *History) NewNetwork() *Network {
	return &Network{history: h, references: make(map[voter]wire.BallotID)}
}

func (h *History) sign(key signing.Key, r signing.Request) wire.EdSignature {
	signature, err := key.Sign(h.prefix[:], r)
	if err != nil {
		h.fail(fmt.Errorf("sign: %w", err))
	}
	return signature
}

// opinion returns votes for the blocks that live layers have.
func (n *Network) opinion(layer wire.LayerID, blocks map[wire.LayerID]wire.BlockID) wire.Opinion {
	h := n.history
	last := h.linkOf(h.Last())
	o := wire.Opinion{Hash: last.opinion}
	o.Votes = wire.Votes{Base: last.base, Support: []wire.Vote{h.support(h.Last(), last.block)}}
	for l := h.Last() + 1; l < layer; l++ {
		agreesWithBase := n.base != nil && n.base.Layer == l && n.base.OpinionHash == o.Hash
		if agreesWithBase {
			o.Votes = wire.Votes{Base: n.base.ID()}
		}
		o.Hash = h.follow(o.Hash, l, blocks[l])
		if !wire.IsZero(blocks[l]) {
			o.Votes.Support = append(o.Votes.Support, h.support(l, blocks[l]))
		}
	}
	return o
}

// Mesh has what the network knows of the live layers.
type Mesh struct {
	// Blocks has the block of each layer that has one.
	Blocks map[wire.LayerID]wire.BlockID
	// Applied is the last layer in the state.
	Applied wire.LayerID
}

// Proposals returns the proposals of a live layer, with heavy identities last. If set is not nil, all light identities
// name it. A second call for a layer is an equivocation.
func (n *Network) Proposals(layer wire.LayerID, mesh Mesh, set *Set) (proposals []*wire.Proposal, _ error) {
	h := n.history
	e := h.epochs[h.params.Epoch(layer)]
	draft := proposal.Draft{Layer: layer, Opinion: n.opinion(layer, mesh.Blocks)}
	if mesh.Applied == layer-1 {
		draft.MeshHash = draft.Opinion.Hash
	}
	for draws := e.draws[layer]; len(draws) > 0; {
		identity := draws[0].identity
		own := slices.IndexFunc(draws, func(d draw) bool { return d.identity != identity })
		if own < 0 {
			own = len(draws)
		}
		if !h.isLocal(identity) {
			proposals = append(proposals, n.propose(e, draft, draws[:own], set))
		}
		draws = draws[own:]
	}
	if len(proposals) > 0 {
		n.base = &proposals[len(proposals)-1].Ballot
	}
	return proposals, h.Err()
}

// propose completes and signs a draft for the slots of one identity.
func (n *Network) propose(e *epoch, draft proposal.Draft, draws []draw, set *Set) *wire.Proposal {
	h := n.history
	identity := draws[0].identity
	v := h.voters(e, identity, identity+1)[0]
	key := signing.NewKey(seedOf(identity))
	draft.Atx = v.atx
	draft.Smesher = v.key
	draft.Reference = n.references[v]
	drawer := vrf.NewDrawer(key.Seed())
	for _, d := range draws {
		proof := drawer.Prove(d.message(e.id), d.variant)
		draft.Slots = append(draft.Slots, wire.VotingEligibility{J: d.j, Sig: proof})
	}
	if wire.IsZero(draft.Reference) {
		draft.Epoch = h.epochData(e, identity)
	}
	if set != nil && identity >= heavy {
		draft.Epoch.ActiveSetHash = set.Hash
	}
	build := proposal.NewBuild(draft)
	body := build.SignBallot(h.sign(key, signing.RequestOf(signing.Ballot, build.BallotBytes())))
	p := build.Sign(h.sign(key, signing.RequestOf(signing.Proposal, body)))
	if draft.Epoch != nil && identity < heavy {
		n.references[v] = p.Ballot.ID()
	}
	return p
}
