package activation

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/checkpoint"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// replacedByCheckpoint reports whether a checkpoint replaces a table. All others are about this
// node's identities, above all what they signed, and are retained.
func replacedByCheckpoint(table string) bool {
	switch table {
	case "atxs", "atx_blobs", "atx_epochs", "merged_posts", "marriages", "malicious", "malfeasance_v2", "poet_proofs",
		"awaited_atxs":
		return true
	}
	return false
}

// RestoreTx replaces all ATXs and marriages with those of a checkpoint (spec 07 §11.5). The
// replaced tables are archived in a schema named aside. With preserve, the ATXs that local
// identities build on are retained; the result names the identities for which that failed. No
// activation may run.
func RestoreTx(
	ctx context.Context, tx pgx.Tx, n *network.Params, aside string, s *checkpoint.Snapshot, preserve bool,
) (*checkpoint.Preserved, error) {
	local := new(checkpoint.Preserved)
	if preserve {
		var err error
		if local, err = preserved(ctx, tx, n, s); err != nil {
			return nil, err
		}
	}
	if err := Schema().ArchiveTx(ctx, tx, aside, func(table string) bool {
		return !replacedByCheckpoint(table)
	}); err != nil {
		return nil, err
	}
	if err := db.RestoreTx(ctx, tx, s, n.ATXVersionAt); err != nil {
		return nil, err
	}
	return local, db.PreserveTx(ctx, tx, aside, local)
}

// preserved returns what local identities build on and the checkpoint lacks (spec 07 §11.7).
func preserved(
	ctx context.Context, tx pgx.Tx, n *network.Params, s *checkpoint.Snapshot,
) (*checkpoint.Preserved, error) {
	if _, err := tx.Exec(ctx, "SET LOCAL search_path = "+Schema().Name); err != nil {
		return nil, err
	}
	local, err := db.LocalTx(ctx, tx)
	if err != nil {
		return nil, err
	}
	in := make(map[wire.ATXID]bool, len(s.ATXs))
	for i := range s.ATXs {
		in[s.ATXs[i].ID] = true
	}
	golden := n.Genesis.GoldenATX()
	out := checkpoint.Preserve(local, golden, func(id wire.ATXID) bool { return in[id] },
		func(id wire.ATXID) (checkpoint.Links, error) {
			return db.LinksTx(ctx, tx, id, golden, n.ATXVersions)
		})
	return &out, ctx.Err()
}
