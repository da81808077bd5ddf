package hare

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/eligibility"
	protocol "github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Oracle counts seats; *engine.Oracle implements it.
type Oracle interface {
	protocol.Oracle
	// Loses reports whether the first 32 bytes of a proof are known to win no seat.
	Loses(eligibility.Seat) bool
}

// minDraws is the least number of identities for which a further request pays off.
const minDraws = 16

// Candidates returns the identities that may have a seat in a committee, which the layer, round
// and size of seat describe. In a large network nearly all have none, and their draws show that for
// about a quarter of the cost of making and verifying their proofs. An identity without a draw remains.
func Candidates(
	ctx context.Context, keys Keys, oracle Oracle, beacon wire.Beacon, seat eligibility.Seat, ids []wire.NodeID,
) (candidates []wire.NodeID) {
	if len(ids) < minDraws {
		return ids
	}
	items := make([]contract.VRFItem, len(ids))
	message := eligibility.Message(beacon, seat.Round, seat.Layer)
	for i, id := range ids {
		items[i] = contract.VRFItem{NodeID: id, Message: message, Draw: true}
	}
	for i, r := range keys.Prove(ctx, items) {
		seat.Node = ids[i]
		seat.Proof = r.Proof
		if r.Outcome != contract.Signed || !oracle.Loses(seat) {
			candidates = append(candidates, ids[i])
		}
	}
	return candidates
}
