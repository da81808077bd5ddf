package differential_test

import (
	"encoding/binary"

	"github.com/smeshery/smeshery/internal/testutil/poettest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// steps lets a case change an object between the steps that complete it. Each step first does those before it, and is
// done only once. So a.NumUnits++ makes a validly signed ATX, and a.sign().NumUnits++ a forged one.
type steps struct {
	done int
	// mangle changes the encoded object, unless it is nil.
	mangle func([]byte) []byte
}

// due reports whether a step is still to do, and counts it as done.
func (s *steps) due(step int) bool {
	before := s.done
	s.done = max(before, step)
	return before < step
}

func (s *steps) encode(v codec.Serializer) []byte {
	if s.mangle != nil {
		return s.mangle(codec.MustEncode(v))
	}
	return codec.MustEncode(v)
}

func extended(raw []byte) []byte { return append(raw, 0) }

func truncated(raw []byte) []byte { return raw[:len(raw)-1] }

// round is a PoET round. Neither program checks who has run it, so the ATX of a case has its own.
type round struct {
	*wire.PoetProofMessage
	tree *poet.MembershipTree
}

func newRound(leaves uint64, members ...poet.Node) round {
	tree := poet.NewMembershipTree(members)
	root, _ := tree.Root()
	return round{poettest.NewMessage(must(poettest.Prove(root, leaves)), root[:], "1", members), tree}
}

// leavesFor returns the length of a round with some ticks. A proof opens 150 leaves, also for no tick.
func leavesFor(ticks uint64) uint64 { return max(ticks*tickSize, tickSize-1) }

func emptyPost() *wire.PostV1 { return &wire.PostV1{Indices: make([]byte, 4)} }

// initialPost differs for each identity. Otherwise they would have the same challenges, and share their rounds.
func (s *smesher) initialPost() *wire.PostV1 {
	return &wire.PostV1{Indices: make([]byte, 4), Pow: binary.LittleEndian.Uint64(s.id[:])}
}

// atx is an ATX of version 1 in the making.
type atx struct {
	wire.ActivationTxV1
	steps
	c      *trial
	s      *smesher
	store  *store
	leaves uint64
	// others is the number of further members of its round.
	others int
	round  round
}

func (c *trial) atx(s *smesher, publish wire.EpochID) *atx {
	a := &atx{c: c, s: s, store: c.store, leaves: leavesFor(s.ticks)}
	a.PublishEpoch, a.Sequence, a.PrevATXID, a.PositioningATXID = publish, uint64(len(s.chain)), s.last(), c.golden()
	a.SmesherID, a.Coinbase, a.NumUnits = s.id, s.coinbase(), s.units
	if len(s.chain) == 0 {
		a.CommitmentATXID, a.NodeID, a.InitialPost = new(s.commitment), new(s.id), s.initialPost()
		a.VRFNonce = new(s.findNonce())
	}
	return a
}

// after makes it the successor of ATXs that are published in some epochs, and must be fetched.
func (a *atx) after(epochs ...wire.EpochID) *atx {
	for _, e := range epochs {
		a.c.activate(a.s, e+1)
	}
	*a = *a.c.atx(a.s, a.PublishEpoch)
	return a
}

func (a *atx) resize(units uint32) *atx {
	a.s.units, a.NumUnits = units, units
	a.VRFNonce = new(a.s.findNonce())
	return a
}

func (a *atx) commit(to wire.ATXID) {
	a.s.commitment, a.CommitmentATXID = to, &to
	a.VRFNonce = new(a.s.findNonce())
}

func (a *atx) prove() *atx {
	if a.done == 0 {
		members := many(a.others, func(int) poet.Node { return poet.Node(a.c.random()) })
		a.join(newRound(a.leaves, append(members, a.member())...), uint64(a.others))
	}
	return a
}

func (a *atx) member() poet.Node { return poet.Node(a.NIPostChallengeV1.Hash()) }

func (a *atx) join(r round, index uint64) {
	a.due(1)
	a.round, a.NIPost = r, &wire.NIPostV1{
		Membership: wire.MerkleProofV1{Nodes: must(r.tree.Prove(index)), LeafIndex: index}, Post: emptyPost(),
		PostMetadata: &wire.PostMetadataV1{LabelsPerUnit: a.c.params.Post.LabelsPerUnit},
	}
}

// link serves the round, and refers to it.
func (a *atx) link() *atx {
	if a.prove().due(2) {
		ref := wire.Hash32(a.round.Ref())
		a.store.put(ref, codec.MustEncode(a.round.PoetProofMessage))
		a.NIPost.PostMetadata.Challenge = ref[:]
	}
	return a
}

func (a *atx) sign() *atx {
	if a.link().due(3) {
		a.Signature = a.s.sign(signing.ATX, a.SignedBytes())
	}
	return a
}

// id completes and serves the ATX.
func (a *atx) id() wire.ATXID {
	if a.sign().due(4) {
		a.store.put(wire.Hash32(a.ID()), a.encode(&a.ActivationTxV1))
		a.s.chain, a.s.atx[a.PublishEpoch+1] = append(a.s.chain, a.ID()), a.ID()
	}
	return a.ID()
}

// foreignATX returns an ordinary ATX of another identity, which the nodes must fetch.
func (c *trial) foreignATX(publish wire.EpochID) wire.ATXID {
	return c.activate(c.smesher(), publish+1)
}

func (c *trial) missingATX() wire.ATXID { return wire.ATXID(c.random()) }

func (c *trial) forgedATX(publish wire.EpochID) wire.ATXID {
	a := c.atx(c.smesher(), publish)
	a.sign().Signature[0]++
	return a.id()
}

func (c *trial) sendATX(id wire.ATXID) wire.Hash32 {
	return c.send(peer.TopicATX, c.store.get(wire.Hash32(id)))
}

func (c *trial) gossipATX(id wire.ATXID) {
	c.gossip(peer.TopicATX, c.store.get(wire.Hash32(id)))
	c.weighed(id)
}
