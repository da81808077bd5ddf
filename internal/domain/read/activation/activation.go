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
	Node         wire.NodeID
	Coinbase     wire.Address
	Weight       uint64
	BaseHeight   uint64
	Ticks        uint64
	VRFNonce     uint64
	// Received is in nanoseconds since 1970.
	Received int64
}

// TargetEpoch returns the epoch in which the ATX has weight.
func (a *ATX) TargetEpoch() wire.EpochID { return a.PublishEpoch + 1 }

// Height returns the tick height of the ATX.
func (a *ATX) Height() uint64 { return a.BaseHeight + a.Ticks }

// ATXsByID reads ATXs by id, in any order. Unknown ones are omitted.
func ATXsByID(ctx context.Context, q store.Querier, ids []wire.ATXID) ([]ATX, error) {
	return store.Query[ATX](ctx, q, statement("atxs_by_id"), ids).All()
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
