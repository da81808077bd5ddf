package smeshing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/wire"
)

// reporter shows users what an identity does: its step, and its events. Its failures stop no work.
type reporter struct {
	*identity
	// lastStep is the step that was stored last.
	lastStep read.Step
	// written is the identity's row of steps, if it is known.
	written  stepRow
	position *atomic.Pointer[position]
}

// event returns an event of the identity. key gives it the same ID when a step is repeated after a crash.
func (i *identity) event(key string, body events.Body) (contract.Outgoing, error) {
	return events.New(contract.ActivationService, i.now(), i.id.String()+"/"+key, body)
}

// emitTx adds an event to the outbox.
func (i *identity) emitTx(ctx context.Context, tx pgx.Tx, key string, body events.Body) error {
	m, err := i.event(key, body)
	if err != nil {
		return err
	}
	return outbox.AddTx(ctx, tx, m)
}

// emit publishes an event that is not part of a step, best-effort.
func (r *reporter) emit(ctx context.Context, key string, body events.Body) {
	m, err := r.event(key, body)
	if err == nil {
		err = r.inTime(ctx, "event", func(ctx context.Context) error {
			_, err := r.emitting.Do(ctx, m)
			return err
		})
	}
	if err != nil && ctx.Err() == nil {
		r.log.Warn("event not published", "err", err)
	}
}

func (s *Smesher) saveEvents(ctx context.Context, messages []contract.Outgoing) ([]struct{}, error) {
	defer s.deps.NotifyOutbox()
	return make([]struct{}, len(messages)), store.InTx(ctx, s.deps.DB, func(tx pgx.Tx) error {
		return outbox.AddTx(ctx, tx, messages...)
	})
}

// Downloaded publishes that a PoET's proof was stored.
func (s *Smesher) Downloaded(address, round string, leaves uint64) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	m, err := events.New(contract.ActivationService, s.deps.Clock.Now(), address+"/"+round, &events.PoetProofDownloaded{
		URL: address, Round: round, Ticks: leaves / s.cfg.Network.TickSize,
	})
	if err == nil {
		_, err = s.emitting.Do(ctx, m)
	}
	if err != nil {
		s.deps.Log.Warn("event not published", "err", err)
	}
}

// MarkStopped stores that identities wait for an operator.
func (s *Smesher) MarkStopped(ctx context.Context, ids []wire.NodeID) error {
	return store.Exec(ctx, s.deps.DB,
		statement("mark_stopped"),
		ids,
		store.Column(ids, func(id *wire.NodeID) string { return s.deps.Name(*id) }),
		string(read.StepStopped))
}

// setStep stores the identity's step, for operators.
func (r *reporter) setStep(ctx context.Context, step read.Step, publish wire.EpochID, until time.Time) {
	r.writeStep(ctx, step, publish, until, "")
}

// setMessage stores why the identity does not advance. The reason may quote a server, so it is made a short text.
func (r *reporter) setMessage(ctx context.Context, reason error) {
	r.written = stepRow{}
	message := strings.NewReplacer("\x00", "?", "\n", "; ").Replace(fmt.Sprintf("%.500s", reason))
	err := r.inTime(ctx, "message", func(ctx context.Context) error {
		return store.Exec(ctx, r.deps.DB, statement("save_message"), r.id, r.deps.Name(r.id), string(cmp.Or(r.lastStep,
			read.StepWaitWindow)), strings.ToValidUTF8(message, "?"), r.lease, r.term)
	})
	if err != nil && ctx.Err() == nil {
		r.log.Warn("storing message of identity failed", "err", err)
	}
}

// stepRow is a row of steps; until is in nanoseconds.
type stepRow struct {
	position
	w       *identity
	until   int64
	message string
	remote  bool
}

func (r *reporter) writeStep(
	ctx context.Context, step read.Step, publish wire.EpochID, until time.Time, message string,
) {
	row := stepRow{position: position{step, publish}, w: r.identity, message: message, remote: r.remote()}
	if !until.IsZero() {
		row.until = until.UnixNano()
	}
	if row == r.written {
		return
	}
	r.position.Store(&row.position)
	err := r.inTime(ctx, "step", func(ctx context.Context) error {
		_, err := r.stepping.Do(ctx, row)
		return err
	})
	r.written = row
	if err != nil {
		r.written = (stepRow{})
		if ctx.Err() == nil {
			r.log.Warn("storing step of identity failed", "err", err)
		}
	}
	if r.lastStep != step {
		r.lastStep = step
		r.log.Info("identity step changed", "step", string(step), "publish", publish, "until", until)
	}
}

func (s *Smesher) saveSteps(ctx context.Context, rows []stepRow) ([]struct{}, error) {
	_, err := s.deps.DB.Exec(ctx, statement("save_steps"),
		store.Column(rows, func(r *stepRow) []byte { return r.w.id[:] }),
		store.Column(rows, func(r *stepRow) string { return s.deps.Name(r.w.id) }),
		store.Column(rows, func(r *stepRow) string { return string(r.step) }),
		store.Column(rows, func(r *stepRow) int64 { return int64(r.publish) }),
		store.Column(rows, func(r *stepRow) int64 { return r.until }),
		store.Column(rows, func(r *stepRow) string { return r.message }),
		store.Column(rows, func(r *stepRow) bool { return r.remote }),
		store.Column(rows, func(r *stepRow) string { return r.w.lease }),
		store.Column(rows, func(r *stepRow) int64 { return int64(r.w.term) }))
	return make([]struct{}, len(rows)), err
}

// showFailure stores why the identity does not advance. It is halted if the peers lack its last ATX, too.
func (r *reporter) showFailure(ctx context.Context, err error) {
	switch {
	case !errors.Is(err, errAwaited):
		r.setMessage(ctx, err)
	case r.deps.Listed():
		r.writeStep(ctx, read.StepChainBroken, 0, time.Time{}, err.Error())
	default:
		r.setStep(ctx, read.StepWaitSync, 0, time.Time{})
	}
}

// waitForRound reports that the identity is registered.
func (r *reporter) waitForRound(ctx context.Context, c *challenge) {
	ends := r.times().RoundEnds(c.Publish)
	before := r.lastStep
	r.setStep(ctx, read.StepWaitPoet, c.Publish, ends)
	if before != read.StepWaitPoet {
		r.emit(ctx, fmt.Sprint(c.Publish), &events.PoetWaitProof{
			Node: r.id, Publish: c.Publish, Target: c.Publish + 1, Wait: max(0, ends.Sub(r.now())), Until: ends,
		})
	}
}
