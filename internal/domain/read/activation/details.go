package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ATXDetails has the fields of an ATX that users see.
type ATXDetails struct {
	ATX
	Sequence uint64
	// Units is the number of effective units.
	Units uint32
	// Previous are its previous ATXs, in its order; none if it is the first ATX of all its
	// identities.
	Previous []wire.ATXID
}

// DetailsByID reads ATXs by id, in any order. Unknown ones are omitted.
func DetailsByID(ctx context.Context, q store.Querier, ids []wire.ATXID) ([]ATXDetails, error) {
	return store.Query[ATXDetails](ctx, q, statement("details_by_id"), ids).All()
}

// HonestIDs reads the ATXs that identities published in an epoch, except malicious ones. They are
// ascending and start after an id, or at the first one if after is nil.
func HonestIDs(
	ctx context.Context, q store.Querier, publish wire.EpochID, after []byte, limit int,
) ([]wire.ATXID, error) {
	return store.Query[wire.ATXID](ctx, q, statement("honest_ids"), publish, append([]byte{}, after...), limit).All()
}
