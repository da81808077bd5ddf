package eligibility

import (
	"errors"
	"math"

	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/wire"
)

// toleranceDivisor makes the tolerance an eighth. Under the strict rules, a claim of seats is valid for a total weight
// that is so much smaller than this node's. Nodes then accept each other's messages, although a tenth of the weight has
// shown its ATXs only to some of them (spec 10 §7).
const toleranceDivisor = 8

// ActiveSet computes the active set of an epoch by the network's rules. The errors are those of BuildActiveSet.
func (p *Params) ActiveSet(h History, epoch wire.EpochID) (*ActiveSet, error) {
	set, err := BuildActiveSet(h, epoch)
	if errors.Is(err, ErrEmptyActiveSet) && p.Strict.InEpoch(epoch) {
		return allKnown(h, epoch)
	}
	if err != nil || !p.Strict.InEpoch(epoch) {
		return set, err
	}
	if _, err := h.Fallback(epoch); !errors.Is(err, ErrNotFound) {
		return set, err
	}
	return p.completed(h, set)
}

// allKnown returns the set of all ATXs of an epoch that has no ballots yet. So a strict network needs no active set
// from a bootstrap server, on which two servers could disagree.
func allKnown(h History, epoch wire.EpochID) (*ActiveSet, error) {
	members := receivedBefore(h, epoch, math.MaxInt64)
	if members.Len() == 0 {
		return nil, ErrEmptyActiveSet
	}
	return weigh(h, epoch, members)
}

// receivedBefore returns the ATXs of an epoch that have arrived before a time, in Unix nanoseconds.
func receivedBefore(h History, epoch wire.EpochID, deadline int64) *atxcache.Set {
	var atxs atxcache.View
	h.ReadATXs(epoch, func(e *atxcache.Epoch) { atxs = e.View() })
	members := new(atxcache.Set)
	for number, entry := range atxs.All {
		if entry.Received < deadline {
			members.Add(number)
		}
	}
	return members
}

// completed adds the ATXs that have arrived before the epoch to a set that has at most half of their weight. Otherwise
// whoever sends the first ballot of an epoch could become its only member (spec 10 §7).
func (p *Params) completed(h History, set *ActiveSet) (*ActiveSet, error) {
	start := p.Clock.Start(set.Epoch.FirstLayer(p.LayersPerEpoch)).UnixNano()
	members := receivedBefore(h, set.Epoch, start)
	timely, err := weigh(h, set.Epoch, members)
	if err != nil || set.Total > timely.Total/2 {
		return set, err
	}
	members.Union(set.Members)
	return weigh(h, set.Epoch, members)
}

// isTolerated reports whether a verified proof wins at least the claimed seats with the tolerated total weight.
func (o *Oracle) isTolerated(s Seat, claimed uint16) (bool, error) {
	set, err := o.at(s.Layer)
	if err != nil {
		return false, err
	}
	member, err := set.Member(o.history, s.Node)
	if err != nil {
		return false, err
	}
	l, err := NewLottery(s.Committee, member.Weight, set.Total-set.Total/toleranceDivisor)
	if err != nil {
		return false, err
	}
	most, err := o.tables.Count(l, Fraction(s.Proof))
	return claimed <= most, err
}
