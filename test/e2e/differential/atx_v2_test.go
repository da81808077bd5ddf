package differential_test

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// atxV2 is an ATX of version 2 in the making.
type atxV2 struct {
	wire.ActivationTxV2
	steps
	c     *trial
	s     *smesher
	store *store
}

func (c *trial) atxV2(s *smesher, publish wire.EpochID) *atxV2 {
	a := &atxV2{c: c, s: s, store: c.store}
	a.PublishEpoch, a.PositioningATX, a.VRFNonce = publish, c.golden(), s.findNonce()
	a.SmesherID, a.Coinbase = s.id, s.coinbase()
	a.NiPosts = []wire.NiPostsV2{{Posts: []wire.SubPostV2{{Post: *emptyPost(), NumUnits: s.units}}}}
	if len(s.chain) > 0 {
		a.PreviousATXs = []wire.ATXID{s.last()}
		return a
	}
	a.Initial = &wire.InitialAtxPartsV2{CommitmentATX: s.commitment, Post: *s.initialPost()}
	return a
}

func (a *atxV2) after(epochs ...wire.EpochID) *atxV2 {
	for _, e := range epochs {
		a.c.activate(a.s, e+1)
	}
	*a = *a.c.atxV2(a.s, a.PublishEpoch)
	return a
}

// marry adds the certificates of the signer and of a new identity, which it returns.
func (a *atxV2) marry() *smesher {
	partner := a.c.smesher()
	a.Marriages = []wire.MarriageCertificate{
		{Signature: a.s.sign(signing.Marriage, a.s.id[:])},
		{ReferenceAtx: a.c.activate(partner, firstV2+1), Signature: partner.sign(signing.Marriage, a.s.id[:])},
	}
	return partner
}

// merge makes it the ATX of two identities that have married in an epoch.
func (a *atxV2) merge(married wire.EpochID) *atxV2 {
	wedding := a.c.atxV2(a.s, married)
	partner := wedding.marry()
	id := wedding.id()
	a.after()
	a.MarriageATX, a.PreviousATXs, a.VRFNonce = &id, []wire.ATXID{id, partner.last()}, a.s.nonceFrom(0, 2, true)
	a.NiPosts[0].Posts = append(a.NiPosts[0].Posts,
		wire.SubPostV2{MarriageIndex: 1, PrevATXIndex: 1, Post: *emptyPost(), NumUnits: 1})
	return a
}

// split gives each identity of a merged ATX its own round.
func (a *atxV2) split() *atxV2 {
	posts := a.NiPosts[0].Posts
	a.NiPosts = []wire.NiPostsV2{{Posts: posts[:1]}, {Posts: posts[1:]}}
	return a
}

func (a *atxV2) subPost(i int) *wire.SubPostV2 { return &a.NiPosts[0].Posts[i] }

// prove runs a round for each NIPoST. Each is one tick longer than the one before.
func (a *atxV2) prove() *atxV2 {
	if !a.due(1) {
		return a
	}
	for i := range a.NiPosts {
		n := &a.NiPosts[i]
		r := newRound(leavesFor(a.s.ticks+uint64(i)), many(len(n.Posts), func(j int) poet.Node {
			n.Posts[j].MembershipLeafIndex = uint64(j)
			return a.challenge(n.Posts[j].PrevATXIndex)
		})...)
		n.Membership.Nodes = must(r.tree.Prove(many(len(n.Posts), func(j int) uint64 { return uint64(j) })...))
		n.Challenge = r.Ref()
		a.store.put(wire.Hash32(n.Challenge), codec.MustEncode(r.PoetProofMessage))
	}
	return a
}

func (a *atxV2) member() poet.Node { return a.challenge(0) }

func (a *atxV2) join(r round, index uint64) {
	a.due(1)
	n := &a.NiPosts[0]
	n.Posts[0].MembershipLeafIndex, n.Membership.Nodes, n.Challenge = index, must(r.tree.Prove(index)), r.Ref()
	a.store.put(wire.Hash32(n.Challenge), codec.MustEncode(r.PoetProofMessage))
}

func (a *atxV2) challenge(previous uint32) poet.Node {
	challenge := wire.NIPostChallengeV2{PublishEpoch: a.PublishEpoch, PositioningATXID: a.PositioningATX}
	if a.Initial != nil {
		challenge.InitialPost = &a.Initial.Post
	} else if int(previous) < len(a.PreviousATXs) {
		challenge.PrevATXID = a.PreviousATXs[previous]
	}
	return poet.Node(challenge.Hash())
}

func (a *atxV2) sign() *atxV2 {
	if a.prove().due(2) {
		a.Signature = a.s.sign(signing.ATX, a.SignedBytes())
	}
	return a
}

// id completes and serves the ATX.
func (a *atxV2) id() wire.ATXID {
	if a.sign().due(3) {
		a.store.put(wire.Hash32(a.ID()), a.encode(&a.ActivationTxV2))
		a.s.chain, a.s.atx[a.PublishEpoch+1] = append(a.s.chain, a.ID()), a.ID()
	}
	return a.ID()
}
