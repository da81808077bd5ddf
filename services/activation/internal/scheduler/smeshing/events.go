package smeshing

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
)

// event returns an event of the identity. key gives it the same ID when a step is repeated after a crash.
func (i *identity) event(key string, body events.Body) (contract.Outgoing, error) {
	return events.New(contract.ActivationService, i.now(), i.id.String()+"/"+key, body)
}

// emitTx adds an event to the outbox.
func (i *identity) emitTx(ctx context.Context, tx pgx.Tx, key string, body events.Body) error {
	event, err := i.event(key, body)
	if err != nil {
		return err
	}
	return outbox.AddTx(ctx, tx, event)
}

// emit publishes an event that belongs to no transaction. A failure is only logged.
func (r *reporter) emit(ctx context.Context, key string, body events.Body) {
	event, err := r.event(key, body)
	if err == nil {
		err = r.retryIfHung(ctx, "event", func(ctx context.Context) error {
			_, err := r.eventWriter.Do(ctx, event)
			return err
		})
	}
	if err != nil && ctx.Err() == nil {
		r.log.Warn("event not published", "err", err)
	}
}

// saveEvents adds the events of many workers to the outbox. The batcher requires a result for each.
func (s *Smesher) saveEvents(ctx context.Context, messages []contract.Outgoing) ([]struct{}, error) {
	defer s.deps.NotifyOutbox()
	err := store.InTx(ctx, s.deps.DB, func(tx pgx.Tx) error { return outbox.AddTx(ctx, tx, messages...) })
	return make([]struct{}, len(messages)), err
}

// ReportDownload emits the event that a PoET's proof was stored.
func (s *Smesher) ReportDownload(address, round string, leaves uint64) {
	ctx, cancel := context.WithTimeout(context.Background(), 10*time.Second)
	defer cancel()
	event, err := events.New(contract.ActivationService, s.now(), address+"/"+round, &events.PoetProofDownloaded{
		URL: address, Round: round, Ticks: leaves / s.cfg.Network.TickSize,
	})
	if err == nil {
		_, err = s.eventWriter.Do(ctx, event)
	}
	if err != nil {
		s.deps.Log.Warn("event not published", "err", err)
	}
}
