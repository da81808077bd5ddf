package guard

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Reasons for which an identity does not move.
var (
	ErrIncomplete = errors.New("this node may lack part of the identity's signing history")
	ErrOutdated   = errors.New("the records are outdated")
	ErrMalicious  = errors.New("the identity is proven malicious")
)

// updateOne runs an operation on one identity, and returns its record afterwards.
func (g *Guard) updateOne(
	ctx context.Context, id wire.NodeID, decide func(*signing.Record, *change) error,
) (after signing.Record, err error) {
	err = g.update(ctx, []wire.NodeID{id}, operation{decide: func(c *change) error {
		err := decide(c.record(id), c)
		after = *c.record(id)
		return err
	}})
	return after, err
}

// Record returns an identity's record, and a stamp that no copy of the node has.
func (g *Guard) Record(ctx context.Context, id wire.NodeID) (r signing.Record, stamp string, err error) {
	r, err = g.updateOne(ctx, id, func(_ *signing.Record, c *change) error {
		stamp = c.journal.Stamp()
		return nil
	})
	return r, stamp, err
}

// Generated records that keys have just been generated, so that they sign without listening. It changes no identity
// of which something is known.
func (g *Guard) Generated(ctx context.Context, ids ...wire.NodeID) error {
	return g.update(ctx, ids, operation{decide: func(c *change) error {
		for _, id := range ids {
			if r := c.record(id); *r == (signing.Record{}) {
				*r = signing.Generated()
			}
		}
		return nil
	}})
}

// Export retires an identity, and returns the record of all that it has signed. If the node may not have that, Export
// changes nothing, and fails with ErrIncomplete. A repeat returns the same.
func (g *Guard) Export(ctx context.Context, id wire.NodeID) (signing.Record, error) {
	if _, err := g.witnessStored(ctx, []wire.NodeID{id}); err != nil {
		return signing.Record{}, err
	}
	return g.updateOne(ctx, id, func(r *signing.Record, c *change) error {
		if r.Reason != signing.Guarded && r.Reason != signing.Exported {
			return fmt.Errorf("%w, so it is not exported: it is %s, because %s", ErrIncomplete, r.State(),
				r.Reason.Message())
		}
		r.Enter(signing.Exported, c.now)
		return nil
	})
}

// Retire retires an identity in any state, without its record.
func (g *Guard) Retire(ctx context.Context, id wire.NodeID) (signing.Record, error) {
	return g.updateOne(ctx, id, func(r *signing.Record, c *change) error {
		r.Enter(signing.Superseded, c.now)
		return nil
	})
}

// Import adds the marks of records from other nodes, all or none, and has the identities listen. The operator has
// confirmed that no other node signs for them. It fails with ErrOutdated if this node knows a signature that a record
// lacks. alsoInTx runs in the same transaction, and sees the states from before.
func (g *Guard) Import(
	ctx context.Context, records map[wire.NodeID]*signing.Record, alsoInTx func(pgx.Tx) error,
) error {
	ids := slices.Collect(maps.Keys(records))
	lastATXs, err := g.storedATXs(ctx, ids)
	if err != nil {
		return err
	}
	return g.update(ctx, ids, operation{prepare: alsoInTx, decide: func(c *change) error {
		for id, last := range lastATXs {
			if signed, _ := records[id].LastATX(); signed < last.Publish {
				// The database has a later ATX than the imported record. With that ATX in the local record, the check
				// below fails, unless the imported record has closed its epoch.
				c.record(id).Extend(last.Publish, wire.Hash32{})
			}
		}
		for id, imported := range records {
			local := c.record(id)
			if slot, found := local.Unexplained(imported); found {
				return fmt.Errorf("identity %s: %w: they lack its signature %v, which this node knows. "+
					"Export it again on the node that signed last. If that node is lost for good, "+
					"resume without records",
					id, ErrOutdated, slot)
			}
			mergeMarks(local, *imported)
			local.Enter(signing.Imported, c.now)
		}
		return nil
	}})
}

// Restore adds the marks of records from a backup, all or none. Later signatures may be missing, and the original node
// may still run, so the identities halt. One that is retired here or in the backup is retired afterwards, so that
// resuming all halted identities leaves it out. alsoInTx runs in the same transaction.
func (g *Guard) Restore(
	ctx context.Context, records map[wire.NodeID]*signing.Record, alsoInTx func(pgx.Tx) error,
) error {
	ids := slices.Collect(maps.Keys(records))
	return g.update(ctx, ids, operation{prepare: alsoInTx, decide: func(c *change) error {
		for id, restored := range records {
			local := c.record(id)
			mergeMarks(local, *restored)
			if local.State() == signing.Retired || restored.State() == signing.Retired {
				local.Enter(signing.Superseded, c.now)
			} else {
				local.Enter(signing.Copied, c.now)
			}
		}
		return nil
	}})
}

// mergeMarks adds the marks of a record from elsewhere, but not the state that it had there.
func mergeMarks(local *signing.Record, other signing.Record) {
	other.Reason = signing.NoHistory
	other.Since = 0
	local.Merge(&other)
}

// Resume has identities listen, and then sign: the operator has confirmed that no other node signs for them, or ever
// will. It changes no active identity, and fails with ErrMalicious for a malicious one. The slots of the past are
// closed when the listening ends, because no peer has checked the clock of a command.
func (g *Guard) Resume(ctx context.Context, ids ...wire.NodeID) error {
	return g.confirm(ctx, signing.Confirmed, ids)
}

// ResumeStoppedNetwork is Resume for identities that will find no evidence of the network: the operator has also
// confirmed that the whole network has stopped.
func (g *Guard) ResumeStoppedNetwork(ctx context.Context, ids ...wire.NodeID) error {
	return g.confirm(ctx, signing.NetworkStopped, ids)
}

func (g *Guard) confirm(ctx context.Context, confirmation signing.Reason, ids []wire.NodeID) error {
	return g.update(ctx, ids, operation{decide: func(c *change) error {
		for _, id := range ids {
			switch r := c.record(id); r.Reason {
			case signing.Malicious:
				return fmt.Errorf("identity %s: %w", id, ErrMalicious)
			case signing.Guarded:
				// It is active already.
			default:
				r.Reason = confirmation
				r.Since = max(c.now, r.Since+1) // a repeated confirmation also covers the time since the last one
			}
		}
		return nil
	}})
}

// InStates returns the identities that are in one of some states.
func (g *Guard) InStates(ctx context.Context, states ...signing.State) (ids []wire.NodeID, err error) {
	if err := g.verify(ctx); err != nil {
		return nil, err
	}
	rows, err := g.summaries(ctx)
	for _, row := range rows {
		if slices.Contains(states, row.reason.State()) {
			ids = append(ids, row.id)
		}
	}
	return ids, err
}
