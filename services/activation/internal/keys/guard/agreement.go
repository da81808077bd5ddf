package guard

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
)

// agreement is a comparison in which both copies of all records were equal. It only spares an idle node further
// comparisons. No signature relies on it, because each operation merges both copies itself.
type agreement struct {
	at        revisions
	listening []summary
}

// revisions change with anything that a comparison reads.
type revisions struct {
	rows    string
	journal uint64
	keys    int
}

func (g *Guard) readRevisions(ctx context.Context) (current revisions, err error) {
	current.keys = g.CountKeys()
	current.rows, err = store.Query[string](ctx, g.deps.DB, statement("revision")).One()
	if err != nil {
		return current, err
	}
	err = g.journal.Update(ctx, func(tx *journal.Tx) error {
		if !tx.InPlace() {
			return errUnverified
		}
		current.journal = tx.Revision()
		return nil
	})
	return current, err
}

// compareIfChanged is compare, but reads no record while the last agreement holds.
func (g *Guard) compareIfChanged(ctx context.Context) (differ []wire.NodeID, listening []summary, err error) {
	before, err := g.readRevisions(ctx) // a change during the comparison must cause another one
	if err != nil {
		return nil, nil, err
	}
	if g.agreed != nil && g.agreed.at == before {
		return nil, g.agreed.listening, nil
	}
	g.agreed = nil
	differ, listening, err = g.compare(ctx)
	if err == nil && len(differ) == 0 {
		g.agreed = &agreement{at: before, listening: listening}
	}
	return differ, listening, err
}

// MergeRevisions replaces the rows that changes of records have added by one row. Call it periodically. Signing
// does not do that itself, because it takes ever longer while a snapshot keeps the deleted rows.
func (g *Guard) MergeRevisions(ctx context.Context) error {
	return store.Exec(ctx, g.deps.DB, statement("merge_revisions"))
}
