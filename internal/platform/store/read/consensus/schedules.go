package consensus

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var schedulesSQL = statement("schedules")

// Schedule has the eligibilities of a local identity in an epoch.
type Schedule struct {
	Node wire.NodeID
	// Proofs has a wire.VrfSignature for each slot.
	Proofs []byte
	// Ballots has the layers of its stored ballots.
	Ballots []int64
}

// Schedules reads the schedule of an identity, or with nil those of all, in any order.
func Schedules(ctx context.Context, q store.Querier, epoch wire.EpochID, node []byte) ([]Schedule, error) {
	return store.Collect(ctx, q, "schedules", func(s *Schedule) []any {
		return []any{store.Fixed(s.Node[:]), &s.Proofs, &s.Ballots}
	}, schedulesSQL, int64(epoch), node)
}
