package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// WithoutKey returns those of nodes whose key no running activation has.
func WithoutKey(ctx context.Context, q store.Querier, nodes []wire.NodeID) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, q, statement("without_key"), nodes).All()
}

// UnknownPostService has just connected for an identity whose key no running activation has, so that its
// data earns no rewards.
type UnknownPostService struct {
	Node  wire.NodeID
	Units uint32
}

// UnknownPostServices reads at most 10,000 of them, sorted by identity.
func UnknownPostServices(ctx context.Context, q store.Querier) ([]UnknownPostService, error) {
	return store.Query[UnknownPostService](ctx, q, statement("unknown")).All()
}
