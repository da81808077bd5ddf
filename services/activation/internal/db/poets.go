package db

import (
	"context"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// MaxUnclaimedBytes limits the PoET proofs from peers that no stored ATX names. A short proof costs nothing, and a peer
// can have it fetched with an invalid ATX. The limit has room for 450 proofs of mainnet's size.
const MaxUnclaimedBytes = 64 << 20

// ErrPoetEvicted means that a PoET proof was deleted between the validation of its ATX and the commit. A repeat finds
// the proof missing, and has it fetched again.
var ErrPoetEvicted = errors.New("a PoET proof was evicted before its ATX was stored")

// PoetProof is a verified PoET proof to store.
type PoetProof struct {
	Ref                       wire.PoetProofRef
	Leaves                    uint64
	Statement                 wire.Hash32
	ServiceID, RoundID, Bytes []byte
}

// StorePoets stores proofs for good. Those that are stored already are not changed.
func StorePoets(ctx context.Context, db store.Execer, rows []PoetProof) error {
	if len(rows) == 0 {
		return nil
	}
	// Claim first: if an eviction is faster, the proof is inserted again.
	refs := slicesx.Map(rows, func(p *PoetProof) wire.PoetProofRef { return p.Ref })
	if err := store.Exec(ctx, db, statement("claim_poets"), refs); err != nil {
		return err
	}
	return store.Exec(ctx, db, statement("insert_poets"), poetColumns(rows))
}

// StoreFetchedPoets stores the proofs of peers until an ATX claims them, or until newer ones evict them. A batch is
// one transaction, so MaxUnclaimedBytes holds at every moment, also if the call is interrupted.
func StoreFetchedPoets(ctx context.Context, db Batcher, rows []PoetProof) error {
	if len(rows) == 0 {
		return nil
	}
	batch := new(pgx.Batch)
	batch.Queue(statement("lock_fetched_poets"))
	batch.Queue(statement("insert_fetched_poets"), poetColumns(rows))
	batch.Queue(statement("evict_poets"), MaxUnclaimedBytes)
	return db.SendBatch(ctx, batch).Close()
}

// ClaimPoets keeps stored proofs for good. It fails with ErrPoetEvicted if one of them is no longer stored.
func ClaimPoets(ctx context.Context, db Batcher, refs []wire.PoetProofRef) error {
	batch := new(pgx.Batch)
	queueClaim(batch, refs)
	if batch.Len() == 0 {
		return nil
	}
	return db.SendBatch(ctx, batch).Close()
}

// queueClaim queues two statements, because only the second one sees an eviction that the first has waited for.
func queueClaim(batch *pgx.Batch, refs []wire.PoetProofRef) {
	if len(refs) == 0 {
		return
	}
	batch.Queue(statement("claim_poets"), refs)
	batch.Queue(statement("all_poets_stored"), refs).QueryRow(func(row pgx.Row) error {
		var stored bool
		if err := row.Scan(&stored); err != nil || stored {
			return err
		}
		return ErrPoetEvicted
	})
}

func poetColumns(rows []PoetProof) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{
		"refs":        slicesx.Map(rows, func(p *PoetProof) []byte { return p.Ref[:] }),
		"leaves":      slicesx.Map(rows, func(p *PoetProof) int64 { return int64(p.Leaves) }),
		"statements":  slicesx.Map(rows, func(p *PoetProof) []byte { return p.Statement[:] }),
		"service_ids": slicesx.Map(rows, func(p *PoetProof) []byte { return nonNil(p.ServiceID) }),
		"round_ids":   slicesx.Map(rows, func(p *PoetProof) []byte { return nonNil(p.RoundID) }),
		"blobs":       slicesx.Map(rows, func(p *PoetProof) []byte { return p.Bytes }),
	}
}

func nonNil(b []byte) []byte {
	if b == nil {
		return []byte{}
	}
	return b
}
