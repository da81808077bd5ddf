package tortoise

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/wire"
)

// lead returns the side that a margin of a layer clearly favours, or neutral. The local threshold grows with the weight
// of the current epoch, which may be a hundred times the weight that could vote so far. So two thirds of the votes
// that were cast are enough, too.
func (t *Tortoise) lead(l *layer, margin fixed.Num) int8 {
	side := int8(margin.Crosses(t.localThreshold))
	if side != neutral || !t.params.FollowsMajority || !t.hasVotes(l) {
		return side
	}
	return int8(margin.Crosses(third(l.cast)))
}

func third(weight fixed.Num) fixed.Num { return weight.Div(fixed.FromUint64(3)) }

// hasVotes reports whether more weight has voted on a layer than the local threshold of its own epoch. Otherwise the
// smallest identity would be the majority while all others are down.
func (t *Tortoise) hasVotes(l *layer) bool {
	var epochWeight fixed.Num
	if e := t.epochs[t.epochOf(l.id)]; e != nil {
		epochWeight = e.weight
	}
	return localThreshold(epochWeight, t.params.LayersPerEpoch).Less(l.cast)
}

// keepsVerdict reports whether a layer was verified once, and less than a third of the expected weight has voted on it.
// In an outage, a dishonest tenth of the weight can be the majority of so few votes. It cannot be of more.
func (t *Tortoise) keepsVerdict(l *layer) bool {
	return t.params.FollowsMajority && l.id <= t.everVerified && l.cast.Less(third(t.windowed(l.id)))
}

// firstValid returns the block that was verified in the layer, or zero.
func (l *layer) firstValid() wire.BlockID {
	for _, b := range l.blocks {
		if b.validity == support {
			return b.id
		}
	}
	return wire.BlockID{}
}

// tieBreak returns the local vote on an old block without a lead; ok is false if that needs an unknown coin. The coin
// only settles a dispute. There is none without votes, and there is no coin after a layer without hare.
func (t *Tortoise) tieBreak(b *block, current wire.LayerID) (vote int8, ok bool) {
	coin := neutral
	if previous := t.layers.get(current - 1); previous != nil {
		coin = previous.coin
	}
	switch {
	case !t.params.FollowsMajority:
		return coin, coin != neutral
	case !t.hasVotes(t.layers.get(b.layer)):
		return b.hare, true
	case coin == neutral:
		return int8(b.margin.Sign()), true
	}
	return coin, true
}

// leading returns the block that has the lead in an unverified layer, which is zero if the empty layer has it. It
// returns nil while the votes are disputed or are not counted in full.
func (t *Tortoise) leading(l *layer) *wire.BlockID {
	awaitsVotes := l.terminated && l.id > t.verified
	if !t.params.FollowsMajority || t.mode != Full || !awaitsVotes {
		return nil
	}
	if t.keepsVerdict(l) {
		return new(l.firstValid())
	}
	// In a recent layer, the first ballot to arrive would be the majority. So only hare can choose a block there.
	if within(t.params.Hdist, l.id, t.last) {
		if slices.ContainsFunc(l.blocks, func(b *block) bool { return b.hare == support }) {
			return nil
		}
	} else if at := slices.IndexFunc(l.blocks, func(b *block) bool { return t.lead(l, b.margin) == support }); at >= 0 {
		return new(l.blocks[at].id)
	}
	if t.lead(l, l.emptyMargin) == support {
		return new(wire.BlockID)
	}
	return nil
}
