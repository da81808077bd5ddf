package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
)

const (
	// chunkSize is the number of ATXs in a chunk, which then has about 500 kB.
	chunkSize = 4096
	// packedEpochs is the number of the newest publish epochs that have chunks. A start reads the two before the
	// current one, and an ATX may be published one epoch early.
	packedEpochs = 4
)

// ChunkStore is a pool, a connection or a transaction.
type ChunkStore interface {
	store.Querier
	store.Execer
}

// PackChunks packs all ATXs of the newest epochs that fill a chunk, and deletes the chunks of older epochs
// (docs/design/scale.md). It takes no lock, so it may run beside the intake, and on several replicas at once.
func PackChunks(ctx context.Context, q ChunkStore) error { return packChunks(ctx, q, chunkSize) }

func packChunks(ctx context.Context, q ChunkStore, size int) error {
	err := store.Exec(ctx, q, statement("delete_old_chunks"), pgx.StrictNamedArgs{"packed_epochs": packedEpochs})
	if err != nil {
		return fmt.Errorf("delete old chunks of ATXs: %w", err)
	}
	newest := pgx.StrictNamedArgs{"packed_epochs": packedEpochs, "chunk_size": size}
	epochs, err := store.Query[int32](ctx, q, statement("epochs_to_pack"), newest).All()
	if err != nil {
		return fmt.Errorf("find epochs to pack: %w", err)
	}
	for _, epoch := range epochs {
		if err := packEpoch(ctx, q, epoch, size); err != nil {
			return fmt.Errorf("pack ATXs of epoch %d: %w", epoch, err)
		}
	}
	return nil
}

func packEpoch(ctx context.Context, q ChunkStore, epoch int32, size int) error {
	for {
		tag, err := q.Exec(ctx, statement("pack_chunk"), pgx.StrictNamedArgs{"epoch": epoch, "chunk_size": size})
		if err != nil || tag.RowsAffected() == 0 {
			return err
		}
	}
}
