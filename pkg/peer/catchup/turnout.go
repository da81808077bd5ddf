package catchup

import "github.com/smeshery/smeshery/pkg/wire"

const (
	// turnoutLayers is the number of recent layers whose ballots count. The weight in a single layer varies too much.
	turnoutLayers = 2
	// networkShare lies between a dishonest tenth of the weight and a network that has lost half of its weight.
	networkShare = 0.25
)

// TurnoutLayers returns the recent layers whose ballots show who is in the network. They have ended, so that honest
// peers have all their ballots. ok is false for a network that is too young to have such a layer.
func TurnoutLayers(current, effectiveGenesis wire.LayerID) (first, last wire.LayerID, ok bool) {
	if current <= effectiveGenesis+1 {
		return 0, 0, false
	}
	return max(current-turnoutLayers, effectiveGenesis+1), current - 1, true
}

// Turnout compares the ballots of the recent layers with the weight that should have voted in them. Only identities
// can sign ballots, and only in their layers. So no number of peers can forge a turnout, and a stale peer has none.
// The identities of the node itself count on neither side, because a node must not be its own witness.
type Turnout struct {
	// Local is the expected weight of the node's own ballots, and Others the expected weight of all other ballots.
	Local, Others float64
	// Ballots are the valid ballots of the other identities.
	Ballots []WeightedBallot
}

// WeightedBallot is a ballot with its weight.
type WeightedBallot struct {
	ID     wire.BallotID
	Weight float64
}

// InNetwork reports whether the ballots have a large part of the weight of the others.
func (t Turnout) InNetwork() bool { return t.Others > 0 && t.seen() >= networkShare*t.Others }

func (t Turnout) seen() (weight float64) {
	for _, b := range t.Ballots {
		weight += b.Weight
	}
	return weight
}

// Shares returns the parts of all weight with which the others have voted, and have not. Both are 0 without weight.
func (t Turnout) Shares() (voting, absent float64) {
	total := t.Local + t.Others
	if total == 0 {
		return 0, 0
	}
	voted := min(t.seen(), t.Others) // the number of slots in a layer varies
	return voted / total, (t.Others - voted) / total
}

// Silent reports whether the others have most of the weight, and do not vote. If they have little weight, it says
// nothing that some layers lack their ballots.
func (t Turnout) Silent() bool { return t.Others > t.Local && !t.InNetwork() }

// HasNoOthers reports whether the node has all the weight. A node that knows of no weight at all may lack the ATXs.
func (t Turnout) HasNoOthers() bool { return t.Local > 0 && t.Others == 0 }

// Of returns the turnout of a peer, which has only the ballots that it has listed.
func (t Turnout) Of(listed []wire.BallotID) Turnout {
	isListed := make(map[wire.BallotID]bool, len(listed))
	for _, id := range listed {
		isListed[id] = true
	}
	ofPeer := Turnout{Local: t.Local, Others: t.Others}
	for _, b := range t.Ballots {
		if isListed[b.ID] {
			ofPeer.Ballots = append(ofPeer.Ballots, b)
		}
	}
	return ofPeer
}
