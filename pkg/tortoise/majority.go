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
	if side != neutral || !t.params.FollowsMajority {
		return side
	}
	return int8(margin.Crosses(l.cast.Div(fixed.FromUint64(3))))
}

// tieBreak returns the local vote on an old block without a lead; ok is false if that needs an unknown coin. The coin
// only settles a dispute. There is none if nobody has voted, and there is no coin after a layer without hare.
func (t *Tortoise) tieBreak(b *block, current wire.LayerID) (vote int8, ok bool) {
	coin := neutral
	if previous := t.layers.get(current - 1); previous != nil {
		coin = previous.coin
	}
	switch {
	case !t.params.FollowsMajority:
		return coin, coin != neutral
	case t.layers.get(b.layer).cast.IsZero():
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
