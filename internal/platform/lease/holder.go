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
	db  *store.DB
	cfg Config
	id  string
	log *slog.Logger

	metrics metrics

	renewing sync.Mutex // one Renew or Resign at a time
	record   record

	mu        sync.Mutex
	requested map[string]struct{}
	held      map[string]heldLease
	// contested are requested leases that another process held at the last attempt.
	contested map[string]struct{}
	// change is closed after the next Renew or Resign.
	change chan struct{}
}

type heldLease struct {
	term  Term
	start instant // of the last successful renewal
}

// New returns a holder for the lease table of the schema that db writes.
func New(db *store.DB, cfg Config, log *slog.Logger) (*Holder, error) {
	cfg.Margin = cmp.Or(cfg.Margin, cfg.TTL()/5)
	cfg.RenewInterval = cmp.Or(cfg.RenewInterval, cfg.TTL()/5)
	if cfg.RenewInterval+cfg.Margin >= cfg.TTL() {
		return nil, fmt.Errorf("lease: TTL must exceed Margin + RenewInterval, got %s, %s and %s",
			cfg.TTL(), cfg.Margin, cfg.RenewInterval)
	}
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	h := &Holder{
		db: db, cfg: cfg, id: cmp.Or(cfg.Replica, db.Schema()) + "/" + cmp.Or(cfg.ExclusiveID, rand.Text()), log: log,
		requested: make(map[string]struct{}), held: make(map[string]heldLease),
		contested: make(map[string]struct{}), change: make(chan struct{}),
	}
	h.measure(cfg.Registry)
	return h, nil
}

// Request adds leases to those that the holder acquires and renews.
func (h *Holder) Request(names ...string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, name := range names {
		h.requested[name] = struct{}{}
	}
}

// Term returns the term of a lease within its trust window. Otherwise it returns false, and
// the caller must not do what the lease protects.
func (h *Holder) Term(name string) (Term, bool) {
	now := h.cfg.now()
	h.mu.Lock()
	defer h.mu.Unlock()
	t, ok := h.held[name]
	if !ok || now.since(t.start) >= h.cfg.TTL()-h.cfg.Margin {
		return 0, false
	}
	return t.term, true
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
	_, contested := h.contested[name]
	return h.held[name].term, contested
}

// Missing returns the number of requested leases that are not held, or outside their trust
// windows.
func (h *Holder) Missing() int {
	held := h.Held()
	h.mu.Lock()
	defer h.mu.Unlock()
	missing := 0
	for name := range h.requested {
		if _, ok := held[name]; !ok {
			missing++
		}
	}
	return missing
}

// Held returns the leases within their trust windows, with their terms.
func (h *Holder) Held() map[string]Term {
	now := h.cfg.now()
	h.mu.Lock()
	defer h.mu.Unlock()
	out := make(map[string]Term, len(h.held))
	for name, t := range h.held {
		if now.since(t.start) < h.cfg.TTL()-h.cfg.Margin {
			out[name] = t.term
		}
	}
	return out
}

// Run calls Renew every RenewInterval until ctx ends. Errors are logged and retried. It does
// not release leases: the caller calls Resign after it has ended what they protect.
func (h *Holder) Run(ctx context.Context) error {
	for range h.cfg.LeaseTimer().Every(ctx, h.cfg.RenewInterval) {
		if err := h.Renew(ctx); err != nil && ctx.Err() == nil {
			h.metrics.failed.Inc()
			h.log.Warn("lease renewal failed", telemetry.KeyErr, err)
		}
	}
	return nil
}

// Renew renews the held leases, and tries to acquire the requested ones, once. It is
// cancelled after the time of a trust window.
func (h *Holder) Renew(ctx context.Context) error {
	h.renewing.Lock()
	defer h.renewing.Unlock()
	defer h.notify()
	if h.cfg.Able != nil {
		if err := h.cfg.Able(); err != nil {
			return fmt.Errorf("this process cannot work: %w", err)
		}
	}
	h.checkDuty()
	ctx, cancel := context.WithTimeout(ctx, h.cfg.TTL()-h.cfg.Margin)
	defer cancel()
	return errors.Join(h.renewHeld(ctx), h.acquireRequested(ctx))
}

// trustStartAndLag returns the start of a trust window, and by how much the holder lags behind the database's clock. So
// the leases of a holder that is impaired, or offers them, have expired for all others, except for those that lag too.
func (h *Holder) trustStartAndLag() (start instant, lag time.Duration) {
	isImpaired := h.cfg.Impaired != nil && h.cfg.Impaired()
	if isImpaired || h.offers() {
		return instant{}, h.cfg.TTL()
	}
	return h.cfg.now(), 0
}

// endTrust ends the trust windows of all leases.
func (h *Holder) endTrust() {
	h.mu.Lock()
	defer h.mu.Unlock()
	for name, held := range h.held {
		h.held[name] = heldLease{term: held.term}
	}
}

func (h *Holder) renewHeld(ctx context.Context) error {
	held := h.terms()
	if len(held) == 0 {
		return nil
	}
	start, lag := h.trustStartAndLag()
	if lag > 0 { // another process may have the leases before the reply arrives
		h.endTrust()
	}
	renewed, err := renew(ctx, h.db, held, h.id, h.cfg.TTL()-lag)
	if err != nil {
		return fmt.Errorf("renew leases: %w", err)
	}
	var changes []Change
	h.mu.Lock()
	for name, term := range held {
		if _, ok := renewed[name]; ok {
			h.held[name] = heldLease{term, start}
			continue
		}
		delete(h.held, name)
		changes = append(changes, Change{name, term, Lost})
	}
	h.mu.Unlock()
	if len(changes) > 0 {
		h.recordLoss()
	}
	h.report(changes)
	return nil
}

func (h *Holder) acquireRequested(ctx context.Context) error {
	names := h.missing()
	if len(names) == 0 {
		return nil
	}
	start, lag := h.trustStartAndLag()
	mustBeFreeFor := lag
	if h.isReluctant() { // a lease that is only offered is never free for that long
		mustBeFreeFor = h.cfg.TTL()
	}
	acquired, err := acquire(ctx, h.db, names, h.id, h.cfg.TTL()-lag, mustBeFreeFor)
	if err != nil {
		return fmt.Errorf("acquire leases: %w", err)
	}
	var changes []Change
	h.mu.Lock()
	clear(h.contested)
	for _, name := range names {
		if _, ok := acquired[name]; !ok {
			h.contested[name] = struct{}{}
		}
	}
	for name, term := range acquired {
		h.held[name] = heldLease{term, start}
		changes = append(changes, Change{name, term, Acquired})
	}
	h.mu.Unlock()
	h.report(changes)
	return nil
}

// Resign releases leases, so that other processes need not wait for their expiry; without
// names, all of them. They are not acquired again until they are requested again. If it
// fails, they are not held either, and expire.
func (h *Holder) Resign(ctx context.Context, names ...string) error {
	h.renewing.Lock()
	defer h.renewing.Unlock()
	defer h.notify()
	h.mu.Lock()
	if len(names) == 0 {
		names = slices.Collect(maps.Keys(h.held))
		clear(h.requested)
	}
	released := make(map[string]Term)
	var changes []Change
	for _, name := range names {
		delete(h.requested, name)
		if t, ok := h.held[name]; ok {
			delete(h.held, name)
			released[name] = t.term
			changes = append(changes, Change{name, t.term, Resigned})
		}
	}
	h.mu.Unlock()
	h.report(changes)
	if len(released) == 0 {
		return nil
	}
	if err := resign(ctx, h.db, released, h.id); err != nil {
		return fmt.Errorf("release leases: %w", err)
	}
	return nil
}

func (h *Holder) terms() map[string]Term {
	h.mu.Lock()
	defer h.mu.Unlock()
	out := make(map[string]Term, len(h.held))
	for name, t := range h.held {
		out[name] = t.term
	}
	return out
}

// missing returns leases to acquire.
func (h *Holder) missing() []string {
	h.mu.Lock()
	defer h.mu.Unlock()
	var names []string
	for name := range h.requested {
		if _, ok := h.held[name]; !ok {
			names = append(names, name)
		}
	}
	return names
}

func (h *Holder) report(changes []Change) {
	slices.SortFunc(changes, func(a, b Change) int {
		if a.Name < b.Name {
			return -1
		}
		return 1
	})
	if len(changes) > 0 { // counted once, so that a failover of many identities does not look like flapping
		h.metrics.changes.WithLabelValues(string(changes[0].Event)).Inc()
	}
	for _, c := range changes {
		log := h.log.With(telemetry.KeyLease, c.Name, telemetry.KeyTerm, c.Term)
		switch c.Event {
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
