package engine

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxTurnoutLayers limits the work of a request.
const maxTurnoutLayers = 4

// Turnout returns the weight that should have voted in a few layers, and the ballots of all identities that are not
// local. An epoch whose ATXs are not in memory has no weight.
func (e *Engine) Turnout(ctx context.Context, r contract.TurnoutRequest) (contract.TurnoutReply, error) {
	var reply contract.TurnoutReply
	if r.Last < r.First || r.Last-r.First >= maxTurnoutLayers {
		return reply, bus.Errorf(bus.BadRequest, "expected 1 to %d layers, got %d to %d",
			maxTurnoutLayers, r.First, r.Last)
	}
	local, err := e.deps.DB.LocalIdentities(ctx)
	if err != nil {
		return reply, err
	}
	e.mu.RLock()
	defer e.mu.RUnlock()
	for i := range r.Last - r.First + 1 {
		e.addTurnout(&reply, r.First+i, local)
	}
	reply.Ballots = reply.Ballots[:min(len(reply.Ballots), contract.MaxTurnoutBallots)]
	return reply, nil
}

// addTurnout adds one layer to a reply. The caller holds mu.
func (e *Engine) addTurnout(reply *contract.TurnoutReply, layer wire.LayerID, local map[wire.NodeID]bool) {
	epoch := e.params.Epoch(layer)
	atxs := e.index.Epoch(epoch)
	localATXs := make(map[wire.ATXID]bool, len(local))
	var localWeight uint64
	for id := range local {
		if atx := atxs.First(id); atx != nil {
			localATXs[atx.ID] = true
			localWeight += atx.Weight
		}
	}
	layers := float64(e.params.LayersPerEpoch)
	reply.Local += float64(localWeight) / layers
	reply.Others += float64(atxs.Weight()-localWeight) / layers
	for _, voter := range e.tortoise.Voters(layer) {
		if localATXs[voter.ATX] {
			continue
		}
		// An identity that declares too few slots could otherwise put the weight of its whole epoch into one ballot.
		slots := max(voter.Slots, e.honestSlots(epoch, voter.ATXWeight), 1)
		weight := float64(voter.ATXWeight) * float64(voter.Proofs) / float64(slots)
		reply.Ballots = append(reply.Ballots, contract.WeightedBallot{ID: voter.Ballot, Weight: weight})
	}
}
