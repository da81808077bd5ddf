package tortoise

import "github.com/smeshery/smeshery/pkg/wire"

// Voter is a ballot with what its weight is computed from.
type Voter struct {
	Ballot    wire.BallotID
	ATX       wire.ATXID
	ATXWeight uint64
	// Slots is the number of eligibilities that the identity has declared for the epoch. The ballot uses Proofs.
	Slots, Proofs uint32
}

// Voters returns the ballots of a layer in the order of their arrival, except those of malicious identities.
func (t *Tortoise) Voters(id wire.LayerID) (voters []Voter) {
	l := t.layers.get(id)
	if l == nil {
		return nil
	}
	for at := range l.ballots {
		b := l.ballot(at)
		if !b.weightless && !b.malicious {
			voters = append(voters,
				Voter{Ballot: b.id, ATX: b.atx, ATXWeight: b.atxWeight, Slots: b.slots, Proofs: b.proofs})
		}
	}
	return voters
}
