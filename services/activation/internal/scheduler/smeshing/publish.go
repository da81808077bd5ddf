package smeshing

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// publish waits for an ATX's epoch and for the sync, and then signs and submits the ATX (spec 04 §5.11). While the ATX
// must be withheld, the identity registers for its next ATX nevertheless.
func (w *worker) publish(ctx context.Context, local *localATX, progress *progress) error {
	epochStart := w.times().EpochStart(local.Publish)
	if w.now().Before(epochStart) {
		w.status.setStep(ctx, read.StepWaitPublish, local.Publish, epochStart)
		if err := w.sharedTimers.Sleep(ctx, w.deps.Clock, epochStart); err != nil {
			return err
		}
	}
	// The identity may have an ATX in the current epoch that only the peers know.
	evidenceDue := w.evidenceDeadline(local.Publish)
	for !w.deps.HasCurrentATXs() || w.deps.AwaitsEvidence() && w.now().Before(evidenceDue) {
		if err := w.registerOnWithheld(ctx, local, progress); err != nil {
			return err
		}
		if err := w.pauseForSync(ctx); err != nil {
			return err
		}
	}
	err := w.signAndSubmit(ctx, local, progress.challenge)
	switch {
	case errors.Is(err, errSigningInactive):
		registerErr := w.registerOnWithheld(ctx, local, progress)
		return errors.Join(err, registerErr)
	case endsChallenge(err):
		deleteErr := w.backup.deleteATX(local.ID)
		return errors.Join(err, deleteErr)
	}
	return err
}

// evidenceDeadline returns until when an ATX that is ready now waits for a peer that is in the network. A node cannot
// tell a restart from a snapshot of its machine, so it waits. But its records are probably intact, and others that fall
// silent must not cost it the ATX. So it waits for only half of the time that is left.
func (w *worker) evidenceDeadline(publish wire.EpochID) time.Time {
	now := w.now()
	timeLeft := w.times().PublishEnds(publish).Sub(now)
	return now.Add(timeLeft/2 - pollInterval)
}

// signAndSubmit validates an ATX, signs it, stores it, and submits it to gossip. It is idempotent. The stored challenge
// is the ATX's own, or its successor's if the ATX was withheld, or nil.
func (w *worker) signAndSubmit(ctx context.Context, local *localATX, stored *challenge) error {
	// All identities that have waited for their epoch or for the sync arrive here at the same moment.
	var record *signing.Record
	err := w.throttled(ctx, "signing record", func(ctx context.Context) (err error) {
		record, err = guard.Stored(ctx, w.deps.DB, w.id)
		return err
	})
	if err != nil {
		return err
	}
	signedBefore := record.EndsWith(w.genesisID[:], signing.Link{Publish: local.Publish, ID: local.ID})
	if signedBefore {
		err = w.checkSignedATX(ctx, local)
	} else {
		err = w.checkUnsignedATX(ctx, local, stored)
	}
	if err != nil {
		return err
	}

	w.status.setStep(ctx, read.StepPublish, local.Publish, time.Time{}) // the step has no known end
	if record.State() != signing.Active {
		return fmt.Errorf("%w: %s", errSigningInactive, record.Reason.Message())
	}
	duty := w.duties.Begin()
	defer duty.End()
	if err := w.signATX(ctx, local); err != nil {
		return err
	}
	if err := w.storeATX(ctx, local); err != nil {
		return err
	}
	if err := w.submitToGossip(ctx, local, stored); err != nil {
		return err
	}
	duty.Fulfil()
	return nil
}

// checkSignedATX validates an ATX that the guard has signed. The next ATX can build only on this one, so it never
// expires, and no error lets the worker drop it.
func (w *worker) checkSignedATX(ctx context.Context, local *localATX) error {
	_, err := w.validateATX(ctx, local)
	if errors.Is(err, errPermanent) || errors.Is(err, atx.ErrMissing) {
		return fmt.Errorf("%w: %s", errLastATXMissing, err.Error()) // not wrapped, so that endsChallenge is false
	}
	return err
}

// checkUnsignedATX fails if an ATX is invalid or expired. A withheld ATX expires only with the challenge that needs it.
func (w *worker) checkUnsignedATX(ctx context.Context, local *localATX, stored *challenge) error {
	lastUsefulEpoch := local.Publish
	if stored.buildsOn(local) {
		lastUsefulEpoch = stored.Publish
	}
	if lastUsefulEpoch < w.currentEpoch() {
		return atx.ErrChallengeExpired
	}
	_, err := w.validateATX(ctx, local)
	return err
}

// validateATX validates an ATX as if it were signed, without storing it. It returns the row that the ATX would get, or
// nil if the ATX is stored already.
func (w *worker) validateATX(ctx context.Context, local *localATX) (*atx.Row, error) {
	outcome, err := w.atxValidator.Do(ctx, w.intakeItem(local))
	// An imported challenge may refer to a PoET proof that this node has never downloaded.
	if err == nil && len(outcome.Missing.Poets) > 0 {
		if downloaded := w.downloadChosenProof(ctx); downloaded {
			outcome, err = w.atxValidator.Do(ctx, w.intakeItem(local))
		}
	}
	switch {
	case err != nil:
		return nil, err
	case outcome.Action == validation.Unknown: // a retry may decide it
		return nil, fmt.Errorf("validate ATX %v: %w", local.ID, outcome.Err)
	case outcome.Action != validation.Accept:
		return nil, fmt.Errorf("%w: ATX %v is invalid: %w", errPermanent, local.ID, outcome.Err)
	case outcome.Effects == nil: // it is stored already
		return nil, nil
	// Storing the ATX would mark its signer as malicious.
	case outcome.Effects.CacheMalicious:
		return nil, fmt.Errorf("%w: ATX %v would be malfeasance", errPermanent, local.ID)
	}
	return outcome.Effects.Row, nil
}

func (s *Smesher) intakeItem(local *localATX) intake.Item {
	return intake.Item{Blob: local.Blob, Source: atx.Source{Local: true}, Received: s.now()}
}

// storeATX validates and stores a signed ATX, in the same way as an ATX from a peer.
func (w *worker) storeATX(ctx context.Context, local *localATX) error {
	if err := w.failpoint("before store"); err != nil {
		return err
	}
	outcome, err := w.atxWriter.Do(ctx, w.intakeItem(local))
	if err == nil && outcome.Action != validation.Accept {
		err = outcome.Err
	}
	if err != nil {
		return fmt.Errorf("store ATX %v: %w", local.ID, err)
	}
	return w.failpoint("after store")
}

// submitToGossip adds an ATX and its event to the outbox, and deletes the progress that led to it, in one transaction.
func (w *worker) submitToGossip(ctx context.Context, local *localATX, stored *challenge) error {
	message, err := contract.GossipOut(contract.TopicATX).Outgoing(local.Blob)
	if err != nil {
		return err
	}
	epochEnd := w.times().PublishEnds(local.Publish)
	err = w.store.fencedTx(ctx, "publish", func(tx pgx.Tx) error {
		if err := outbox.AddTx(ctx, tx, message); err != nil {
			return err
		}
		event := &events.ATXPublished{
			Node: w.id, Publish: local.Publish, ID: local.ID, Wait: epochEnd.Sub(w.now()), Until: epochEnd,
		}
		if err := w.emitTx(ctx, tx, fmt.Sprint(local.Publish), event); err != nil {
			return err
		}
		if stored.buildsOn(local) {
			// The stored challenge is for the next ATX, so it loses only its copy of this one.
			return store.Exec(ctx, tx, statement("clear_withheld"), w.id)
		}
		return w.store.deleteChallenge(ctx, tx)
	})
	if err != nil {
		return err
	}
	w.metrics.published.Inc()
	w.status.setStep(ctx, read.StepPublished, local.Publish, epochEnd)
	return nil
}
