package activation

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SQL of this package's queries.
var (
	atxsByIDSQL       = statement("atxs_by_id")
	maliciousAfterSQL = statement("malicious_after")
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
	keys := store.Column(ids, func(id *wire.ATXID) []byte { return id[:] })
	rows, err := q.Query(ctx, atxsByIDSQL, keys)
	if err != nil {
		return nil, fmt.Errorf("read atxs: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (a ATX, err error) {
		var id, node, coinbase []byte
		var epoch, weight, base, ticks, nonce int64
		err = row.Scan(&a.Seq, &id, &epoch, &node, &coinbase, &weight, &base, &ticks, &nonce, &a.Received)
		if err != nil {
			return a, err
		}
		a.ID, a.Node, a.Coinbase = wire.ATXID(id), wire.NodeID(node), wire.Address(coinbase)
		a.PublishEpoch = wire.EpochID(epoch)
		a.Weight, a.BaseHeight, a.Ticks, a.VRFNonce = uint64(weight), uint64(base), uint64(ticks), uint64(nonce)
		return a, nil
	})
	if err != nil {
		return nil, fmt.Errorf("read atxs: %w", err)
	}
	return out, nil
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
	rows, err := q.Query(ctx, maliciousAfterSQL, seq, limit)
	if err != nil {
		return nil, fmt.Errorf("read malicious identities: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (m Malicious, err error) {
		var node []byte
		if err = row.Scan(&m.Seq, &node, &m.Received); err == nil {
			m.Node = wire.NodeID(node)
		}
		return m, err
	})
	if err != nil {
		return nil, fmt.Errorf("read malicious identities: %w", err)
	}
	return out, nil
}

// Suspects reads the identities that have signed conflicting ATXs of version 2, for which there is no proof.
func Suspects(ctx context.Context, q store.Querier) ([]wire.NodeID, error) {
	return store.Collect(ctx, q, "suspects", func(id *wire.NodeID) []any { return []any{store.Fixed(id[:])} },
		statement("suspects"))
}
