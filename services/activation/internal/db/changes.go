package db

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Malicious is an identity with its malfeasance proof.
type Malicious struct {
	Node     wire.NodeID
	Received int64
	Proof    []byte
}

// Suspect names identities that an ATX of version 2 has shown to be malicious, for the table malfeasance_v2. Set is
// their marriage set, or 0 if only the cache of active ATXs must know of them.
type Suspect struct {
	Nodes    []wire.NodeID
	Set      atx.MarriageID
	ATX      wire.ATXID
	Received int64
}

// Changes is what a batch stores.
type Changes struct {
	ATXs      []ATX
	Malicious []Malicious
	Marriage  *atx.MarriageChange
	Suspects  []Suspect
	// Poets are the PoET proofs that the ATXs name.
	Poets []wire.PoetProofRef
}

// Empty reports whether there is nothing to store.
func (c *Changes) Empty() bool {
	return len(c.ATXs) == 0 && len(c.Malicious) == 0 && c.Marriage == nil && len(c.Suspects) == 0
}

// LockTx locks the feeds until the transaction ends and returns their heads.
func LockTx(ctx context.Context, tx pgx.Tx) (Heads, error) {
	var h Heads
	b := new(pgx.Batch)
	b.Queue(statement("lock_feeds"))
	b.Queue(statement("heads")).QueryRow(func(row pgx.Row) error { return row.Scan(&h.ATXs, &h.Malicious) })
	if err := tx.SendBatch(ctx, b).Close(); err != nil {
		return h, fmt.Errorf("lock feeds: %w", err)
	}
	return h, nil
}

// WriteTx stores the changes and returns the malicious identities that are new. The caller holds
// the lock of the feeds and has checked that the ATXs are not stored.
func WriteTx(ctx context.Context, tx pgx.Tx, changes *Changes) (newlyMalicious []wire.NodeID, err error) {
	if err := CopyATXsTx(ctx, tx, changes.ATXs); err != nil {
		return nil, err
	}
	batch := new(pgx.Batch)
	queueClaim(batch, changes.Poets)
	if changes.Marriage != nil {
		queueMarriage(batch, changes.Marriage)
	}
	for i := range changes.Suspects {
		suspect := &changes.Suspects[i]
		var set *int64
		if suspect.Set != 0 {
			set = new(int64(suspect.Set))
		}
		batch.Queue(statement("insert_malicious_married"), suspect.Nodes, set, suspect.ATX, suspect.Received)
	}
	if len(changes.Malicious) > 0 {
		queueMalicious(batch, changes.Malicious, &newlyMalicious)
	}
	if batch.Len() == 0 {
		return nil, nil
	}
	if err := tx.SendBatch(ctx, batch).Close(); err != nil {
		return nil, fmt.Errorf("store batch: %w", err)
	}
	return newlyMalicious, nil
}

// queueMarriage queues the statements that insert newly married identities, and merge existing sets into theirs.
func queueMarriage(batch *pgx.Batch, change *atx.MarriageChange) {
	if rows := change.Insert; len(rows) > 0 {
		batch.Queue(statement("insert_marriages"), pgx.StrictNamedArgs{
			"node_ids":     slicesx.Map(rows, func(r *atx.Marriage) []byte { return r.NodeID[:] }),
			"marriage_ids": slicesx.Map(rows, func(r *atx.Marriage) int64 { return int64(r.ID) }),
			"atxs":         slicesx.Map(rows, func(r *atx.Marriage) []byte { return r.ATX[:] }),
			"places":       slicesx.Map(rows, func(r *atx.Marriage) int16 { return int16(r.Index) }),
			"targets":      slicesx.Map(rows, func(r *atx.Marriage) []byte { return r.Target[:] }),
			"signatures":   slicesx.Map(rows, func(r *atx.Marriage) []byte { return r.Signature[:] }),
		})
	}
	if len(change.Join) > 0 {
		batch.Queue(statement("join_marriages"), change.ID, change.Join)
	}
}

func queueMalicious(b *pgx.Batch, rows []Malicious, newlyMalicious *[]wire.NodeID) {
	b.Queue(statement("insert_malicious"),
		slicesx.Map(rows, func(m *Malicious) []byte { return m.Node[:] }),
		slicesx.Map(rows, func(m *Malicious) int64 { return m.Received }),
		slicesx.Map(rows, func(m *Malicious) []byte { return m.Proof }),
	).Query(func(rows pgx.Rows) (err error) {
		*newlyMalicious, err = pgx.AppendRows(*newlyMalicious, rows, pgx.RowTo[wire.NodeID])
		return err
	})
}

// MarkValidity stores whether ATXs are valid with all their labels verified.
func MarkValidity(ctx context.Context, db store.Execer, marks []atx.Mark) error {
	if len(marks) == 0 {
		return nil
	}
	return store.Exec(ctx, db, statement("mark_validity"),
		slicesx.Map(marks, func(m *atx.Mark) []byte { return m.ID[:] }),
		slicesx.Map(marks, func(m *atx.Mark) int16 { return int16(m.Validity) }))
}
