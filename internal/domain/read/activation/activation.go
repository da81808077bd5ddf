package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ATX has the fields of an ATX that other services need.
type ATX struct {
	Seq          int64
	ID           wire.ATXID
	PublishEpoch wire.EpochID
	Node         wire.NodeID `db:"node_id"`
	Coinbase     wire.Address
	Weight       uint64
	BaseHeight   uint64
	Ticks        uint64 `db:"tick_count"`
	VRFNonce     uint64
	// Received is in nanoseconds since 1970.
	Received int64
}

// TargetEpoch returns the epoch in which the ATX has weight.
func (a *ATX) TargetEpoch() wire.EpochID { return a.PublishEpoch + 1 }

// ATXsByID reads ATXs by id, in any order. Unknown ones are omitted.
func ATXsByID(ctx context.Context, q store.Querier, ids []wire.ATXID) ([]ATX, error) {
	return store.Query[ATX](ctx, q, statement("atxs_by_id"), ids).All()
}

// WithATX returns those identities that have signed a stored ATX, in any order.
func WithATX(ctx context.Context, q store.Querier, nodes []wire.NodeID) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, q, statement("with_atx"), nodes).All()
}

// Malicious is an identity with a malfeasance proof.
type Malicious struct {
	Seq  int64
	Node wire.NodeID
	// Received is in nanoseconds since 1970.
	Received int64
}

// MaliciousAfter reads the feed of malicious identities.
func MaliciousAfter(ctx context.Context, q store.Querier, seq int64, limit int) ([]Malicious, error) {
	return store.Query[Malicious](ctx, q, statement("malicious_after"), seq, limit).All()
}

// Suspects reads the identities that have signed conflicting ATXs of version 2, for which there is no proof.
func Suspects(ctx context.Context, q store.Querier) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, q, statement("suspects")).All()
}

// ATXDetails has the fields of an ATX that users see.
type ATXDetails struct {
	ATX
	Sequence uint64
	// Units is the number of effective units.
	Units uint32 `db:"effective_units"`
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

// Pruned reports whether bodies of the ATXs of a publish epoch, or of a later one, were deleted.
func Pruned(ctx context.Context, q store.Querier, publish wire.EpochID) (bool, error) {
	return store.Query[bool](ctx, q, statement("pruned"), publish).One()
}
