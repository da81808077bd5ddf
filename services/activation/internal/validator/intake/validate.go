package intake

import (
	"context"
	"errors"
	"fmt"
	"slices"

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

// segment is the result of validating the first entries of a batch.
type segment struct {
	// view is what they were validated against.
	view *View
	// length is the number of these entries.
	length   int
	changes  *db.Changes
	messages []contract.Outgoing
}

// verifyFunc verifies deferred proofs, and reports whether all are valid.
type verifyFunc func(*deferredProofs) (allValid bool, err error)

// handleSegment validates and stores the first entries of pending, and returns their number. A segment ends with the
// first ATX that marries identities. The caller holds in.mu.
func (in *Intake) handleSegment(
	ctx context.Context, preloaded *View, pending []*entry, current wire.EpochID,
) (int, error) {
	validated, err := in.prepareSegment(ctx, preloaded, pending, current)
	if err != nil {
		return 0, err
	}
	return in.commitSegment(ctx, validated, pending, current)
}

// prepareSegment does the work on a segment that replicas can do at the same time. The caller holds in.mu.
func (in *Intake) prepareSegment(
	ctx context.Context, preloaded *View, pending []*entry, current wire.EpochID,
) (*segment, error) {
	view, err := in.loadUnlessFresh(ctx, in.db, preloaded, pending)
	if err != nil {
		return nil, err
	}
	return in.validateSegment(view, pending, current, func(deferred *deferredProofs) (bool, error) {
		// Proofs take seconds, so a more urgent batch may be stored meanwhile. The check of the heads notices that.
		in.mu.Unlock()
		defer in.mu.Lock()
		return in.verifyDeferred(ctx, priorityOf(pending), deferred)
	})
}

// commitSegment stores a prepared segment under the lock of the feeds, and returns the number of its entries.
func (in *Intake) commitSegment(
	ctx context.Context, validated *segment, pending []*entry, current wire.EpochID,
) (int, error) {
	if validated.changes.Empty() {
		return validated.length, nil
	}
	err := store.InTx(ctx, in.db, func(tx pgx.Tx) error {
		heads, err := db.LockTx(ctx, tx)
		if err != nil {
			return err
		}
		if heads != validated.view.heads { // rows were stored since the view was loaded
			if validated, err = in.revalidateTx(ctx, tx, validated, pending, current); err != nil {
				return err
			}
		}
		return in.writeSegmentTx(ctx, tx, validated, heads, current)
	})
	if err != nil {
		return 0, fmt.Errorf("store ATXs: %w", err)
	}
	in.notifyStored(len(validated.changes.ATXs) > 0, len(validated.changes.Malicious) > 0)
	return validated.length, nil
}

// revalidateTx returns the segment as it is, unless rows that were stored since its validation concern it. Then it
// validates the entries again. All other batches wait for the lock of the feeds, so the proofs get the highest
// priority.
func (in *Intake) revalidateTx(
	ctx context.Context, tx pgx.Tx, validated *segment, pending []*entry, current wire.EpochID,
) (*segment, error) {
	view, err := in.loadUnlessFresh(ctx, tx, validated.view, pending)
	if err != nil {
		return nil, err
	}
	if view == validated.view {
		return validated, nil
	}
	in.metrics.Conflicts.Inc()
	return in.validateSegment(view, pending, current, func(deferred *deferredProofs) (bool, error) {
		return in.verifyDeferred(ctx, verifying.Local, deferred)
	})
}

// writeSegmentTx appends a segment's rows to the feeds, whose lock the caller holds, and its messages to the outbox.
func (in *Intake) writeSegmentTx(
	ctx context.Context, tx pgx.Tx, validated *segment, heads db.Heads, current wire.EpochID,
) error {
	changes := validated.changes
	if changes.Empty() {
		return nil
	}
	for i := range changes.ATXs {
		changes.ATXs[i].Seq = heads.ATXs + 1 + int64(i)
	}
	newlyMalicious, err := db.WriteTx(ctx, tx, changes)
	if err != nil {
		return err
	}
	return in.recordTx(ctx, tx, changes, newlyMalicious, current, validated.messages)
}

func (in *Intake) validateSegment(
	view *View, pending []*entry, current wire.EpochID, verify verifyFunc,
) (*segment, error) {
	length, err := in.validate(view, pending, current, verify)
	if err != nil {
		return nil, err
	}
	return in.collect(view, pending[:length])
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

// validate sets the outcomes of the first entries, and returns their number. Each pass applies the rules as if all
// unverified proofs were valid, and then verifies these proofs. If one is invalid, another pass follows.
func (in *Intake) validate(
	view *View, pending []*entry, current wire.EpochID, verify verifyFunc,
) (int, error) {
	deferred := &deferredProofs{memo: in.memo, results: make(map[key]checkResult)}
	for pass := range 2 * maxPasses {
		view.added.reset()
		deferred.reset()
		validated := in.applyRules(view, deferred, pending, current)
		if view.failed != nil {
			return 0, view.failed
		}
		if len(deferred.posts) == 0 && len(deferred.nonces) == 0 {
			return validated, nil
		}
		allValid, err := verify(deferred)
		if err != nil {
			return 0, fmt.Errorf("verify PoST proofs: %w", err)
		}
		if allValid {
			return validated, nil
		}
		if pass >= maxPasses {
			// Invalid copies of one ATX take a pass each. A shorter segment keeps them from failing the other ATXs.
			pending = pending[:(len(pending)+1)/2]
		}
	}
	return 0, errNoConvergence
}

// applyRules validates entries up to the first one that marries identities, and returns their number.
func (in *Intake) applyRules(view *View, deferred *deferredProofs, pending []*entry, current wire.EpochID) int {
	for i, e := range pending {
		e.resetMessage(in.rules.Params.Versions)
		e.outcome = in.rules.Process(e.msg, e.Source, current, view, deferred)
		view.added.apply(e.outcome.Effects)
		if e.outcome.Effects != nil && e.outcome.Effects.Marriage != nil {
			return i + 1
		}
	}
	return len(pending)
}

// collect returns the rows and messages that result from validated entries. Seq is not set yet.
func (in *Intake) collect(view *View, validated []*entry) (*segment, error) {
	changes := &db.Changes{ATXs: make([]db.ATX, 0, len(validated))}
	var messages []contract.Outgoing
	for _, e := range validated {
		effects := e.outcome.Effects
		if effects == nil {
			continue
		}
		received := in.receivedAt(e)
		if effects.Row != nil {
			in.collectRow(changes, effects, received)
			in.collectPoets(changes, e.msg)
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
				return nil, err
			}
			messages = append(messages, m)
		}
	}
	return &segment{view: view, length: len(validated), changes: changes, messages: messages}, nil
}

// collectRow adds an accepted ATX to the changes, with its marriage, and the identities that it shows to be malicious.
func (in *Intake) collectRow(changes *db.Changes, e *atx.Effects, received int64) {
	e.Row.Received = received
	e.Row.Validity = in.validity
	if proof, accused := in.accusations.Peek(e.Row.NodeID); accused {
		changes.Malicious = append(changes.Malicious, proof)
	}
	changes.ATXs = append(changes.ATXs, db.ATX{Row: e.Row, Version: e.Version, Blob: e.Blob, Posts: e.Posts})
	if e.Marriage != nil {
		changes.Marriage = e.Marriage
		if len(e.Marriage.Malicious) > 0 {
			changes.Suspects = append(changes.Suspects, db.Suspect{
				Nodes: e.Marriage.Malicious, Set: e.Marriage.ID, ATX: e.Row.ID, Received: received,
			})
		}
	}
	// The signer is malicious without a marriage set, so only the cache of active ATXs must learn of it.
	if e.CacheMalicious {
		changes.Suspects = append(changes.Suspects, db.Suspect{
			Nodes: []wire.NodeID{e.Row.NodeID}, ATX: e.Row.ID, Received: received,
		})
	}
}

// collectPoets adds the PoET proofs of an accepted ATX to the changes. Most ATXs of a batch have the same few.
func (in *Intake) collectPoets(changes *db.Changes, m *atx.Message) {
	for _, ref := range m.Dependencies(in.rules.Params.Golden).Poets {
		if !slices.Contains(changes.Poets, ref) {
			changes.Poets = append(changes.Poets, ref)
		}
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
