package tortoise

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Voter is a ballot with what its weight is computed from.
type Voter struct {
	Ballot    wire.BallotID
	ATX       wire.ATXID
	ATXWeight uint64
	// Slots is the number of eligibilities that the identity has declared for the epoch. The ballot uses Proofs.
	Slots, Proofs uint32
}

// Voters returns the ballots of a layer in the order of their arrival, except those of malicious identities.
func (t *Tortoise) Voters(id wire.LayerID) []Voter {
	return t.voters(id, func(*opinion) bool { return true })
}

// AgreeingVoters is Voters for the ballots that vote for the local history.
func (t *Tortoise) AgreeingVoters(id wire.LayerID) []Voter {
	known := make(map[*opinion]bool)
	return t.voters(id, func(o *opinion) bool {
		if _, ok := known[o]; !ok {
			known[o] = t.agreesWith(o, id)
		}
		return known[o]
	})
}

// agreesWith reports whether the votes of a ballot are the local opinion. Honest nodes may differ on the last hdist
// layers before the ballot, so there it must only not contradict the verified ones.
func (t *Tortoise) agreesWith(o *opinion, ballot wire.LayerID) bool {
	firstRecent := max(ballot-min(ballot, wire.LayerID(t.params.Hdist)), t.params.EffectiveGenesis+1)
	if old := t.layers.get(firstRecent - 1); old != nil && old.id > t.params.EffectiveGenesis {
		if hash, _, _ := o.hashBefore(firstRecent, nil); hash != old.opinion {
			return false
		}
	}
	for id := max(firstRecent, t.evicted+1); id <= min(t.verified, ballot-1); id++ {
		if vote := o.vote(id); vote != nil && vote.contradicts(t.layers.get(id)) {
			return false
		}
	}
	return true
}

// contradicts reports whether a vote is for other blocks than the valid ones of a verified layer.
func (v *layerVote) contradicts(l *layer) bool {
	return !v.abstain && slices.ContainsFunc(l.blocks, func(b *block) bool {
		isSupported := slices.ContainsFunc(v.support, func(voted *block) bool { return voted.id == b.id })
		return isSupported != (b.validity == support)
	})
}

func (t *Tortoise) voters(id wire.LayerID, counts func(*opinion) bool) (voters []Voter) {
	l := t.layers.get(id)
	if l == nil {
		return nil
	}
	for at := range l.ballots {
		b := l.ballot(at)
		hasWeight := !b.weightless && !b.malicious
		if hasWeight && counts(b.opinion) {
			voters = append(voters,
				Voter{Ballot: b.id, ATX: b.atx, ATXWeight: b.atxWeight, Slots: b.slots, Proofs: b.proofs})
		}
	}
	return voters
}
