package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Schedule has the eligibilities of a local identity in an epoch.
type Schedule struct {
	Node wire.NodeID
	// Proofs has a wire.VrfSignature for each slot.
	Proofs []byte
	// Ballots and Rewards have the layers of its stored ballots and of its rewards.
	Ballots, Rewards []int64
	// Malicious is when a proof against it was received, in nanoseconds since 1970; nil without one.
	Malicious *int64
}

// Schedules reads the schedule of an identity, or all schedules if node is nil, in any order. from and to are
// the epoch's first and last layer.
func Schedules(
	ctx context.Context, q store.Querier, epoch wire.EpochID, from, to wire.LayerID, node []byte,
) ([]Schedule, error) {
	return store.Query[Schedule](ctx, q, statement("schedules"), epoch, node, from, to).All()
}

// Attempt is how proposing ended in a layer; empty if consensus did not run at its start.
type Attempt string

// Outcomes of attempts. With the first two, all proposals that activation signed were published.
const (
	AttemptInTime    Attempt = "in_time"
	AttemptLate      Attempt = "late"
	AttemptNotSynced Attempt = "not_synced"
	AttemptNoBeacon  Attempt = "no_beacon"
	AttemptFailed    Attempt = "failed"
)

// LayerOutcome is what became of a layer.
type LayerOutcome struct {
	Attempt Attempt
	// Output is hare's block, and Applied is the block that the state has applied. Each is nil until there is a
	// decision, and zero for an empty layer.
	Output, Applied []byte
}

// LayerOutcomes returns one for each of the layers from to to, both included.
func LayerOutcomes(ctx context.Context, q store.Querier, from, to wire.LayerID) ([]LayerOutcome, error) {
	return store.Query[LayerOutcome](ctx, q, statement("layer_outcomes"), from, to).All()
}
