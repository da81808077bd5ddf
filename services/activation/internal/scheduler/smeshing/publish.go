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
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/validator/intake"
)

// publish waits for an ATX's epoch, and releases it (spec 04 §5.11). While the identity may not sign, it registers
// for the next ATX nevertheless.
func (w *worker) publish(ctx context.Context, a *localATX, rows *rows) error {
	start := w.times().EpochStart(a.Publish)
	if w.now().Before(start) {
		w.status.setStep(ctx, read.StepWaitPublish, a.Publish, start)
		if err := w.sleepers.Sleep(ctx, w.deps.Clock, start); err != nil {
			return err
		}
	}
	// The identity may have an ATX in the present epoch that only peers know.
	for !w.deps.Listed() {
		if err := w.registerAhead(ctx, a, rows); err != nil {
			return err
		}
		if err := w.pauseForSync(ctx); err != nil {
			return err
		}
	}
	err := w.release(ctx, a, rows.challenge)
	switch {
	case errors.Is(err, errInactive):
		return errors.Join(err, w.registerAhead(ctx, a, rows))
	case isFinal(err):
		return errors.Join(err, w.backup.update(func(b *backup) { b.forget(a) }))
	}
	return err
}

// release validates an ATX, signs it, and submits it to gossip. A repeat is harmless. c may be nil.
//
// The guard lets the next ATX build only on the last one that it has signed. So an ATX is valid and backed up before
// it is signed, and once it is signed it is never dropped, however late it is.
func (w *worker) release(ctx context.Context, a *localATX, c *challenge) error {
	record, err := guard.Stored(ctx, w.deps.DB, w.id)
	if err != nil {
		return err
	}
	signed := record.EndsWith(w.prefix[:], signing.Link{Publish: a.Publish, ID: a.ID})
	needed := a.Publish
	if c.buildsOn(a) {
		needed = c.Publish
	}
	if !signed && needed < w.times().EpochAt(w.now()) {
		return atx.ErrChallengeExpired
	}
	if _, err := w.check(ctx, a); signed && (errors.Is(err, errPermanent) || errors.Is(err, atx.ErrMissing)) {
		return fmt.Errorf("%w: %s", errAwaited, err.Error())
	} else if err != nil {
		return err
	}
	w.status.setStep(ctx, read.StepPublish, a.Publish, time.Time{})
	if record.State() != signing.Active {
		return fmt.Errorf("%w: %s", errInactive, record.Reason.Message())
	}
	if err := w.signATX(ctx, a); err != nil {
		return err
	}
	if err := w.storeLocal(ctx, a); err != nil {
		return err
	}
	return w.submit(ctx, a, c)
}

// check validates an ATX as if it were signed. It returns the ATX's row, or nil if that is stored already.
func (w *worker) check(ctx context.Context, a *localATX) (*atx.Row, error) {
	out, err := w.checking.Do(ctx, w.item(a))
	if err == nil && len(out.Missing.Poets) > 0 && w.downloadProof(ctx) {
		out, err = w.checking.Do(ctx, w.item(a))
	}
	switch {
	case err != nil:
		return nil, err
	case out.Action == validation.Unknown:
		return nil, fmt.Errorf("validate ATX %v: %w", a.ID, out.Err)
	case out.Action != validation.Accept:
		return nil, fmt.Errorf("%w: ATX %v is invalid: %w", errPermanent, a.ID, out.Err)
	case out.Effects == nil:
		return nil, nil
	case out.Effects.CacheMalicious:
		return nil, fmt.Errorf("%w: ATX %v would be malfeasance", errPermanent, a.ID)
	}
	return out.Effects.Row, nil
}

func (s *Smesher) item(a *localATX) intake.Item {
	return intake.Item{Blob: a.Blob, Source: atx.Source{Local: true}, Received: s.now()}
}

// storeLocal has a signed ATX validated and stored like any other.
func (w *worker) storeLocal(ctx context.Context, a *localATX) error {
	if err := w.step("before store"); err != nil {
		return err
	}
	out, err := w.storing.Do(ctx, w.item(a))
	if err == nil && out.Action != validation.Accept {
		err = out.Err
	}
	if err != nil {
		return fmt.Errorf("store ATX %v: %w", a.ID, err)
	}
	return w.step("after store")
}

// submit publishes a stored ATX, and deletes the progress that led to it.
func (w *worker) submit(ctx context.Context, a *localATX, c *challenge) error {
	gossip, err := contract.GossipOut(contract.TopicATX).Outgoing(a.Blob)
	if err != nil {
		return err
	}
	end := w.times().PublishEnds(a.Publish)
	err = w.stored.tx(ctx, "publish", func(tx pgx.Tx) error {
		if err := outbox.AddTx(ctx, tx, gossip); err != nil {
			return err
		}
		if err := w.emitTx(ctx, tx, fmt.Sprint(a.Publish), &events.ATXPublished{
			Node: w.id, Publish: a.Publish, ID: a.ID, Wait: end.Sub(w.now()), Until: end,
		}); err != nil {
			return err
		}
		if !c.buildsOn(a) {
			return w.stored.clear(ctx, tx)
		}
		return store.Exec(ctx, tx, statement("clear_withheld"), w.id)
	})
	if err == nil {
		w.metrics.published.Inc()
		w.status.setStep(ctx, read.StepPublished, a.Publish, end)
	}
	return err
}
