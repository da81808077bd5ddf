package intake

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

var errNoConvergence = errors.New("batch validation does not converge")

// maxPasses bounds how often a batch is validated. Proofs that are requested only after a result
// are rare, and each ATX has few.
const maxPasses = 64

// segment validates and stores the first entries of pending, and returns how many: all, or those up to
// the first that marries identities. The caller holds in.mu.
func (in *Intake) segment(ctx context.Context, early *View, pending []*entry, current wire.EpochID) (int, error) {
	view, err := in.reload(ctx, early, pending)
	if err != nil {
		return 0, err
	}
	n, err := in.validate(view, pending, current, func(q *deferredProofs) (bool, error) {
		// Proofs take seconds. A more urgent batch may be stored meanwhile, like one of another process.
		in.mu.Unlock()
		defer in.mu.Lock()
		return in.resolve(ctx, priorityOf(pending), q)
	})
	if err != nil {
		return 0, err
	}
	changes, messages, err := in.collect(pending[:n])
	if err != nil || changes.Empty() {
		return n, err
	}
	err = store.InTx(ctx, in.db, func(tx pgx.Tx) error {
		heads, err := db.LockTx(ctx, tx)
		if err != nil {
			return err
		}
		if heads != view.heads {
			in.metrics.Conflict()
			if view, err = in.load(ctx, tx, pending); err != nil {
				return err
			}
			// All other batches wait for this transaction.
			urgently := func(q *deferredProofs) (bool, error) { return in.resolve(ctx, verifying.Local, q) }
			if n, err = in.validate(view, pending, current, urgently); err != nil {
				return err
			}
			if changes, messages, err = in.collect(pending[:n]); err != nil {
				return err
			}
			if changes.Empty() {
				return nil
			}
		}
		for i := range changes.ATXs {
			changes.ATXs[i].Seq = heads.ATXs + 1 + int64(i)
		}
		fresh, err := db.WriteTx(ctx, tx, changes)
		if err != nil {
			return err
		}
		return in.recordTx(ctx, tx, changes, fresh, current, messages)
	})
	if err != nil {
		return 0, fmt.Errorf("store ATXs: %w", err)
	}
	in.stored(len(changes.ATXs) > 0, len(changes.Malicious) > 0)
	return n, nil
}

// load reads the rows that validation needs.
func (in *Intake) load(ctx context.Context, q db.Batcher, pending []*entry) (*View, error) {
	view := newView(ctx, q, in.isLocal, len(pending))
	messages := make([]*atx.Message, len(pending))
	for i, e := range pending {
		messages[i] = e.msg
	}
	return view, view.prefetch(messages, in.rules.Params.Golden)
}

// validate applies the rules to entries until all are validated, or one marries identities, and
// verifies the proofs that the rules request. It returns how many were validated.
func (in *Intake) validate(
	view *View, pending []*entry, current wire.EpochID, resolve func(*deferredProofs) (bool, error),
) (int, error) {
	deferred := &deferredProofs{memo: in.memo, results: make(map[key]checkResult)}
	for pass := range 2 * maxPasses {
		view.added.reset()
		deferred.reset()
		n := in.pass(view, deferred, pending, current)
		if view.failed != nil {
			return 0, view.failed
		}
		if len(deferred.posts) == 0 && len(deferred.nonces) == 0 {
			return n, nil
		}
		settled, err := resolve(deferred)
		if err != nil {
			return 0, fmt.Errorf("verify PoST proofs: %w", err)
		}
		if settled {
			return n, nil
		}
		if pass >= maxPasses { // invalid copies of one ATX take a pass each, and must not fail the others
			pending = pending[:(len(pending)+1)/2]
		}
	}
	return 0, errNoConvergence
}

func (in *Intake) pass(view *View, deferred *deferredProofs, pending []*entry, current wire.EpochID) int {
	for i, e := range pending {
		e.refresh(in.rules.Params.Versions)
		e.out = in.rules.Process(e.msg, e.Source, current, view, deferred)
		view.added.apply(e.out.Effects)
		if e.out.Effects != nil && e.out.Effects.Marriage != nil {
			return i + 1
		}
	}
	return len(pending)
}

// collect returns the rows and messages that result from validated entries. Seq is not set yet.
func (in *Intake) collect(validated []*entry) (*db.Changes, []contract.Outgoing, error) {
	changes := &db.Changes{ATXs: make([]db.ATX, 0, len(validated))}
	var messages []contract.Outgoing
	for _, e := range validated {
		effects := e.out.Effects
		if effects == nil {
			continue
		}
		received := in.receivedAt(e)
		if effects.Row != nil {
			in.collectRow(changes, effects, received)
		}
		if effects.Proof == nil {
			continue
		}
		changes.Malicious = append(changes.Malicious, db.Malicious{
			Node: effects.Proof.NodeID, Received: received, Proof: effects.Proof.Encoded,
		})
		if effects.Proof.Gossip != nil {
			m, err := contract.GossipOut(contract.TopicMalfeasance).Outgoing(effects.Proof.Gossip)
			if err != nil {
				return nil, nil, err
			}
			messages = append(messages, m)
		}
	}
	return changes, messages, nil
}

func (in *Intake) collectRow(changes *db.Changes, e *atx.Effects, received int64) {
	e.Row.Received = received
	e.Row.Validity = in.validity
	changes.ATXs = append(changes.ATXs, db.ATX{Row: e.Row, Version: e.Version, Blob: e.Blob, Posts: e.Posts})
	if e.Marriage != nil {
		changes.Marriage = e.Marriage
		if len(e.Marriage.Malicious) > 0 {
			changes.Suspects = append(changes.Suspects, db.Suspect{
				Nodes: e.Marriage.Malicious, Set: e.Marriage.ID, ATX: e.Row.ID, Received: received,
			})
		}
	}
	if e.CacheMalicious {
		changes.Suspects = append(changes.Suspects, db.Suspect{
			Nodes: []wire.NodeID{e.Row.NodeID}, ATX: e.Row.ID, Received: received,
		})
	}
}

func (in *Intake) receivedAt(e *entry) int64 {
	if in.received != nil {
		if at, ok := in.received(e.msg.ID); ok {
			return at.UnixNano()
		}
	}
	return e.Received.UnixNano()
}
