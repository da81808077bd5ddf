package guard

import (
	"context"
	"errors"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// entry is the record of an identity during a change.
type entry struct {
	id wire.NodeID
	// row and file are the two copies as they were found.
	row, file signing.Record
	// was is the reason of their merge.
	was signing.Reason
	// record is their merge, which an operation changes, and which replaces both.
	record signing.Record
}

// change has the records of an operation while both copies are locked.
type change struct {
	entries []entry
	index   map[wire.NodeID]int
	journal *journal.Tx // nil without entries
	// server is what Guard.server returned in the transaction.
	server string
	// follows is set if rows may be ahead of the journal without an accident.
	follows bool
	events  []event
	now     int64 // in microseconds since 1970
}

func (c *change) record(id wire.NodeID) *signing.Record { return &c.entries[c.index[id]].record }

// operation is a change of records. Its functions may be called again after a deadlock.
type operation struct {
	// prepare does other work in the transaction, before the rows are locked; optional.
	prepare func(pgx.Tx) error
	// decide changes the records, without I/O. After an error nothing is stored.
	decide func(*change) error
	// verifies is set for the only operation that accepts a journal which is not in place.
	verifies bool
}

// errUnverified means that verify must run first.
var errUnverified = errors.New("signing records were replaced")

// update is the only way in which records are read and changed.
func (g *Guard) update(ctx context.Context, ids []wire.NodeID, op operation) error {
	err := g.transact(ctx, ids, op)
	if errors.Is(err, errUnverified) {
		if err = g.verify(ctx); err == nil {
			err = g.transact(ctx, ids, op)
		}
	}
	return err
}

// fewIdentities is the number up to which any plan of a statement costs less than planning it again.
const fewIdentities = 32

func (g *Guard) transact(ctx context.Context, ids []wire.NodeID, op operation) error {
	ids = slices.Compact(slices.SortedFunc(slices.Values(ids), func(a, b wire.NodeID) int {
		return slices.Compare(a[:], b[:])
	}))
	var c *change
	many := max(len(ids), len(*g.keys.Load())) > fewIdentities
	err := store.RetryTx(ctx, g.deps.DB, func(tx pgx.Tx) (err error) {
		if err := store.Exec(ctx, tx, statement("begin"), many); err != nil {
			return err
		}
		server, err := g.server(ctx, tx)
		if err != nil {
			return err
		}
		if op.prepare != nil {
			if err := op.prepare(tx); err != nil {
				return err
			}
		}
		if c, err = lockRows(ctx, tx, ids); err != nil {
			return err
		}
		c.server = server
		if err := g.decide(ctx, c, op); err != nil {
			return err
		}
		if err := g.writeRows(ctx, tx, c); err != nil {
			return err
		}
		return g.step(beforeCommit)
	})
	if err != nil {
		return err
	}
	g.report(c)
	return g.step(afterCommit)
}

// decide merges the journal into the rows, has the operation decide, and stores the result in the journal. Postgres
// is not used meanwhile, so that a database that hangs blocks no process with another database.
func (g *Guard) decide(ctx context.Context, c *change, op operation) error {
	c.now = g.deps.Now().UnixMicro()
	if len(c.entries) == 0 && !op.verifies {
		return op.decide(c)
	}
	err := g.journal.Update(ctx, func(tx *journal.Tx) error {
		c.journal = tx
		if !op.verifies && (!tx.InPlace() || !g.knows(c.server)) {
			return errUnverified
		}
		c.follows = g.cfg.replicated() && (tx.InPlace() || tx.Stamp() == "")
		for i := range c.entries {
			e := &c.entries[i]
			e.file = tx.Get(e.id)
			e.record = e.row
			e.record.Merge(&e.file)
			e.was = e.record.Reason
		}
		if err := op.decide(c); err != nil {
			return err
		}
		for i := range c.entries {
			tx.Put(c.entries[i].id, &c.entries[i].record)
		}
		return g.step(beforeJournal)
	})
	if err != nil {
		return err
	}
	return g.step(afterJournal)
}
