package payout

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/client/coins"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/rewards"
)

const (
	// maxPending is what nodes propose for one account in three layers.
	maxPending = 300
	// maxRefusals is how often in a row the node may refuse. A refusal can come from a block that it has just executed.
	maxRefusals     = 3
	maxPollInterval = 10 * time.Second
)

// Progress counts the rows of a batch.
type Progress struct {
	// Ended is the number of rows that are neither Unpaid nor Pending.
	Ended, Rows int
	// Obstacle is the error that Run is waiting out, or nil.
	Obstacle error
}

// Run pays until no row is Unpaid or Pending, and waits out a node that is down. It returns nil even if some rows are
// not Final, so read the Report. It calls show, which may be nil, several times in each layer.
func (b *Batch) Run(ctx context.Context, show func(Progress)) error {
	if err := b.preview.Cost.CoveredBy(b.preview.Balance); err != nil {
		return err
	}
	limits := runLimits{timeout: b.cfg.Timeout, lastAdvance: time.Now()}
	for {
		err := b.step(ctx)
		if err := cmp.Or(ctx.Err(), limits.checkError(err)); err != nil {
			return err
		}
		progress := b.progress(err)
		if show != nil {
			show(progress)
		}
		if err == nil && progress.Ended == progress.Rows {
			return b.end()
		}
		if stalled := limits.checkAdvance(b.chain.used + b.chain.passed); stalled != nil {
			return errors.Join(stalled, err)
		}
		if err := actor.Sleep(ctx, min(b.cfg.Node.LayerDuration/6, maxPollInterval)); err != nil {
			return err
		}
	}
}

// runLimits decides when a run gives up.
type runLimits struct {
	timeout     time.Duration
	refusals    int
	reached     uint64
	lastAdvance time.Time
}

// checkError returns the error of a step, unless the step is worth repeating.
func (l *runLimits) checkError(err error) error {
	if err == nil {
		l.refusals = 0
	} else if errors.Is(err, coins.ErrRefused) {
		l.refusals++
	}
	_, isDelivery := errors.AsType[deliveryError](err)
	if l.refusals < maxRefusals && (isDelivery || errors.Is(err, coins.ErrUnavailable)) {
		return nil
	}
	return err
}

// checkAdvance returns ErrStalled if a position has not grown for too long.
func (l *runLimits) checkAdvance(position uint64) error {
	if position > l.reached {
		l.reached, l.lastAdvance = position, time.Now()
	}
	if l.timeout > 0 && time.Since(l.lastAdvance) > l.timeout {
		return fmt.Errorf("%w: no payment has advanced for %v", ErrStalled, l.timeout)
	}
	return nil
}

func (b *Batch) progress(obstacle error) Progress {
	p := Progress{Rows: len(b.rows.sorted), Obstacle: obstacle}
	for _, row := range b.rows.sorted {
		if state := b.stateOf(row.rowKey); state != Unpaid && state != Pending {
			p.Ended++
		}
	}
	return p
}

func (b *Batch) end() error {
	if !b.ledger.isUnfinished[b.cfg.Name] {
		return nil
	}
	return errors.Join(b.note(record{Ended: b.cfg.Name}), b.journal.save())
}

// step reads the outcomes, and then submits in the order of the nonces. It stops at the first error, because a later
// transaction would overtake that one.
func (b *Batch) step(ctx context.Context) error {
	if err := b.refresh(ctx, nil); err != nil {
		return err
	}
	if err := b.journal.save(); err != nil {
		return err
	}
	if err := b.submitPending(ctx); err != nil {
		return err
	}
	return b.submitUnpaid(ctx)
}

// submitPending gives the node the transactions that it lacks, and replaces those with a lower gas price.
func (b *Batch) submitPending(ctx context.Context) (err error) {
	for _, t := range b.ledger.pending(b.chain.used) {
		if t.Batch == b.cfg.Name && t.GasPrice < b.cfg.GasPrice {
			if t, err = b.sign(t.rowKey, t.Nonce); err != nil {
				return err
			}
		}
		if nodeLacksIt := !t.isDelivered || t.Nonce >= b.chain.account.Nonce; nodeLacksIt {
			if err := b.deliver(ctx, t); err != nil {
				return err
			}
		}
	}
	return nil
}

func (b *Batch) submitUnpaid(ctx context.Context) error {
	for _, row := range b.rows.sorted {
		if b.nextNonce()-b.chain.used >= maxPending {
			break
		}
		if b.stateOf(row.rowKey) != Unpaid {
			continue
		}
		b.signings[row.rowKey]++
		t, err := b.sign(row.rowKey, b.nextNonce())
		if err != nil {
			return err
		}
		if err := b.deliver(ctx, t); err != nil {
			return err
		}
	}
	return nil
}

// sign returns a transaction that is in the journal.
func (b *Batch) sign(row rowKey, nonce uint64) (*transaction, error) {
	tx, err := b.spend(row, nonce)
	if err != nil {
		return nil, err
	}
	t, err := b.noteSigned(row, nonce, tx.GasPrice, b.cfg.Node.Sign(tx))
	if err != nil {
		return nil, err
	}
	return t, b.journal.save()
}

// deliveryError is a failed submission, which is safe to repeat.
type deliveryError struct{ error }

// Unwrap returns the node's error.
func (e deliveryError) Unwrap() error { return e.error }

func (b *Batch) deliver(ctx context.Context, t *transaction) error {
	if err := b.cfg.Node.Deliver(ctx, t.Raw); err != nil {
		return deliveryError{fmt.Errorf("submitting %s to %s with nonce %d: %w",
			rewards.Coins(t.Amount), t.Recipient, t.Nonce, err)}
	}
	t.isDelivered = true
	return nil
}
