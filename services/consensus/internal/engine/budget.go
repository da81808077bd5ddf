package engine

import (
	"cmp"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// setsPerLayer is how many of the largest sets are fetched and weighed for an ATX in a layer of the clock. An
	// honest identity names one in an epoch.
	setsPerLayer = 2
	// minSetSize is the number of ids that a smaller set counts as.
	minSetSize = wire.MaxActiveSet / 128
	// maxSponsored is the number of missing ballots whose sponsors are cached, and maxSponsors their number for each.
	maxSponsored, maxSponsors = 10_000, 32
)

// ruleDelayed is no rule of the protocol: the ballot is requested again in the next layer.
const ruleDelayed proposal.Rule = "delayed"

// budget limits the work for sets that identities invent (docs/design/scale.md), and for the ballots with which they
// equivocate. It only delays: other nodes accept any number.
type budget struct {
	mu    sync.Mutex
	layer wire.LayerID
	spent map[wire.ATXID][]wire.Hash32
	// sizes has the sizes of the sets that have arrived. Any other counts as the largest.
	sizes map[wire.Hash32]int
	// sponsors has, for a missing ballot, ATXs whose ballots depend on it, also through others. Without them an
	// identity could exhaust its budget in each layer, and this node would never accept the honest ballots that build
	// on its own.
	sponsors recent[[]wire.ATXID]
}

// renewIfNewLayer renews the budget in a new layer. The caller holds mu.
func (b *budget) renewIfNewLayer(now wire.LayerID) {
	if b.spent == nil || now > b.layer {
		b.layer = now
		b.spent = make(map[wire.ATXID][]wire.Hash32)
		b.sizes = make(map[wire.Hash32]int)
		b.sponsors = newRecent[[]wire.ATXID](maxSponsored)
	}
}

// spend reports whether the set of a first ballot fits into the budget of its ATX, or of a sponsor.
func (b *budget) spend(now wire.LayerID, ballot *wire.Ballot) bool {
	return b.pay(now, ballot, ballot.EpochData.ActiveSetHash)
}

// spendOnEquivocation is spend for a further ballot of a malicious identity in one layer, which counts as a small set.
func (b *budget) spendOnEquivocation(now wire.LayerID, ballot *wire.Ballot) bool {
	id := wire.Pad32(ballot.ID())
	if !b.pay(now, ballot, id) {
		return false
	}
	b.recordSize(id, minSetSize)
	return true
}

// pay charges the ballot's ATX for a set, or else one of its sponsors, and reports whether any has paid.
func (b *budget) pay(now wire.LayerID, ballot *wire.Ballot, set wire.Hash32) bool {
	id := wire.Pad32(ballot.ID())
	b.mu.Lock()
	defer b.mu.Unlock()
	b.renewIfNewLayer(now)
	if b.charge(ballot.AtxID, set) {
		return true
	}
	return slices.ContainsFunc(peek(b.sponsors, id), func(sponsor wire.ATXID) bool { return b.charge(sponsor, set) })
}

// charge makes an ATX pay for a set once, and reports whether it has paid. The caller holds mu.
func (b *budget) charge(atx wire.ATXID, set wire.Hash32) bool {
	if slices.Contains(b.spent[atx], set) {
		return true
	}
	if !b.hasRoom(atx) {
		return false
	}
	b.spent[atx] = append(b.spent[atx], set)
	return true
}

// hasRoom reports whether the budget of an ATX suffices for another set of any size.
func (b *budget) hasRoom(atx wire.ATXID) bool {
	left := setsPerLayer * wire.MaxActiveSet
	for _, set := range b.spent[atx] {
		left -= cmp.Or(b.sizes[set], wire.MaxActiveSet)
	}
	return left >= wire.MaxActiveSet
}

// recordSize records the size of a set that was paid for.
func (b *budget) recordSize(set wire.Hash32, size int) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.sizes[set] = max(size, minSetSize)
}

// grantOwnBudget gives a ballot a budget of its own, for its set and for those that it depends on.
func (b *budget) grantOwnBudget(now wire.LayerID, id wire.BallotID) {
	key := wire.Pad32(id)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.renewIfNewLayer(now)
	b.sponsors.Add(key, []wire.ATXID{wire.ATXID(key)})
}

// addSponsors offers the rest of the budgets of a ballot's ATX, and of its sponsors, for the set of a ballot that it
// lacks. The latest sponsors that have some budget left are kept.
func (b *budget) addSponsors(now wire.LayerID, ballot *wire.Ballot, missing wire.BallotID) {
	id := wire.Pad32(ballot.ID())
	missingID := wire.Pad32(missing)
	b.mu.Lock()
	defer b.mu.Unlock()
	b.renewIfNewLayer(now)
	var sponsors []wire.ATXID
	inherited := peek(b.sponsors, id)
	earlier := peek(b.sponsors, missingID)
	for _, atx := range slices.Concat(inherited, []wire.ATXID{ballot.AtxID}, earlier) {
		useful := b.hasRoom(atx) && !slices.Contains(sponsors, atx)
		if useful && len(sponsors) < maxSponsors {
			sponsors = append(sponsors, atx)
		}
	}
	if len(sponsors) > 0 {
		b.sponsors.Add(missingID, sponsors)
	}
}

// sponsorsOf returns the ATXs whose ballots depend on a missing ballot.
func (b *budget) sponsorsOf(now wire.LayerID, missing wire.BallotID) []wire.ATXID {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.renewIfNewLayer(now)
	return peek(b.sponsors, wire.Pad32(missing))
}
