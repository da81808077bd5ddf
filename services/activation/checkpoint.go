package activation

import (
	"context"
	"slices"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// Restore replaces all ATXs and marriages with a checkpoint's (spec 07 §11.5), in one transaction. No activation may
// run meanwhile.
type Restore struct {
	tx      pgx.Tx
	network *network.Params
	archive string
	// local is empty unless the ATXs of local identities are preserved.
	local []checkpoint.Local
	// createIndexes has the statements that build the indexes again; seq is the last place in the feed.
	createIndexes []string
	seq           int64
}

// BeginRestoreTx archives the replaced tables in a schema named archive. With preserve, the ATXs that local identities
// build on are kept.
func BeginRestoreTx(
	ctx context.Context, tx pgx.Tx, n *network.Params, archive string, preserve bool,
) (r *Restore, err error) {
	r = &Restore{tx: tx, network: n, archive: archive}
	if err := bulk.UseTx(ctx, tx, Schema().Name); err != nil {
		return nil, err
	}
	if preserve {
		if r.local, err = db.LocalTx(ctx, tx, n.ATXVersions); err != nil {
			return nil, err
		}
	}
	alsoArchived := []string{"poet_proofs", "unclaimed_poets", "preserved"}
	isKept := func(table string) bool { return !isHistory(table) && !slices.Contains(alsoArchived, table) }
	if err := Schema().ArchiveTx(ctx, tx, archive, isKept); err != nil {
		return nil, err
	}
	r.createIndexes, err = bulk.DropIndexesTx(ctx, tx, "activation.atxs", "activation.merged_posts")
	return r, err
}

// Write stores the ATXs and marriages of a batch.
func (r *Restore) Write(ctx context.Context, b *checkpoint.Batch) error {
	if err := bulk.UseTx(ctx, r.tx, Schema().Name); err != nil {
		return err
	}
	err := db.RestoreTx(ctx, r.tx, b, r.seq, r.network.ATXVersionAt)
	r.seq += int64(len(b.ATXs))
	return err
}

// Finish rejects or drops duplicates, builds the indexes, and preserves local ATXs. The result names the identities
// for which that failed.
func (r *Restore) Finish(ctx context.Context) (*checkpoint.Preserved, error) {
	if err := bulk.UseTx(ctx, r.tx, Schema().Name); err != nil {
		return nil, err
	}
	repeated, err := r.repeatedATXs(ctx)
	if err != nil {
		return nil, err
	}
	for _, sql := range append(r.createIndexes, "ANALYZE atxs, merged_posts, marriages") {
		if _, err := r.tx.Exec(ctx, sql); err != nil {
			return nil, err
		}
	}
	if err := db.DeleteRepeatedTx(ctx, r.tx, repeated); err != nil {
		return nil, err
	}
	if err := db.PackChunks(ctx, r.tx); err != nil {
		return nil, err
	}
	return r.preserve(ctx)
}

// repeatedATXs returns the ATXs that the checkpoint has more than once; only their first row is kept. It fails if the
// rules of checkpoints do not allow such a repetition. The rows of an ATX arrive one after another.
func (r *Restore) repeatedATXs(ctx context.Context) (ids []wire.ATXID, err error) {
	var first *checkpoint.ATX
	for a, err := range read.RepeatedATXs(ctx, r.tx) {
		if err != nil {
			return nil, err
		}
		if first == nil || first.ID != a.ID {
			first = &a
			ids = append(ids, a.ID)
		} else if err := checkpoint.Repeated(first, &a); err != nil {
			return nil, err
		}
	}
	return ids, nil
}

// preserve copies what local identities build on and the checkpoint lacks (spec 07 §11.7).
func (r *Restore) preserve(ctx context.Context) (*checkpoint.Preserved, error) {
	golden := r.network.Genesis.GoldenATX()
	var queryErr error // isRestored cannot return it
	isRestored := func(id wire.ATXID) (restored bool) {
		if queryErr == nil {
			restored, queryErr = db.StoredTx(ctx, r.tx, id)
		}
		return restored
	}
	archivedLinks := func(id wire.ATXID) (checkpoint.Links, error) {
		return db.LinksTx(ctx, r.tx, r.archive, id, golden, r.network.ATXVersions)
	}
	preserved := checkpoint.Preserve(r.local, golden, isRestored, archivedLinks)
	if queryErr != nil {
		return nil, queryErr
	}
	return &preserved, db.PreserveTx(ctx, r.tx, r.archive, &preserved)
}
