package tortoise

import (
	"github.com/smeshery/smeshery/pkg/fixed"
	"github.com/smeshery/smeshery/pkg/wire"
)

// row is how a layer stores a ballot: 72 bytes without a pointer, because a window has millions.
type row struct {
	id  wire.BallotID
	atx wire.ATXID
	// kind is an index in the layer's kinds.
	kind uint32
	// atxWeight and height come from the ATX.
	atxWeight, height uint64
}

// kind has the values in which most ballots of a layer agree.
type kind struct {
	opinion *opinion
	// beacon and slots are declared by the first ballot of an identity in an epoch, for all that refer to it.
	beacon        wire.Beacon
	slots, proofs uint32
	// weightless: the identity was known to be malicious when the ballot was decoded. It may
	// become malicious later, by that ballot. The ballots of a contradicted ATX are weightless, too.
	weightless, malicious bool
	// delayed: the ballot has a bad beacon, or its claim is concentrated.
	delayed bool
	// inherited: the ballot has no epoch data.
	inherited bool
}

// ballot is a counted or countable ballot. For a stored one it is a copy.
type ballot struct {
	id                wire.BallotID
	layer             wire.LayerID
	atx               wire.ATXID
	atxWeight, height uint64
	kind
}

// checkedWeight divides before it multiplies, as in the whole network (spec 06 §9.5).
func (b *ballot) checkedWeight() (weight fixed.Num, fits bool) {
	if b.weightless {
		return weight, true
	}
	weight = fixed.FromUint64(b.atxWeight)
	if b.slots > 1 {
		divisor := gcd(b.atxWeight, uint64(b.slots))
		weight = fixed.FromUint64(b.atxWeight / divisor).Div(fixed.FromUint64(uint64(b.slots) / divisor))
	}
	if b.proofs == 1 {
		return weight, true
	}
	return weight.MulChecked(fixed.FromUint64(uint64(b.proofs)))
}

func (b *ballot) weight() fixed.Num {
	weight, _ := b.checkedWeight()
	return weight
}

func gcd(a, b uint64) uint64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// ballot returns the ballot at an index.
func (l *layer) ballot(at int) ballot {
	r := &l.ballots[at]
	return ballot{id: r.id, layer: l.id, atx: r.atx, atxWeight: r.atxWeight, height: r.height, kind: l.kinds[r.kind]}
}

// add stores a ballot and returns its place.
func (l *layer) add(b *ballot) place {
	l.ballots = append(l.ballots, row{
		id: b.id, atx: b.atx, kind: l.intern(b.kind), atxWeight: b.atxWeight, height: b.height,
	})
	l.weights = nil
	return l.place(len(l.ballots) - 1)
}

func (l *layer) place(at int) place { return place{l.id, uint32(at)} }

// places returns the positions of all ballots of the layer.
func (l *layer) places() []place {
	all := make([]place, len(l.ballots))
	for i := range all {
		all[i] = l.place(i)
	}
	return all
}

// intern returns the index of a kind, which it adds if it is new.
func (l *layer) intern(k kind) uint32 {
	if n := len(l.ballots); n > 0 && l.kinds[l.ballots[n-1].kind] == k {
		return l.ballots[n-1].kind
	}
	at, known := l.kindAt[k]
	if !known {
		if l.kindAt == nil {
			l.kindAt = make(map[kind]uint32)
		}
		at = uint32(len(l.kinds))
		l.kinds = append(l.kinds, k)
		l.kindAt[k] = at
	}
	return at
}

// shrink releases the room for further ballots.
func (l *layer) shrink() {
	if n := len(l.ballots); cap(l.ballots) > n+n/16 {
		l.ballots = append(make([]row, 0, n), l.ballots...)
	}
}
