package outbox

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// Publisher publishes messages to their streams. *bus.Conn implements it.
type Publisher interface {
	// Publish returns an error for each message; nil if its stream has stored it.
	Publish(ctx context.Context, messages []bus.StreamMessage) []error
}

// Sent rows are stored for retention. Rows that were not sent are tried again after retryPause.
const retention, retryPause = time.Hour, 2 * time.Second

// Relay publishes the outbox of one service.
type Relay struct {
	db    *store.DB
	to    Publisher
	log   *slog.Logger
	lanes []*lane
	// batch is how many rows are published at a time.
	batch int
	// pollInterval is the interval of checks for rows that no Notify announced.
	pollInterval time.Duration
	// mayHaveRows is notified when a lane may have left rows.
	mayHaveRows actor.Signal

	published prometheus.Counter
	failed    prometheus.Counter
	pending   pending
}

// New returns a relay for the schema that db writes. log and registry may be nil.
func New(
	db *store.DB, to Publisher, pollInterval time.Duration, log *slog.Logger, registry prometheus.Registerer,
) *Relay {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	r := &Relay{db: db, to: to, batch: 256, pollInterval: pollInterval, log: log}
	r.lanes = r.newLanes()
	r.register(registry)
	return r
}

func (r *Relay) register(registry prometheus.Registerer) {
	prefix := "smeshery_" + strings.ReplaceAll(r.db.Schema(), "-", "_") + "_outbox_"
	r.published = metric.Counter(registry, prefix+"published_total", "Messages stored in a stream.")
	r.failed = metric.Counter(registry, prefix+"failed_total", "Failed publish attempts.")
	metric.GaugeFunc(registry, prefix+"pending_rows", "Unpublished outbox rows.", func() float64 {
		return float64(r.pending.rows.Load())
	})
	metric.GaugeFunc(registry, prefix+"oldest_seconds", "Age of the oldest unpublished outbox row.",
		r.pending.age)
}

// Notify notifies the relay of committed rows. It never blocks.
func (r *Relay) Notify() {
	for _, l := range r.lanes {
		l.notify.Notify()
	}
}

// NotifyOf is Notify for a caller that knows the messages. It saves the other lanes a statement.
func (r *Relay) NotifyOf(messages ...contract.Outgoing) {
	for _, l := range r.lanes {
		if slices.ContainsFunc(messages, l.relays) {
			l.notify.Notify()
		}
	}
}

// Run publishes rows until ctx ends. Errors of Postgres and NATS are logged and retried;
// it does not return them.
func (r *Relay) Run(ctx context.Context) error {
	running, ctx := actor.NewGroup(ctx)
	defer running.Stop()
	for _, l := range r.lanes {
		running.Spawn(func() { l.run(ctx) })
	}
	running.Spawn(func() { r.poll(ctx) })
	for range actor.Every(ctx, retention/10) {
		if err := r.prune(ctx); err != nil && ctx.Err() == nil {
			r.log.Warn("deleting sent outbox rows failed", telemetry.KeySchema, r.db.Schema(), telemetry.KeyErr, err)
		}
	}
	return nil
}

// Flush publishes all pending rows and returns how many were published. A service calls it
// before it stops.
func (r *Relay) Flush(ctx context.Context) (int, error) {
	var flushing actor.Group
	sent := make([]int, len(r.lanes))
	errs := make([]error, len(r.lanes))
	for i, l := range r.lanes {
		flushing.Spawn(func() { sent[i], errs[i] = l.flush(ctx) })
	}
	flushing.Join()
	total := 0
	for _, n := range sent {
		total += n
	}
	return total, errors.Join(errs...)
}

func (r *Relay) prune(ctx context.Context) error {
	return store.Exec(ctx, r.db, statement("prune"), retention.Seconds())
}
