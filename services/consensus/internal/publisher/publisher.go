package publisher

import (
	"context"
	"errors"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

const (
	// messageTTL is longer than proposals and votes are useful for.
	messageTTL = 5 * time.Minute
	// maxWaitingBytes limits the messages that gossip has not taken yet. Further ones are dropped.
	maxWaitingBytes = 128 << 20
	// retryPause is the time between a failed request and the next.
	retryPause = 250 * time.Millisecond
	// warnAfter is how long requests may fail without a warning, as they do while gossip reconnects.
	warnAfter = 5 * time.Second
	// stopGrace is how long Stop waits for the last messages.
	stopGrace = time.Second
)

// Metrics outlive a term.
type Metrics struct{ waiting prometheus.Gauge }

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	return &Metrics{metric.Gauge(r, "smeshery_consensus_unpublished_messages",
		"Local votes and proposals that wait for gossip or for peers.")}
}

// Publisher publishes the messages of one term. It is safe for concurrent use.
type Publisher struct {
	conn         *bus.Conn
	log          *slog.Logger
	ctx          context.Context //nolint:containedctx // of the requests, which outlive the calls of Publish
	cancel       context.CancelFunc
	sending      actor.Group
	waitingBytes atomic.Int64
	metrics      *Metrics
}

// New returns a publisher, which must be stopped.
func New(conn *bus.Conn, log *slog.Logger, metrics *Metrics) *Publisher {
	ctx, cancel := context.WithCancel(context.Background())
	return &Publisher{conn: conn, log: log, metrics: metrics, ctx: ctx, cancel: cancel}
}

// Publish has messages of a topic published, in order. It does not block.
func (p *Publisher) Publish(topic contract.GossipTopic, messages ...[]byte) {
	if len(messages) == 0 {
		return
	}
	var size int64
	for _, message := range messages {
		size += int64(len(message))
	}
	if p.waitingBytes.Add(size) > maxWaitingBytes {
		p.waitingBytes.Add(-size)
		p.log.Warn("local messages dropped: queue full", telemetry.KeyTopic, topic, "messages", len(messages))
		return
	}
	p.metrics.waiting.Add(float64(len(messages)))
	p.sending.Spawn(func() {
		defer p.metrics.waiting.Sub(float64(len(messages)))
		defer p.waitingBytes.Add(-size)
		p.send(topic, messages)
	})
}

// send repeats its request until gossip is done with all messages, or they are too old.
func (p *Publisher) send(topic contract.GossipTopic, messages [][]byte) {
	ctx, cancel := context.WithTimeout(p.ctx, messageTTL)
	defer cancel()
	var firstRefusal time.Time
	var refusedFor time.Duration
	nextWarning := time.Now().Add(warnAfter)
	for {
		done, err := bus.Publish(ctx, p.conn, topic, messages, refusedFor)
		health.Of(p.log).Until(p.ctx).Call(health.WorkFailing, "publishing votes or proposals", err)
		if err == nil || actor.Sleep(ctx, retryPause) != nil {
			return
		}
		messages = messages[done:]
		if errors.Is(err, bus.ErrRefused) {
			if firstRefusal.IsZero() {
				firstRefusal = time.Now()
			}
			refusedFor = time.Since(firstRefusal) + retryPause
		}
		if time.Now().After(nextWarning) {
			nextWarning = time.Now().Add(time.Minute)
			p.log.Warn("publishing votes or proposals failed; retrying", telemetry.KeyTopic, topic,
				"messages", len(messages), telemetry.KeyErr, err)
		}
	}
}

// Stop returns when all messages are published, or drops them after a second. Publish must not be called any more.
func (p *Publisher) Stop() {
	defer p.cancel()
	grace := time.AfterFunc(stopGrace, p.cancel)
	defer grace.Stop()
	p.sending.Join()
}
