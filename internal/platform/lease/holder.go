package lease

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// DefaultTTL is the time from the last renewal of a lease to its expiry, unless a process sets another.
const DefaultTTL = 15 * time.Second

// Process describes a process among the replicas of its service. All fields are optional.
type Process struct {
	// Replica is its name, which must be valid as a token of NATS subjects; the default is the name of the service.
	Replica string
	// ExclusiveID identifies a process that cannot run twice, for example because it locks
	// its data directory: after a restart it acquires its old leases immediately, under new
	// terms. The default is random, so that a restarted process waits for their expiry.
	ExclusiveID string
	// LeaseTTL is how long after a crash no other replica can take over.
	LeaseTTL time.Duration
	// LeaseClock is only for tests, which move it together with the time of their database. The default is SystemClock,
	// with the machine's timers.
	LeaseClock Clock
}

// TTL returns LeaseTTL or its default.
func (p Process) TTL() time.Duration { return cmp.Or(p.LeaseTTL, DefaultTTL) }

// Config of a holder.
type Config struct {
	Process
	// Margin shortens the trust window, for clock drift and for actions that began within
	// it; default TTL/5.
	Margin time.Duration
	// RenewInterval is the interval of renewals and acquisitions; default TTL/5.
	RenewInterval time.Duration
	// Able returns why this process cannot do the work that its leases are for. Meanwhile they are neither renewed
	// nor acquired; optional.
	Able func() error
	// Impaired reports that this process should have its leases only if all others are impaired too. Any other one may
	// take them at once, so they are not trusted meanwhile; optional.
	Impaired func() bool
	// Missed returns which duty this process is missing. Meanwhile it offers its leases to the others; optional.
	Missed func() error
	// Reluctance is for how long a process whose offer was taken declines the offers of others. It doubles each time,
	// so that the lease moves ever more rarely if all replicas fail alike.
	Reluctance time.Duration
	// Changed is called for each change, from the goroutine of Run, Renew or Resign. It must
	// not block; optional.
	Changed func(Change)
	// Registry is for metrics, which have the schema in their names; optional.
	Registry prometheus.Registerer
}

func (c *Config) trustWindow() time.Duration { return c.TTL() - c.Margin }

// Change reports that a lease was acquired or ended.
type Change struct {
	Name  string
	Term  Term
	Event Event
}

// Event is the kind of a change. The values are stored in audit logs.
type Event string

const (
	// Acquired: this process holds the lease under a new term.
	Acquired Event = "acquired"
	// Lost: another process acquired the lease, and may already use it.
	Lost Event = "lost"
	// Resigned: this process released the lease.
	Resigned Event = "resigned"
)

// Holder acquires and renews leases for one process. It is safe for concurrent use.
type Holder struct {
	tables tables
	cfg    Config
	log    *slog.Logger

	metrics metrics

	renewing sync.Mutex // one Renew or Resign at a time
	record   record
	// revision is the one at which the table had exactly the held leases, or unknownRevision.
	revision string
	tidied   sync.Once

	mu sync.Mutex
	// Each requested lease is either held or awaited.
	held    map[string]Term
	awaited map[string]attempt
	// trustStart is the start of the last successful heartbeat; zero while other processes may take the leases.
	trustStart instant
	// change is closed after the next Renew or Resign.
	change chan struct{}
}

// attempt is the result of the last attempt to acquire a lease.
type attempt struct{ contested bool }

// New returns a holder for the lease table of the schema that db writes.
func New(db *store.DB, cfg Config, log *slog.Logger) (*Holder, error) {
	cfg.Margin = cmp.Or(cfg.Margin, cfg.TTL()/5)
	cfg.RenewInterval = cmp.Or(cfg.RenewInterval, cfg.TTL()/5)
	if cfg.RenewInterval+cfg.Margin >= cfg.TTL() {
		return nil, fmt.Errorf("lease: TTL must exceed Margin + RenewInterval, got %s, %s and %s",
			cfg.TTL(), cfg.Margin, cfg.RenewInterval)
	}
	if cfg.Able == nil {
		cfg.Able = func() error { return nil }
	}
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	id := cmp.Or(cfg.Replica, db.Schema()) + "/" + cmp.Or(cfg.ExclusiveID, rand.Text())
	h := &Holder{
		tables: tables{db: db, holder: id, timeout: cfg.trustWindow()}, cfg: cfg, log: log,
		held: make(map[string]Term), awaited: make(map[string]attempt), change: make(chan struct{}),
	}
	h.measure(cfg.Registry)
	return h, nil
}

// ID names the holder's row in lease_holders. Other rows name it to expire together with this process.
func (h *Holder) ID() string { return h.tables.holder }

// Request adds leases to those that the holder acquires and renews.
func (h *Holder) Request(names ...string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, name := range names {
		if _, isAwaited := h.awaited[name]; !isAwaited && h.held[name] == 0 {
			h.awaited[name] = attempt{}
		}
	}
}

// Term returns the term of a lease within its trust window. Otherwise it returns false, and
// the caller must not do what the lease protects.
func (h *Holder) Term(name string) (Term, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	term, ok := h.trusted()[name]
	return term, ok
}

// trusted returns the held leases within the trust window, and otherwise none. The caller holds h.mu.
func (h *Holder) trusted() map[string]Term {
	if h.cfg.now().since(h.trustStart) >= h.cfg.trustWindow() {
		return nil
	}
	return h.held
}

// changed returns a channel that is closed after the next Renew or Resign, even if that
// fails.
func (h *Holder) changed() <-chan struct{} {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.change
}

func (h *Holder) notify() {
	h.mu.Lock()
	defer h.mu.Unlock()
	close(h.change)
	h.change = make(chan struct{})
}

// holds returns the term of a lease, also outside its trust window, or 0; and whether
// another process held it at the last attempt.
func (h *Holder) holds(name string) (Term, bool) {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.held[name], h.awaited[name].contested
}

// Missing returns the number of requested leases that are not held, or outside the trust window.
func (h *Holder) Missing() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.awaited) + len(h.held) - len(h.trusted())
}

// Held returns the number of leases that are held, within the trust window.
func (h *Holder) Held() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.trusted())
}

func (h *Holder) countRequested() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.awaited) + len(h.held)
}

// Run calls Renew every RenewInterval until ctx ends. Errors are logged and retried. It does
// not release leases: the caller calls Resign after it has ended what they protect.
func (h *Holder) Run(ctx context.Context) error {
	h.cfg.Repeat(ctx, h.cfg.RenewInterval, func() error {
		err := h.Renew(ctx)
		health.Report(ctx, h.log, "lease renewal", err)
		if err != nil && ctx.Err() == nil {
			h.metrics.failed.Inc()
		}
		return err
	})
	return nil
}

// Renew writes the heartbeat, and tries to acquire the requested ones, once. Each of its statements is
// cancelled after the time of a trust window.
func (h *Holder) Renew(ctx context.Context) error {
	h.renewing.Lock()
	defer h.renewing.Unlock()
	defer h.notify()
	if err := h.cfg.Able(); err != nil {
		return fmt.Errorf("this process cannot work: %w", err)
	}
	h.checkDuty()
	if err := h.finishResigning(ctx); err != nil {
		return err
	}
	strays, err := h.heartbeat(ctx)
	if err != nil {
		return err
	}
	maps.DeleteFunc(strays, func(name string, _ Term) bool { return h.awaits(name) }) // these get new terms at once
	defer h.tidied.Do(func() { h.forgetHolders(ctx) })
	return errors.Join(h.release(ctx, strays), h.acquireAwaited(ctx))
}

// forgetHolders runs once, since each process adds only one row.
func (h *Holder) forgetHolders(ctx context.Context) {
	if err := h.tables.forgetHolders(ctx); err != nil {
		h.log.Debug("deleting heartbeats of ended processes failed", telemetry.KeyErr, err)
	}
}

// Resign releases leases, so that other processes need not wait for their expiry; without
// names, all of them. They are not acquired again until they are requested again. If it
// fails, they are not held either: the next renewal releases them, or they expire.
func (h *Holder) Resign(ctx context.Context, names ...string) error {
	h.renewing.Lock()
	defer h.renewing.Unlock()
	defer h.notify()
	resigned := h.withdraw(names)
	h.report(Resigned, resigned)
	return h.release(ctx, resigned)
}

func (h *Holder) report(event Event, leases map[string]Term) {
	if len(leases) > 0 { // counted once, so that the loss of many identities does not look like flapping
		h.metrics.changes.WithLabelValues(string(event)).Inc()
		if event == Lost {
			const flapping = "{service} lost leases {count} times"
			health.Of(h.log).Tolerating(2).Event(health.Finding{Code: health.Overloaded, Subject: flapping})
		}
	}
	for _, name := range slices.Sorted(maps.Keys(leases)) {
		c := Change{name, leases[name], event}
		log := h.log.With(telemetry.KeyLease, c.Name, telemetry.KeyTerm, c.Term)
		switch event {
		case Acquired:
			log.Info("lease acquired")
		case Lost:
			log.Warn("lease lost")
		case Resigned:
			log.Info("lease released")
		}
		if h.cfg.Changed != nil {
			h.cfg.Changed(c)
		}
	}
}
