package activation

import (
	"context"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store/bulk"
	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// Restore replaces all ATXs and marriages with those of a checkpoint (spec 07 §11.5), in one transaction. No
// activation may run.
type Restore struct {
	tx      pgx.Tx
	network *network.Params
	aside   string
	// local is empty unless the ATXs of local identities are preserved.
	local []checkpoint.Local
	// build has the statements that build the indexes again; seq is the last place in the feed.
	build []string
	seq   int64
}

// BeginRestoreTx archives the replaced tables in a schema named aside. With preserve, the ATXs that local identities
// build on are retained.
func BeginRestoreTx(
	ctx context.Context, tx pgx.Tx, n *network.Params, aside string, preserve bool,
) (r *Restore, err error) {
	r = &Restore{tx: tx, network: n, aside: aside}
	if err := bulk.UseTx(ctx, tx, Schema().Name); err != nil {
		return nil, err
	}
	if preserve {
		if r.local, err = db.LocalTx(ctx, tx, n.ATXVersions); err != nil {
			return nil, err
		}
	}
	if err := Schema().ArchiveTx(ctx, tx, aside, func(table string) bool {
		return !isHistory(table) && table != "poet_proofs" && table != "preserved"
	}); err != nil {
		return nil, err
	}
	r.build, err = bulk.DropIndexesTx(ctx, tx, "activation.atxs", "activation.merged_posts")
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
	repeated, err := r.repeated(ctx)
	if err != nil {
		return nil, err
	}
	for _, sql := range append(r.build, "ANALYZE atxs, merged_posts, marriages") {
		if _, err := r.tx.Exec(ctx, sql); err != nil {
			return nil, err
		}
	}
	if err := db.DeleteRepeatedTx(ctx, r.tx, repeated); err != nil {
		return nil, err
	}
	return r.preserve(ctx)
}

// repeated returns the ATXs of which only the first row is retained.
func (r *Restore) repeated(ctx context.Context) (ids []wire.ATXID, err error) {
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
	var failed error
	golden := r.network.Genesis.GoldenATX()
	out := checkpoint.Preserve(r.local, golden, func(id wire.ATXID) (stored bool) {
		if failed == nil {
			stored, failed = db.StoredTx(ctx, r.tx, id)
		}
		return stored
	}, func(id wire.ATXID) (checkpoint.Links, error) {
		return db.LinksTx(ctx, r.tx, r.aside, id, golden, r.network.ATXVersions)
	})
	if failed != nil {
		return nil, failed
	}
	return &out, db.PreserveTx(ctx, r.tx, r.aside, &out)
}
