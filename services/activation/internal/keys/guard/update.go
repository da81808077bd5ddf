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
	// reasonBefore is the reason of their merge, before the operation.
	reasonBefore signing.Reason
	// record is their merge, which an operation changes, and which replaces both.
	record signing.Record
}

// change has the records of an operation while both copies are locked.
type change struct {
	entries []entry
	index   map[wire.NodeID]int
	journal *journal.Tx // nil without entries
	// incarnation is what Guard.incarnation returned in the transaction.
	incarnation string
	// journalMayLag is set if rows may be ahead of the journal without an accident.
	journalMayLag bool
	events        []event
	now           int64 // in microseconds since 1970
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
	if err := g.transact(ctx, ids, op); !errors.Is(err, errUnverified) {
		return err
	}
	if err := g.verify(ctx); err != nil {
		return err
	}
	return g.transact(ctx, ids, op)
}

// fewIdentities is the number up to which any plan of a statement costs less than planning it again.
const fewIdentities = 32

// planCacheMode returns the setting of Postgres for an operation. With many identities, the best plan depends on how
// many of them are asked for.
func (g *Guard) planCacheMode(identities int) string {
	if max(identities, g.CountKeys()) > fewIdentities {
		return "force_custom_plan"
	}
	return "force_generic_plan"
}

// transact runs an operation in one transaction: it locks the rows, decides and writes the journal, and then writes the
// rows. After the commit it logs and counts the change.
func (g *Guard) transact(ctx context.Context, ids []wire.NodeID, op operation) error {
	ids = slices.SortedFunc(slices.Values(ids), wire.Compare)
	ids = slices.Compact(ids)
	var c *change
	err := store.RetryTx(ctx, g.deps.DB, func(tx pgx.Tx) (err error) {
		if c, err = g.beginChange(ctx, tx, ids, op); err != nil {
			return err
		}
		if err := g.decide(ctx, c, op); err != nil {
			return err
		}
		if err := g.writeRows(ctx, tx, c); err != nil {
			return err
		}
		return g.failpoint(beforeCommit)
	})
	if err != nil {
		return err
	}
	g.report(c)
	return g.failpoint(afterCommit)
}

// beginChange configures the transaction, runs the operation's preparation, and locks the rows of the identities.
func (g *Guard) beginChange(ctx context.Context, tx pgx.Tx, ids []wire.NodeID, op operation) (*change, error) {
	if err := store.Exec(ctx, tx, statement("begin"), g.planCacheMode(len(ids))); err != nil {
		return nil, err
	}
	incarnation, err := g.incarnation(ctx, tx)
	if err != nil {
		return nil, err
	}
	if op.prepare != nil {
		if err := op.prepare(tx); err != nil {
			return nil, err
		}
	}
	c, err := lockRows(ctx, tx, ids)
	if err != nil {
		return nil, err
	}
	c.incarnation = incarnation
	return c, nil
}

// decide merges the journal into the rows, has the operation decide, and stores the result in the journal. Postgres
// is not used meanwhile, so that a database that hangs blocks no process with another database.
func (g *Guard) decide(ctx context.Context, c *change, op operation) error {
	c.now = g.deps.Now().UnixMicro()
	if len(c.entries) == 0 && !op.verifies { // without records, the journal is not needed
		return op.decide(c)
	}
	err := g.journal.Update(ctx, func(tx *journal.Tx) error {
		c.journal = tx
		verified := tx.InPlace() && g.hasVerified(c.incarnation)
		if !verified && !op.verifies {
			return errUnverified
		}
		// A journal without a stamp is new. It is no accident if such a journal, or one in place, lacks what other
		// replicas have signed.
		inPlaceOrNew := tx.InPlace() || tx.Stamp() == ""
		c.journalMayLag = g.cfg.replicated() && inPlaceOrNew
		for i := range c.entries {
			e := &c.entries[i]
			e.file = tx.Get(e.id)
			e.record = e.merged()
			e.reasonBefore = e.record.Reason
		}
		if err := op.decide(c); err != nil {
			return err
		}
		for i := range c.entries {
			tx.Put(c.entries[i].id, &c.entries[i].record)
		}
		return g.failpoint(beforeJournal)
	})
	if err != nil {
		return err
	}
	return g.failpoint(afterJournal)
}
