package activation

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Reasons of a retirement that a key transfer ends.
const (
	RetiredExported = "exported"
	RetiredRestored = "it may have moved before the quarantine; confirm the key transfer that its Identity asks for"
)

// AwaitsKeyTransfer reports whether a reason of a retirement is one of those.
func AwaitsKeyTransfer(reason string) bool {
	return reason == RetiredExported || reason == RetiredRestored
}

var retiredSQL = statement("retired")

// Retired reads the identities that were exported to another node, ascending.
func Retired(ctx context.Context, q store.Querier) ([]wire.NodeID, error) {
	rows, err := q.Query(ctx, retiredSQL)
	if err != nil {
		return nil, fmt.Errorf("read retired identities: %w", err)
	}
	ids, err := pgx.CollectRows(rows, pgx.RowTo[[]byte])
	if err != nil {
		return nil, fmt.Errorf("read retired identities: %w", err)
	}
	return store.Column(ids, func(b *[]byte) wire.NodeID { return wire.NodeID(*b) }), nil
}
