package activation

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	withoutKeySQL = statement("without_key")
	unknownSQL    = statement("unknown")
)

// WithoutKey returns those of nodes whose key no running activation has.
func WithoutKey(ctx context.Context, q store.Querier, nodes []wire.NodeID) ([]wire.NodeID, error) {
	rows, err := q.Query(ctx, withoutKeySQL, store.Column(nodes, func(id *wire.NodeID) []byte { return id[:] }))
	if err != nil {
		return nil, fmt.Errorf("read identities without a key: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (wire.NodeID, error) {
		var id []byte
		err := row.Scan(&id)
		return wire.NodeID(id), err
	})
	if err != nil {
		return nil, fmt.Errorf("read identities without a key: %w", err)
	}
	return out, nil
}

// UnknownPostService has just connected for an identity whose key no running activation has, so that its
// data earns no rewards.
type UnknownPostService struct {
	Node  wire.NodeID
	Units uint32
}

// UnknownPostServices reads at most 10,000 of them, sorted by identity.
func UnknownPostServices(ctx context.Context, q store.Querier) ([]UnknownPostService, error) {
	rows, err := q.Query(ctx, unknownSQL)
	if err != nil {
		return nil, fmt.Errorf("read unknown post-services: %w", err)
	}
	out, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (u UnknownPostService, err error) {
		var id []byte
		var units int64
		err = row.Scan(&id, &units)
		u.Node, u.Units = wire.NodeID(id), uint32(units)
		return u, err
	})
	if err != nil {
		return nil, fmt.Errorf("read unknown post-services: %w", err)
	}
	return out, nil
}
