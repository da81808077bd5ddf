package smeshing

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// emitTx adds events to the outbox. key gives them the same IDs when a step is repeated after a
// crash.
func (w *worker) emitTx(ctx context.Context, tx pgx.Tx, key string, bodies ...events.Body) error {
	return addEvents(ctx, tx, w.now(), w.id.String()+"/"+key, bodies...)
}

func addEvents(ctx context.Context, tx pgx.Tx, at time.Time, key string, bodies ...events.Body) error {
	messages := make([]contract.Outgoing, len(bodies))
	for i, body := range bodies {
		var err error
		if messages[i], err = events.New(contract.ActivationService, at, key, body); err != nil {
			return err
		}
	}
	return outbox.AddTx(ctx, tx, messages...)
}

// emit publishes events that are not part of a step, best-effort.
func (w *worker) emit(ctx context.Context, key string, bodies ...events.Body) {
	err := store.InTx(ctx, w.deps.DB, func(tx pgx.Tx) error { return w.emitTx(ctx, tx, key, bodies...) })
	if err != nil && ctx.Err() == nil {
		w.log.Warn("event not published", "err", err)
	}
	w.deps.NotifyOutbox()
}

// Downloaded publishes that a PoET's proof was stored.
func (s *Smesher) Downloaded(address, round string, leaves uint64) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	err := store.InTx(ctx, s.deps.DB, func(tx pgx.Tx) error {
		return addEvents(ctx, tx, s.deps.Clock.Now(), address+"/"+round, &events.PoetProofDownloaded{
			URL: address, Round: round, Ticks: leaves / s.cfg.Network.TickSize,
		})
	})
	if err != nil {
		s.deps.Log.Warn("event not published", "err", err)
	}
	s.deps.NotifyOutbox()
}

const saveStep = `INSERT INTO steps AS s (node_id, name, step, publish_epoch, until, message, remote)
	SELECT $1, $2, $3, $4, $5, $6, $9 FROM lease WHERE name = $7 AND term = $8
	ON CONFLICT (node_id) DO UPDATE SET name = excluded.name, step = excluded.step,
	publish_epoch = excluded.publish_epoch,
		until = excluded.until, message = excluded.message, remote = excluded.remote,
		since = CASE WHEN s.step = excluded.step AND s.publish_epoch = excluded.publish_epoch THEN s.since ELSE
	clock_timestamp() END`

// MarkStopped stores that identities wait for an operator.
func (s *Smesher) MarkStopped(ctx context.Context, ids []wire.NodeID) error {
	_, err := s.deps.DB.Exec(ctx,
		`INSERT INTO steps AS s (node_id, name, step) SELECT *, $3 FROM unnest($1::bytea[], $2::text[])
		ON CONFLICT (node_id) DO UPDATE SET step = excluded.step, publish_epoch = 0, until = 0, message = '',
		since = clock_timestamp()
		WHERE s.step <> excluded.step`,
		store.Column(ids, func(id *wire.NodeID) []byte { return id[:] }),
		store.Column(ids, func(id *wire.NodeID) string { return s.deps.Name(*id) }),
		string(read.StepStopped))
	if err != nil {
		return fmt.Errorf("store stopped identities: %w", err)
	}
	return nil
}

// setStep stores the identity's step, for operators.
func (w *worker) setStep(ctx context.Context, step read.Step, publish wire.EpochID, until time.Time) {
	w.writeStep(ctx, step, publish, until, "")
}

// setMessage stores why the identity does not advance.
func (w *worker) setMessage(ctx context.Context, reason error) {
	_, err := w.deps.DB.Exec(ctx, `INSERT INTO steps AS s (node_id, name, step, message) SELECT $1, $2, $3, $4
		FROM lease WHERE name = $5 AND term = $6
		ON CONFLICT (node_id) DO UPDATE SET message = excluded.message, step = CASE s.step WHEN 'stopped' THEN
		excluded.step ELSE s.step END`,
		w.id[:], w.deps.Name(w.id), string(cmp.Or(w.lastStep, read.StepWaitWindow)), fmt.Sprintf("%.500s", reason),
		w.lease, int64(w.term))
	if err != nil && ctx.Err() == nil {
		w.log.Warn("storing message of identity failed", "err", err)
	}
}

func (w *worker) writeStep(ctx context.Context, step read.Step, publish wire.EpochID, until time.Time, message string) {
	w.position.Store(&position{step, publish})
	var nanos int64
	if !until.IsZero() {
		nanos = until.UnixNano()
	}
	_, err := w.deps.DB.Exec(ctx, saveStep, w.id[:], w.deps.Name(w.id), string(step), int64(publish), nanos, message,
		w.lease, int64(w.term), w.remote())
	if err != nil && ctx.Err() == nil {
		w.log.Warn("storing step of identity failed", "err", err)
	}
	if w.lastStep != step {
		w.lastStep = step
		w.log.Info("identity step changed", "step", string(step), "publish", publish, "until", until)
	}
}
