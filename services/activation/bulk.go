package activation

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// ATX is a validated activation with its derived columns, and its place in the feed.
type ATX = db.ATX

// CopyATXsTx stores ATXs in bulk, without validating them. It needs no index of their tables. The search path of tx
// must be the service's schema. The caller assigns the places after the last one, and no activation may run.
func CopyATXsTx(ctx context.Context, tx pgx.Tx, atxs []ATX) error {
	return db.CopyATXsTx(ctx, tx, atxs)
}
