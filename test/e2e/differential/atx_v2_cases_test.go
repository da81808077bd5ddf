package differential_test

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

func atxV2Cases() []testCase {
	build := func(c *trial, change func(*atxV2)) wire.ATXID {
		a := c.atxV2(c.smesher(), live)
		change(a)
		return a.id()
	}
	rows := slices.Concat(soloATXs, marriages)
	return slices.Concat(
		table("atx2/gossip", rows, func(c *trial, change func(*atxV2)) { c.gossipATX(build(c, change)) }),
		table("atx2/fetched", rows, func(c *trial, change func(*atxV2)) {
			carrier := c.atxV2(c.smesher(), live+1)
			carrier.PositioningATX = build(c, change)
			c.relayed("dependent", c.sendATX(carrier.id()))
			c.disconnected()
			c.weighed(carrier.PositioningATX)
		}),
		scripts("atx2/gossip", []testCase{
			{"version 1 too late", func(c *trial) { c.gossipATX(c.atx(c.smesher(), firstV2).id()) }},
		}),
	)
}

var soloATXs = []row[*atxV2]{
	{"ordinary", func(*atxV2) {}},
	{"trailing byte", func(a *atxV2) { a.mangle = extended }},
	{"wrong signature", func(a *atxV2) { a.sign().Signature[0]++ }},
	{"epoch of version 1", func(a *atxV2) { a.PublishEpoch = firstV2 - 1 }},
	{"next epoch", func(a *atxV2) { a.PublishEpoch = live + 1 }},
	{"epoch after the next", func(a *atxV2) { a.PublishEpoch = live + 2 }},
	{"positioning zero", func(a *atxV2) { a.PositioningATX = wire.ATXID{} }},
	{"positioning missing", func(a *atxV2) { a.PositioningATX = a.c.missingATX() }},
	{"positioning pruned", func(a *atxV2) { a.PositioningATX = a.c.minor.atx[2] }},
	{"positioning of the same epoch", func(a *atxV2) { a.PositioningATX = a.c.foreignATX(live) }},
	{"commitment zero", func(a *atxV2) { a.s.commitment = wire.ATXID{}; a.after() }},
	{"commitment to fetch", func(a *atxV2) { a.s.commitment = a.c.foreignATX(live - 1); a.after() }},
	{"invalid nonce", func(a *atxV2) { a.VRFNonce = a.s.nonceFrom(0, 1, false) }},
	{"nonce above int64", func(a *atxV2) { a.VRFNonce = a.s.nonceFrom(1<<63, 1, true) }},
	{"no units", func(a *atxV2) { a.subPost(0).NumUnits = 0 }},
	{"no NIPoST", func(a *atxV2) { a.NiPosts = nil }},
	{"two NIPoSTs", func(a *atxV2) { a.NiPosts = slices.Repeat(a.NiPosts, 2) }},
	{"no PoST", func(a *atxV2) { a.prove().NiPosts[0].Posts = nil }},
	{"index of a previous ATX", func(a *atxV2) { a.subPost(0).PrevATXIndex = 1 }},
	{"index of a marriage", func(a *atxV2) { a.subPost(0).MarriageIndex = 1 }},
	{"round without a tick", func(a *atxV2) { a.s.ticks = 0 }},
	{"round missing", func(a *atxV2) { a.prove().NiPosts[0].Challenge[0]++ }},
	{"round without the challenge", func(a *atxV2) { a.prove().Initial.Post.Pow++ }},
	{"membership with high bits in the index", func(a *atxV2) { a.prove().subPost(0).MembershipLeafIndex = 1 << 63 }},
	{"initial with a previous ATX", func(a *atxV2) { a.PreviousATXs = []wire.ATXID{a.c.foreignATX(live - 1)} }},
	{"successor", func(a *atxV2) { a.after(live - 1) }},
	{"successor of version 1", func(a *atxV2) { a.after(firstV2 - 1) }},
	{"successor in the same epoch", func(a *atxV2) { a.after(live) }},
	{"successor of nothing", func(a *atxV2) { a.Initial = nil }},
	{"successor of the golden ATX", func(a *atxV2) { a.after(live - 1).PreviousATXs[0] = a.c.golden() }},
	{"successor of a foreign ATX", func(a *atxV2) { a.after(live - 1).PreviousATXs[0] = a.c.foreignATX(live - 1) }},
	{"successor that grows", func(a *atxV2) { a.after(live - 1).s.units = 4; a.after() }},
}

var marriages = []row[*atxV2]{
	{"marriage", func(a *atxV2) { a.marry() }},
	{"marriage of the signer alone", func(a *atxV2) { a.marry(); a.Marriages = a.Marriages[:1] }},
	{"marriage without the signer", func(a *atxV2) { a.marry(); a.Marriages = a.Marriages[1:] }},
	{"marriage with a wrong signature", func(a *atxV2) { a.marry(); a.Marriages[1].Signature[0]++ }},
	{"marriage with a missing reference", func(a *atxV2) { a.marry(); a.Marriages[1].ReferenceAtx[0]++ }},
	{"marriage with a later reference", func(a *atxV2) {
		later := a.c.activate(a.marry(), live+2)
		a.Marriages[1].ReferenceAtx = later
	}},
	{"marriage that repeats a partner", func(a *atxV2) { a.marry(); a.Marriages = slices.Repeat(a.Marriages, 2) }},
	{"second marriage", func(a *atxV2) { a.merge(live - 2).after().marry() }},
	{"merged", func(a *atxV2) { a.merge(live - 2) }},
	{"merged too early", func(a *atxV2) { a.merge(live - 1) }},
	{"merged with a new marriage", func(a *atxV2) { a.merge(live - 2).marry() }},
	{"merged by a foreign marriage", func(a *atxV2) { a.merge(live - 2).MarriageATX = new(a.c.foreignATX(live - 2)) }},
	{"merged with one index twice", func(a *atxV2) { a.merge(live - 2).subPost(1).MarriageIndex = 0 }},
	{"merged with a stranger", func(a *atxV2) { a.merge(live - 2).subPost(1).MarriageIndex = 2 }},
	{"merged with a wrong previous ATX", func(a *atxV2) { a.merge(live - 2).subPost(1).PrevATXIndex = 0 }},
	{"merged without the signer", func(a *atxV2) { a.merge(live - 2); a.NiPosts[0].Posts = a.NiPosts[0].Posts[1:] }},
	{"merged from unequal rounds", func(a *atxV2) { a.merge(live - 2).split() }},
}
