package differential_test

import (
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

func atxCases() []testCase {
	build := func(c *trial, change func(*atx)) wire.ATXID {
		a := c.atx(c.smesher(), live)
		change(a)
		return a.id()
	}
	rows := slices.Concat(atxFields, atxReferences, atxSuccessors, atxRounds)
	return slices.Concat(
		table("atx/gossip", rows, func(c *trial, change func(*atx)) { c.gossipATX(build(c, change)) }),
		table("atx/fetched", rows, func(c *trial, change func(*atx)) {
			carrier := c.atx(c.smesher(), live+1)
			carrier.PositioningATXID = build(c, change)
			c.relayed("dependent", c.sendATX(carrier.id()))
			c.disconnected()
			c.weighed(carrier.PositioningATXID)
		}),
	)
}

var atxFields = []row[*atx]{
	{"ordinary", func(*atx) {}},
	{"trailing byte", func(a *atx) { a.mangle = extended }},
	{"last byte missing", func(a *atx) { a.mangle = truncated }},
	{"wrong signature", func(a *atx) { a.sign().Signature[0]++ }},
	{"epoch 0", func(a *atx) { a.PublishEpoch = 0 }},
	{"pruned epoch", func(a *atx) { a.PublishEpoch = 1 }},
	{"next epoch", func(a *atx) { a.PublishEpoch = live + 1 }},
	{"epoch after the next", func(a *atx) { a.PublishEpoch = live + 2 }},
	{"largest epoch", func(a *atx) { a.PublishEpoch = math.MaxUint32 }},
	{"initial with a sequence", func(a *atx) { a.Sequence = 1 }},
	{"initial without a PoST", func(a *atx) { a.InitialPost = nil }},
	{"initial without a node id", func(a *atx) { a.NodeID = nil }},
	{"initial with another node id", func(a *atx) { a.NodeID[0]++ }},
	{"initial without a nonce", func(a *atx) { a.VRFNonce = nil }},
	{"invalid nonce", func(a *atx) { *a.VRFNonce = a.s.nonceFrom(0, 1, false) }},
	{"nonce above int64", func(a *atx) { *a.VRFNonce = a.s.nonceFrom(1<<63, 1, true) }},
	{"zero coinbase", func(a *atx) { a.Coinbase = wire.Address{} }},
	{"coinbase with reserved bytes", func(a *atx) { a.Coinbase[0] = 0xff }},
	{"no units", func(a *atx) { a.NumUnits = 0 }},
	{"most units", func(a *atx) { a.resize(maxUnits) }},
	{"too many units", func(a *atx) { a.resize(maxUnits + 1) }},
	{"no NIPoST", func(a *atx) { a.link().NIPost = nil }},
	{"no metadata", func(a *atx) { a.link().NIPost.PostMetadata = nil }},
	{"too few labels", func(a *atx) { a.prove().NIPost.PostMetadata.LabelsPerUnit-- }},
	{"twice the labels", func(a *atx) {
		*a.VRFNonce = a.s.nonceFrom(0, 2, true)
		a.prove().NIPost.PostMetadata.LabelsPerUnit *= 2
	}},
}

var atxReferences = []row[*atx]{
	{"positioning zero", func(a *atx) { a.PositioningATXID = wire.ATXID{} }},
	{"positioning missing", func(a *atx) { a.PositioningATXID = a.c.missingATX() }},
	{"positioning forged", func(a *atx) { a.PositioningATXID = a.c.forgedATX(live - 1) }},
	{"positioning pruned", func(a *atx) { a.PositioningATXID = a.c.minor.atx[2] }},
	{"positioning of the same epoch", func(a *atx) { a.PositioningATXID = a.c.foreignATX(live) }},
	{"positioning chain from epoch 0", func(a *atx) {
		for e := range wire.EpochID(live) {
			link := a.c.atx(a.c.smesher(), e)
			link.PositioningATXID = a.PositioningATXID
			a.PositioningATXID = link.id()
		}
	}},
	{"commitment absent", func(a *atx) { a.CommitmentATXID = nil }},
	{"commitment zero", func(a *atx) { a.commit(wire.ATXID{}) }},
	{"commitment missing", func(a *atx) { a.commit(a.c.missingATX()) }},
	{"commitment to fetch", func(a *atx) { a.commit(a.c.foreignATX(live - 1)) }},
	{"commitment pruned", func(a *atx) { a.commit(a.c.minor.atx[2]) }},
	{"commitment of the same epoch", func(a *atx) { a.commit(a.c.foreignATX(live)) }},
}

var atxSuccessors = []row[*atx]{
	{"successor", func(a *atx) { a.after(live - 1) }},
	{"successor after a pause", func(a *atx) { a.after(1) }},
	{"successor in the same epoch", func(a *atx) { a.after(live) }},
	{"successor of a missing ATX", func(a *atx) { a.after(live - 1).PrevATXID = a.c.missingATX() }},
	{"successor of the golden ATX", func(a *atx) { a.after(live - 1).PrevATXID = a.c.golden() }},
	{"successor of a foreign ATX", func(a *atx) { a.after(live - 1).PrevATXID = a.c.foreignATX(live - 1) }},
	{"successor with the largest sequence", func(a *atx) { a.after(live - 1).Sequence = math.MaxUint64 }},
	{"successor with a node id", func(a *atx) { a.after(live - 1).NodeID = &a.s.id }},
	{"successor with an initial PoST", func(a *atx) { a.after(live - 1).InitialPost = emptyPost() }},
	{"successor with a commitment", func(a *atx) { a.after(live - 1).CommitmentATXID = &a.s.commitment }},
	{"successor with an invalid nonce", func(a *atx) { a.after(live - 1).VRFNonce = new(a.s.nonceFrom(0, 1, false)) }},
	{"successor without units", func(a *atx) { a.after(live - 1).NumUnits = 0 }},
	{"successor with the most labels", func(a *atx) {
		a.after(live - 1).prove().NIPost.PostMetadata.LabelsPerUnit = math.MaxUint64
	}},
	{"successor that grows", func(a *atx) { a.after(live - 1).resize(4) }},
	{"successor that shrinks", func(a *atx) { a.resize(4).after(live - 1).NumUnits = 2 }},
	{"successor of one that has grown", func(a *atx) {
		a.c.atx(a.s, live-1).after(live - 2).resize(4).id()
		a.after()
	}},
	{"successor that outgrows its nonce", func(a *atx) {
		for a.s.nonceFrom(a.s.findNonce(), 100, false) != a.s.nonce {
			a.s.nonce++
		}
		a.after(live - 1).NumUnits = 100
	}},
}

var atxRounds = []row[*atx]{
	{"round without a tick", func(a *atx) { a.leaves = tickSize - 1 }},
	{"round of almost three ticks", func(a *atx) { a.leaves = 3*tickSize - 1 }},
	{"round with five members", func(a *atx) { a.others = 4 }},
	{"round missing", func(a *atx) { a.link().NIPost.PostMetadata.Challenge[0]++ }},
	{"round with a wrong leaf", func(a *atx) { a.prove().round.ProvenLeaves[7][0]++ }},
	{"round with a false length", func(a *atx) { a.prove().round.LeafCount *= 2 }},
	{"round with another statement", func(a *atx) { a.prove().round.Statement[0]++ }},
	{"round with a binary name", func(a *atx) { a.prove().round.RoundID = "\x00\xff" }},
	{"round without a name", func(a *atx) { a.prove().round.RoundID = "" }},
	{"round with a signature", func(a *atx) { a.prove().round.Signature[0]++ }},
	{"round without the challenge", func(a *atx) { a.prove().InitialPost.Pow++ }},
	{"membership with high bits in the index", func(a *atx) { a.prove().NIPost.Membership.LeafIndex |= 1 << 63 }},
	{"membership with a further node", func(a *atx) { a.prove().NIPost.Membership.Nodes = []wire.Hash32{{1}} }},
}
