package guard

import (
	"context"
	"fmt"
	"hash/crc32"
	"maps"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// digestOf only decides how soon a difference is repaired, never whether something is signed.
func digestOf(marks []byte) int64 { return int64(crc32.ChecksumIEEE(marks)) }

// lockRows reads the rows of distinct identities, and creates those that are missing, since only a row can be locked.
func lockRows(ctx context.Context, tx pgx.Tx, ids []wire.NodeID) (*change, error) {
	c, err := readRows(ctx, tx, "lock_records", ids)
	if err == nil && len(c.entries) < len(ids) {
		if _, err = tx.Exec(ctx, statement("create_records"), ids); err == nil {
			c, err = readRows(ctx, tx, "lock_records", ids)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("lock signing records: %w", err)
	}
	return c, nil
}

// readRows begins a change with the signing records that a statement selects. An identity without a row has no entry.
func readRows(ctx context.Context, q store.Querier, query string, ids []wire.NodeID) (*change, error) {
	c := &change{entries: make([]entry, 0, len(ids)), index: make(map[wire.NodeID]int, len(ids))}
	type stored struct {
		id     wire.NodeID
		reason signing.Reason
		since  int64
		marks  pgtype.DriverBytes
	}
	rows := store.Query[stored](ctx, q, statement(query), ids).Into(func(s *stored) []any {
		return []any{&s.id, &s.reason, &s.since, &s.marks}
	})
	for s, err := range rows.Stream() {
		if err != nil {
			return nil, err
		}
		row, err := signing.DecodeRecord(s.reason, s.since, s.marks)
		if err != nil {
			return nil, fmt.Errorf("identity %s: %w", s.id, err)
		}
		c.index[s.id] = len(c.entries)
		c.entries = append(c.entries, entry{id: s.id, row: row})
	}
	return c, nil
}

// Stored returns an identity's row. It may be behind the journal, so it only predicts what Sign will decide.
func Stored(ctx context.Context, q store.Querier, id wire.NodeID) (*signing.Record, error) {
	c, err := readRows(ctx, q, "read_record", []wire.NodeID{id})
	if err != nil {
		return nil, fmt.Errorf("read signing record: %w", err)
	}
	if len(c.entries) == 0 {
		return new(signing.Record), nil
	}
	return &c.entries[0].row, nil
}

// writeRows stores the changed records, and the audit.
func (g *Guard) writeRows(ctx context.Context, tx pgx.Tx, c *change) error {
	var ids, marks [][]byte
	var states, reasons []string
	var since, digests []int64
	for i := range c.entries {
		e := &c.entries[i]
		if e.record == e.row {
			continue
		}
		encoded := e.record.AppendMarks(make([]byte, 0, 512))
		ids = append(ids, e.id[:])
		states = append(states, string(e.record.State()))
		reasons = append(reasons, e.record.Reason.String())
		since = append(since, e.record.Since)
		marks = append(marks, encoded)
		digests = append(digests, digestOf(encoded))
		c.events = e.appendEvents(c.events)
	}
	if len(ids) == 0 && len(c.events) == 0 {
		return nil
	}
	args := pgx.StrictNamedArgs{
		"node_ids": ids, "states": states, "reasons": reasons, "since": since, "marks": marks, "digests": digests,
	}
	maps.Copy(args, auditArgs(c.events))
	if _, err := tx.Exec(ctx, statement("update_records"), args); err != nil {
		return fmt.Errorf("store signing records: %w", err)
	}
	return g.announceHalts(ctx, tx, c)
}

// CancelTx retires identities that are proven malicious. Reconcile copies that to the journal.
func CancelTx(ctx context.Context, tx store.Execer, ids []wire.NodeID) error {
	return store.Exec(ctx, tx, statement("cancel"), ids, string(signing.Malicious.State()),
		signing.Malicious.String())
}
