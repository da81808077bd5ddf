package webhook

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

const (
	// interval is the pause between two comparisons of the problems with the ledger.
	interval = 5 * time.Second
	// failoverAfter is how long a gateway waits for a notification of another one before it sends. It is longer than
	// an interval and a request together.
	failoverAfter = 30 * time.Second
	// pingInterval is the pause between two calls of the dead man's switch.
	pingInterval = time.Minute
	// staleAfter is the age of a status from which on its gateway does nothing, so that another one sends.
	staleAfter = 2 * time.Minute
	// After a burst of messages there is one in each messageInterval. Later messages have the changes meanwhile.
	burst, messageInterval = 10, 5 * time.Minute
)

var retry = actor.Backoff{Initial: 2 * interval, Max: 5 * time.Minute}

// ErrOff is the error of a test without any receiver.
var ErrOff = errors.New("no webhook is configured; set --webhook-url-file or --heartbeat-url-file")

// Config configures the receivers. The zero value has none.
type Config settings.Webhook

func (c *Config) webhook() receiver { return receiver{"--webhook-url-file", c.URLFile} }

func (c *Config) deadMan() receiver { return receiver{"--heartbeat-url-file", c.HeartbeatURLFile} }

func (c *Config) receivers() []receiver {
	return slices.DeleteFunc([]receiver{c.webhook(), c.deadMan()}, func(r receiver) bool { return r.file == "" })
}

// Validate reads the files, and returns all problems.
func (c *Config) Validate() error {
	var errs []error
	for _, r := range c.receivers() {
		_, err := r.url()
		errs = append(errs, err)
	}
	if c.Heartbeat < 0 {
		errs = append(errs, fmt.Errorf("--webhook-heartbeat is %v, expected 0 or more", c.Heartbeat))
	}
	return errors.Join(errs...)
}

// Deps are the dependencies of a Sender. All but Transport are required.
type Deps struct {
	// Snapshot returns the last one, or nil, without waiting.
	Snapshot func() *monitor.Snapshot
	// Notify passes a state to Receive of all gateways, best-effort.
	Notify func(contract.WebhookState)
	// Now is the clock of the snapshots.
	Now       func() time.Time
	Transport http.RoundTripper
	Log       *slog.Logger
	Registry  prometheus.Registerer
}

// Sender calls the receivers.
type Sender struct {
	cfg  Config
	deps Deps
	// node is the name of the machine, for people who have several nodes.
	node    string
	rank    uint64
	failing *prometheus.GaugeVec
	// other is the last state of another gateway, until Run has read it.
	other atomic.Pointer[contract.WebhookState]

	// Only Run uses these.
	ledger                  ledger
	limit                   *rate.Limiter
	sending                 bool
	failures                int
	lastMessage             time.Time
	sendAt, retryAt, pingAt time.Time
}

// New returns a sender. It sends nothing.
func New(cfg Config, deps Deps) *Sender {
	host, _ := os.Hostname() // only for messages
	return &Sender{
		cfg: cfg, deps: deps, node: cmp.Or(host, "node"), rank: rand.Uint64(), ledger: make(ledger),
		limit: rate.NewLimiter(rate.Every(messageInterval), burst),
		failing: metric.GaugeVec(deps.Registry, "smeshery_api_gateway_webhook_failing",
			"1 if the last request to a webhook setting's URL failed.", "setting"),
	}
}

// Receive notes the state of a gateway. It is safe for concurrent use.
func (s *Sender) Receive(_ context.Context, state contract.WebhookState) {
	if state.Rank != s.rank {
		s.other.Store(&state)
	}
}

// Test calls each receiver once. It is safe for concurrent use.
func (s *Sender) Test(ctx context.Context, now *monitor.Snapshot) error {
	var errs []error
	for _, r := range s.cfg.receivers() {
		errs = append(errs, r.post(ctx, s.deps.Transport, encode(eventTest, s.node, now.Status, changes{})))
	}
	if len(errs) == 0 {
		return ErrOff
	}
	return errors.Join(errs...)
}

// Run updates the ledger in each interval until ctx ends. It sends only if no other gateway has sent for failoverAfter.
func (s *Sender) Run(ctx context.Context) {
	if len(s.cfg.receivers()) == 0 {
		return
	}
	s.sendAt = time.Now().Add(failoverAfter)
	for actor.Sleep(ctx, interval) == nil {
		other := s.other.Swap(nil)
		if other != nil && s.yieldsTo(other) {
			s.adoptLedger(other) // this postpones sendAt
		}
		snapshot := s.deps.Snapshot()
		if snapshot == nil || s.deps.Now().Sub(snapshot.Status.Time.AsTime()) > staleAfter {
			continue
		}
		s.ledger.observe(time.Now(), snapshot)
		if time.Now().Before(s.sendAt) {
			continue
		}
		s.shareLedger() // so that no other gateway takes over during the request
		s.send(ctx, snapshot)
		s.shareLedger() // so that the other gateways know what was sent
		s.ping(ctx, snapshot)
	}
}

// yieldsTo reports whether this gateway leaves the sending to another gateway. If both send, the lower rank continues.
func (s *Sender) yieldsTo(other *contract.WebhookState) bool {
	return !s.sending || other.Rank < s.rank
}

func (s *Sender) shareLedger() {
	s.sending = true
	s.deps.Notify(contract.WebhookState{
		Rank: s.rank, LastMessage: uint64(max(s.lastMessage.Unix(), 0)), Problems: s.ledger.sent(),
	})
}

func (s *Sender) adoptLedger(state *contract.WebhookState) {
	now := time.Now()
	s.ledger = ledgerOf(now, state.Problems)
	s.lastMessage = time.Unix(int64(state.LastMessage), 0)
	s.sending = false
	s.sendAt = now.Add(failoverAfter)
	s.failing.Reset()
}

// send sends the changes if the rate limit allows it. Without changes, it sends a heartbeat if that is due. After a
// failure it backs off, and the ledger keeps the changes for the next attempt.
func (s *Sender) send(ctx context.Context, snapshot *monitor.Snapshot) {
	now := time.Now()
	if s.cfg.URLFile == "" || now.Before(s.retryAt) {
		return
	}
	unsent := s.ledger.changes(now)
	event := eventChange
	due := s.limit.TokensAt(now) >= 1
	if len(unsent.raised) == 0 && len(unsent.resolved) == 0 {
		event = eventHeartbeat
		// A heartbeat without open problems says "all is well", which is wrong while a problem waits for its delay.
		wouldMislead := len(unsent.open) == 0 && slices.ContainsFunc(snapshot.Alerts, isPending)
		due = s.isHeartbeatDue(now) && !wouldMislead
	}
	if !due {
		return
	}
	accepted := s.call(ctx, s.cfg.webhook(), encode(event, s.node, snapshot.Status, unsent))
	if !accepted {
		s.failures++
		s.retryAt = time.Now().Add(retry.Pause(s.failures))
		return
	}
	if event == eventChange {
		s.limit.AllowN(now, 1) // only an accepted change uses up a token
	}
	s.ledger.commit(unsent)
	s.failures = 0
	s.lastMessage = now
}

func isPending(a triage.Alert) bool { return a.MayBecomeDue }

func (s *Sender) isHeartbeatDue(now time.Time) bool {
	return s.cfg.Heartbeat != 0 && now.Sub(s.lastMessage) >= s.cfg.Heartbeat
}

// ping calls the dead man's switch, unless there is a critical problem that the operator does not know of.
func (s *Sender) ping(ctx context.Context, snapshot *monitor.Snapshot) {
	now := time.Now()
	unreported := func(e *entry) bool { return e.Critical && now.Sub(e.lastSeen) < resolveAfter }
	c := s.ledger.changes(now)
	due := s.cfg.HeartbeatURLFile != "" && !now.Before(s.pingAt)
	if !due || slices.ContainsFunc(c.raised, unreported) {
		return
	}
	s.pingAt = now.Add(pingInterval)
	s.call(ctx, s.cfg.deadMan(), encode(eventHeartbeat, s.node, snapshot.Status, changes{open: c.open}))
}

// call reports whether a receiver has accepted a body.
func (s *Sender) call(ctx context.Context, r receiver, body []byte) bool {
	err := r.post(ctx, s.deps.Transport, body)
	if ctx.Err() == nil {
		health.Of(s.deps.Log).Set(err != nil, health.Finding{Code: health.WebhookFailing, Subject: r.setting, Err: err})
	}
	if err == nil {
		s.failing.WithLabelValues(r.setting).Set(0)
	} else if ctx.Err() == nil {
		s.failing.WithLabelValues(r.setting).Set(1)
		s.deps.Log.Warn("webhook request failed; retrying", telemetry.KeyErr, err)
	}
	return err == nil
}
