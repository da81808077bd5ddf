package activation

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// ATX is a validated activation with its derived columns, and its place in the feed.
type ATX = db.ATX

// CopyATXsTx stores ATXs in bulk, without validating them. It needs no index of their tables. The search path of tx
// must be the service's schema. The caller assigns the places after the last one, and no activation may run.
func CopyATXsTx(ctx context.Context, tx pgx.Tx, atxs []ATX) error {
	return db.CopyATXsTx(ctx, tx, atxs)
}

// Rows for WriteTx.
type (
	// Changes has malicious and married identities.
	Changes = db.Changes
	// Malicious is an identity with its malfeasance proof.
	Malicious = db.Malicious
	// Suspect has married identities that are malicious.
	Suspect = db.Suspect
)

// WriteTx stores trusted changes, under the conditions of CopyATXsTx.
func WriteTx(ctx context.Context, tx pgx.Tx, c Changes) error {
	_, err := db.WriteTx(ctx, tx, &c)
	return err
}

// StorePoetProofTx stores a trusted proof, under the conditions of CopyATXsTx, unless it is stored already.
func StorePoetProofTx(ctx context.Context, tx pgx.Tx, proof *wire.PoetProofMessage, blob []byte) error {
	return db.StorePoets(ctx, tx, []db.PoetProof{{
		Ref: proof.Ref(), Leaves: proof.LeafCount, Statement: proof.Statement,
		ServiceID: proof.PoetServiceID, RoundID: []byte(proof.RoundID), Bytes: blob,
	}})
}

// PackChunksTx prepares the next start after ATXs were stored in bulk. It needs the indexes of their tables, and the
// search path of CopyATXsTx.
func PackChunksTx(ctx context.Context, tx pgx.Tx) error { return db.PackChunks(ctx, tx) }

// isHistory reports whether a table has the network's ATXs or what follows from them. PoET proofs aside, all others
// are about this node's identities, above all what they signed.
func isHistory(table string) bool {
	switch table {
	case "atxs", "atx_blobs", "atx_chunks", "atx_coinbases", "atx_epochs", "atx_total", "merged_posts", "marriages",
		"malicious", "malfeasance_v2":
		return true
	}
	return false
}

// ClearTx archives the history in a schema named archive, and keeps all that local identities need. No activation
// may run.
func ClearTx(ctx context.Context, tx pgx.Tx, archive string) error {
	return Schema().ArchiveTx(ctx, tx, archive, func(table string) bool { return !isHistory(table) })
}
