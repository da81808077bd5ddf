package activation

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Evidence is a stored malfeasance proof. Its kind may be unknown to this release.
type Evidence struct {
	Malicious
	Proof []byte
}

// ProofsOf reads the malfeasance proofs of identities, ascending by identity. Honest ones are
// omitted.
func ProofsOf(ctx context.Context, q store.Querier, nodes []wire.NodeID) ([]Evidence, error) {
	return store.Query[Evidence](ctx, q, statement("proofs_of"), nodes).All()
}

// ProofsAfter reads the feed of malicious identities with their proofs.
func ProofsAfter(ctx context.Context, q store.Querier, seq int64, limit int) ([]Evidence, error) {
	return store.Query[Evidence](ctx, q, statement("proofs_after"), seq, limit).All()
}
