package outbox

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

const (
	// retryPause is the time after which rows that were not delivered are tried again.
	retryPause = 2 * time.Second
	// quietFailures is how many failures in a row are not logged. Gossip stops first, and restarts without a warning.
	quietFailures = 2
)

// Relay delivers the outbox of one service.
type Relay struct {
	db   *store.DB
	conn *bus.Conn
	log  *slog.Logger
	// batch is how many rows are delivered at a time.
	batch     int
	gossipTTL time.Duration
	// pollInterval is the interval of checks for rows that no Notify announced.
	pollInterval time.Duration
	// newGossip and newEvents are notified of committed rows, and mayHaveRows of those that a failure has left.
	newGossip, newEvents, mayHaveRows actor.Signal
	// failingSince is nil if the last batch for gossip was published.
	failingSince atomic.Pointer[time.Time]
	// lastErr is nil if the last delivery has succeeded.
	lastErr atomic.Pointer[error]

	published prometheus.Counter
	failed    prometheus.Counter
	pending   pending
}

// New returns a relay for the schema that db writes. log and registry may be nil.
func New(
	db *store.DB, conn *bus.Conn, pollInterval time.Duration, log *slog.Logger, registry prometheus.Registerer,
) *Relay {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	r := &Relay{db: db, conn: conn, batch: 256, gossipTTL: gossipTTL, pollInterval: pollInterval, log: log}
	r.register(registry)
	return r
}

func (r *Relay) register(registry prometheus.Registerer) {
	prefix := "smeshery_" + strings.ReplaceAll(r.db.Schema(), "-", "_") + "_outbox_"
	r.published = metric.Counter(registry, prefix+"published_total",
		"Messages that were passed to gossip or to the feed of events.")
	r.failed = metric.Counter(registry, prefix+"failed_total", "Failed publish attempts.")
	metric.GaugeFunc(registry, prefix+"pending_rows", "Unpublished outbox rows.", func() float64 {
		return float64(r.pending.rows.Load())
	})
	metric.GaugeFunc(registry, prefix+"oldest_seconds", "Age of the oldest unpublished outbox row.",
		r.pending.age)
}

// Notify notifies the relay of committed rows. It never blocks.
func (r *Relay) Notify() {
	r.newGossip.Notify()
	r.newEvents.Notify()
}

// NotifyOfEvents is Notify for a caller that has added no gossip messages. It saves a statement.
func (r *Relay) NotifyOfEvents() { r.newEvents.Notify() }

// Run delivers rows until ctx ends. Errors are logged and retried; it does not return them.
func (r *Relay) Run(ctx context.Context) error {
	running, ctx := actor.NewGroup(ctx)
	defer running.Stop()
	health.Of(r.log).Until(ctx).Watch(r.findStuck)
	running.Spawn(func() { r.follow(ctx, &r.newGossip, r.publishGossip) })
	running.Spawn(func() { r.follow(ctx, &r.newEvents, r.moveEvents) })
	r.poll(ctx)
	return nil
}

// maxWait is how long a row may wait until it counts as stuck.
const maxWait = 30 * time.Second

func (r *Relay) findStuck() []health.Finding {
	stuck := health.Finding{Code: health.MessagesStuck, Value: r.pending.age()}
	if stuck.Value <= maxWait.Seconds() {
		return nil
	}
	if err := r.lastErr.Load(); err != nil {
		stuck.Err = *err
	}
	return []health.Finding{stuck}
}

// deliverBatch delivers the oldest rows of one kind, and returns their number. Without an error, less than a batch
// means that none are left.
type deliverBatch func(context.Context) (int, error)

// follow delivers the rows of one kind at each notification, until ctx ends.
func (r *Relay) follow(ctx context.Context, added *actor.Signal, deliver deliverBatch) {
	failures := 0
	for range added.Every(ctx, actor.Never) {
		_, err := r.drain(ctx, deliver)
		if err == nil || ctx.Err() != nil {
			if failures > 0 {
				r.lastErr.Store(nil)
			}
			failures = 0
			continue
		}
		failures++
		r.lastErr.Store(&err)
		r.failed.Inc()
		r.mayHaveRows.Notify()
		if failures > quietFailures {
			r.log.Warn("publishing the outbox failed; retrying", telemetry.KeySchema, r.db.Schema(),
				telemetry.KeyErr, err)
		}
		_ = actor.Sleep(ctx, retryPause) // the loop checks ctx
	}
}

func (r *Relay) drain(ctx context.Context, deliver deliverBatch) (total int, _ error) {
	for {
		n, err := deliver(ctx)
		total += n
		r.published.Add(float64(n))
		if err != nil || n < r.batch {
			return total, err
		}
	}
}

// Flush moves all events to the feed. A service calls it before it stops. Gossip may have stopped by then, so its
// messages are left to the next relay.
func (r *Relay) Flush(ctx context.Context) error {
	_, err := r.drain(ctx, r.moveEvents)
	return err
}
