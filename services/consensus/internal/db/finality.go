package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Finality is the row of finality.
type Finality struct {
	Final       wire.LayerID
	SilentSince wire.LayerID
	SilentShare float64
	// Voters is an encoded finality.Watch, or nil.
	Voters []byte
}

// Finality reads the row; the zero value if there is none.
func (q queries) Finality(ctx context.Context) (Finality, error) {
	return store.Query[Finality](ctx, q, statement("finality")).OrZero()
}

// SetFinality replaces the row. Without voters, the stored ones stay.
func (q queries) SetFinality(ctx context.Context, f Finality) error {
	return store.Exec(ctx, q, statement("set_finality"), f.Final, f.SilentSince, f.SilentShare, f.Voters)
}
