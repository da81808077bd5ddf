package smeshing

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/wire"
)

// event returns an event of the identity. key gives it the same ID when a step is repeated after a crash.
func (w *worker) event(key string, body events.Body) (contract.Outgoing, error) {
	return events.New(contract.ActivationService, w.now(), w.id.String()+"/"+key, body)
}

// emitTx adds an event to the outbox.
func (w *worker) emitTx(ctx context.Context, tx pgx.Tx, key string, body events.Body) error {
	m, err := w.event(key, body)
	if err != nil {
		return err
	}
	return outbox.AddTx(ctx, tx, m)
}

// emit publishes an event that is not part of a step, best-effort.
func (w *worker) emit(ctx context.Context, key string, body events.Body) {
	m, err := w.event(key, body)
	if err == nil {
		err = w.inTime(ctx, "event", func(ctx context.Context) error {
			_, err := w.emitting.Do(ctx, m)
			return err
		})
	}
	if err != nil && ctx.Err() == nil {
		w.log.Warn("event not published", "err", err)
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
func (w *worker) setStep(ctx context.Context, step read.Step, publish wire.EpochID, until time.Time) {
	w.writeStep(ctx, step, publish, until, "")
}

// setMessage stores why the identity does not advance. The reason may quote a server, so it is made a short text.
func (w *worker) setMessage(ctx context.Context, reason error) {
	w.written = stepRow{}
	message := strings.NewReplacer("\x00", "?", "\n", "; ").Replace(fmt.Sprintf("%.500s", reason))
	err := w.inTime(ctx, "message", func(ctx context.Context) error {
		return store.Exec(ctx, w.deps.DB, statement("save_message"), w.id, w.deps.Name(w.id), string(cmp.Or(w.lastStep,
			read.StepWaitWindow)), strings.ToValidUTF8(message, "?"), w.lease, w.term)
	})
	if err != nil && ctx.Err() == nil {
		w.log.Warn("storing message of identity failed", "err", err)
	}
}

// stepRow is a row of steps; until is in nanoseconds.
type stepRow struct {
	position
	w       *worker
	until   int64
	message string
	remote  bool
}

func (w *worker) writeStep(ctx context.Context, step read.Step, publish wire.EpochID, until time.Time, message string) {
	row := stepRow{position: position{step, publish}, w: w, message: message, remote: w.remote()}
	if !until.IsZero() {
		row.until = until.UnixNano()
	}
	if row == w.written {
		return
	}
	w.position.Store(&row.position)
	err := w.inTime(ctx, "step", func(ctx context.Context) error {
		_, err := w.stepping.Do(ctx, row)
		return err
	})
	if w.written = row; err != nil {
		if w.written = (stepRow{}); ctx.Err() == nil {
			w.log.Warn("storing step of identity failed", "err", err)
		}
	}
	if w.lastStep != step {
		w.lastStep = step
		w.log.Info("identity step changed", "step", string(step), "publish", publish, "until", until)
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
