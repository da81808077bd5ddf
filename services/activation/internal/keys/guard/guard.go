package guard

import (
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
)

// Terms returns the term under which a lease is held, inside its trust window. *lease.Holder
// implements it.
type Terms interface {
	Term(name string) (lease.Term, bool)
}

// Config of a Guard.
type Config struct {
	Network network.Params
	// Keys is the directory of the key files, which has the journal.
	Keys string
	// DatabaseDir is the directory of a Postgres that belongs to this process's machine; empty for an external one.
	DatabaseDir string
	// Bus names the NATS servers of the replicas; empty with a private Postgres, and in a command.
	Bus string
}

// replicated reports whether other processes may sign with the same database and journals of their own. Then it is
// normal that a row is ahead of this process's journal.
func (c *Config) replicated() bool { return c.DatabaseDir == "" }

// Deps are the dependencies of a Guard; only Sign and Prove need Terms.
type Deps struct {
	// DB has activation's tables, leases and outbox.
	DB      *store.DB
	Terms   Terms
	Log     *slog.Logger
	Metrics *metrics.Metrics
	Now     func() time.Time
	// NotifyOutbox is optional.
	NotifyOutbox func()
	// HasEvidence reports whether the network has shown enough to an identity that listens for a reason. Without it, no
	// listening ends.
	HasEvidence func(signing.Reason) bool
}

// Guard signs for the identities whose keys it has. It is safe for concurrent use.
type Guard struct {
	cfg     Config
	deps    Deps
	prefix  []byte
	journal *journal.Journal
	keys    atomic.Pointer[map[wire.NodeID]signing.Key] // replaced, never changed; never printed
	// verified is the incarnation of Postgres with which verify ran last. It is nil until then.
	verified atomic.Pointer[string]
	// doubtedLayer is the last layer that may have votes which are in neither copy of a record.
	doubtedLayer atomic.Uint32

	// reconciling guards listening and agreed.
	reconciling sync.Mutex
	listening   map[wire.NodeID]listener
	// agreed is the last comparison, if it has found no difference.
	agreed *agreement

	// failpoint is a hook of tests, which return an error to simulate a crash.
	failpoint func(step) error
}

// step is a point between two actions.
type step uint8

const (
	beforeJournal step = iota
	afterJournal
	beforeCommit
	afterCommit
)

// New returns a guard without keys; it does no I/O.
func New(cfg Config, deps Deps) *Guard {
	genesis := cfg.Network.Genesis.ID()
	if deps.HasEvidence == nil {
		deps.HasEvidence = func(signing.Reason) bool { return false }
	}
	g := &Guard{cfg: cfg, deps: deps, prefix: genesis[:], failpoint: func(step) error { return nil }}
	g.journal = journal.New(cfg.Keys)
	g.keys.Store(&map[wire.NodeID]signing.Key{})
	for _, k := range signing.Kinds() {
		rule, _ := signing.RuleOf(k)
		for _, o := range []Outcome{Signed, Refused, NotHeld} {
			deps.Metrics.Signing.WithLabelValues(rule.Name, o.String()) // so that rate() sees the first refusal
		}
	}
	return g
}

// Add adds keys.
func (g *Guard) Add(keys ...signing.Key) {
	for {
		old := g.keys.Load()
		all := maps.Clone(*old)
		for _, k := range keys {
			all[k.NodeID()] = k
		}
		if g.keys.CompareAndSwap(old, &all) {
			return
		}
	}
}

// LeaseName returns the name of an identity's lease.
func LeaseName(id wire.NodeID) string { return "identity/" + id.String() }

// HasKey reports whether the guard has the identity's key, with or without its lease.
func (g *Guard) HasKey(id wire.NodeID) bool {
	_, ok := (*g.keys.Load())[id]
	return ok
}

// Key returns a key that the guard has, so that its file can be written again. Never sign with it.
func (g *Guard) Key(id wire.NodeID) signing.Key { return (*g.keys.Load())[id] }

// All returns the identities whose keys the guard has, in no order.
func (g *Guard) All() []wire.NodeID { return slices.Collect(maps.Keys(*g.keys.Load())) }

// CountKeys returns the number of keys. None is ever removed, so the same number means the same keys.
func (g *Guard) CountKeys() int { return len(*g.keys.Load()) }

// Prove returns a VRF proof for an identity that is held; false if it is not. It needs no slot: key
// and message determine the proof. With draw it returns only the proof's first 32 bytes.
func (g *Guard) Prove(id wire.NodeID, message []byte, draw bool) (wire.VrfSignature, bool) {
	k, ok := (*g.keys.Load())[id]
	if !ok {
		return wire.VrfSignature{}, false
	}
	if _, held := g.deps.Terms.Term(LeaseName(id)); !held {
		return wire.VrfSignature{}, false
	}
	if draw {
		return vrf.DrawerOf(id, k.Seed()).Draw(message), true
	}
	return vrf.Prove(k.Seed(), message), true
}
