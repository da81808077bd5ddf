package outbox

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// lane relays some of the subjects, so that a slow or full stream delays no other lane.
type lane struct {
	*Relay
	// others selects all subjects but these.
	others   bool
	subjects []string
	notify   actor.Signal
}

func (r *Relay) newLanes() []*lane {
	round, lasting := contract.UrgentSubjects()
	lanes := []*lane{
		{subjects: round},
		{subjects: lasting},
		{others: true, subjects: slices.Concat(round, lasting)},
	}
	for _, l := range lanes {
		l.Relay = r
	}
	return lanes
}

func (l *lane) relays(m contract.Outgoing) bool {
	return slices.Contains(l.subjects, m.Subject) != l.others
}

// run relays until ctx ends.
func (l *lane) run(ctx context.Context) {
	for range l.notify.Every(ctx, actor.Never) {
		if _, err := l.flush(ctx); err != nil && ctx.Err() == nil {
			l.mayHaveRows.Notify()
			l.log.Warn("publishing the outbox failed; retrying", telemetry.KeySchema, l.db.Schema(),
				telemetry.KeyErr, err)
		}
	}
}

// flush tries each pending row once, so that a rejected message neither blocks the others
// nor causes an endless loop.
func (l *lane) flush(ctx context.Context) (int, error) {
	sent := 0
	after := int64(0)
	for {
		rows, err := l.read(ctx, after)
		if err != nil || len(rows) == 0 {
			return sent, err
		}
		after = rows[len(rows)-1].id
		n, err := l.publish(ctx, rows)
		sent += n
		if err != nil || len(rows) < l.batch {
			return sent, err
		}
	}
}

type row struct {
	id          int64
	subject     string
	body        []byte
	traceparent string
}

// messageID includes a checksum, because a database that was restored or has failed over uses its last ids again. The
// stream would drop the new messages as duplicates.
func (r row) messageID(schema string) string {
	return fmt.Sprintf("%s.%d.%08x", schema, r.id, crc32.ChecksumIEEE(r.body))
}

func (l *lane) read(ctx context.Context, after int64) ([]row, error) {
	return store.Query[row](ctx, l.db, statement("unsent"), after, l.subjects, l.batch, l.others).
		Into(func(r *row) []any { return []any{&r.id, &r.subject, &r.body, &r.traceparent} }).All()
}

func (l *lane) publish(ctx context.Context, rows []row) (int, error) {
	messages := make([]bus.StreamMessage, len(rows))
	for i, m := range rows {
		messages[i] = bus.StreamMessage{
			ID:          m.messageID(l.db.Schema()),
			Traceparent: m.traceparent,
			Outgoing:    contract.Outgoing{Subject: m.subject, Body: m.body},
		}
	}
	errs := l.to.Publish(ctx, messages)
	sent := make([]int64, 0, len(rows))
	for i, err := range errs {
		if err == nil {
			sent = append(sent, rows[i].id)
		}
	}
	l.failed.Add(float64(len(rows) - len(sent)))
	if len(sent) > 0 {
		// Mark published rows also if the service is stopping, to avoid duplicates.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
		defer cancel()
		if err := store.Exec(ctx, l.db, statement("mark_sent"), sent); err != nil {
			return 0, err
		}
		l.published.Add(float64(len(sent)))
	}
	busIsUnusable := len(sent) == 0 &&
		(ctx.Err() != nil || errors.Is(errs[0], bus.Unavailable) || errors.Is(errs[0], bus.DeadlineExceeded))
	if busIsUnusable {
		return 0, errs[0] // later rows would fail, too
	}
	if err := errors.Join(errs...); err != nil {
		l.mayHaveRows.Notify()
		l.log.Warn("outbox messages rejected; they stay", telemetry.KeySchema, l.db.Schema(),
			"count", len(rows)-len(sent), telemetry.KeyErr, err)
	}
	return len(sent), nil
}
