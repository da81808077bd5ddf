package guard

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
	"github.com/smeshery/smeshery/services/activation/internal/parallel"
)

// Terms returns the term under which a lease is held, inside its trust window. *lease.Holder
// implements it.
type Terms interface {
	Term(name string) (lease.Term, bool)
}

// Guard signs for the identities whose keys it has. It is safe for concurrent use.
type Guard struct {
	db      *store.DB
	terms   Terms
	prefix  []byte
	keys    atomic.Pointer[map[wire.NodeID]signing.Key] // replaced, never changed; never printed
	metrics *metrics.Metrics

	// step is a hook of tests, which return an error to simulate a crash.
	step func(step) error
}

// retries bounds how often a transaction is retried after a serialisation failure or a deadlock.
const retries = 5

// step is a point between two actions.
type step uint8

const (
	beforeWrite step = iota
	beforeCommit
	afterCommit
)

// New returns a guard on a schema that has activation's tables and the leases. prefix is the
// network's genesis ID.
func New(db *store.DB, terms Terms, prefix []byte, keys []signing.Key, metrics *metrics.Metrics) *Guard {
	g := &Guard{
		db: db, terms: terms, prefix: prefix, metrics: metrics,
		step: func(step) error { return nil },
	}
	g.keys.Store(&map[wire.NodeID]signing.Key{})
	g.Add(keys...)
	for _, k := range signing.Kinds() {
		rule, _ := signing.RuleOf(k)
		for _, o := range []Outcome{Signed, Refused, NotHeld} {
			metrics.Signing.WithLabelValues(rule.Name, o.String()) // so that rate() sees the first refusal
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
func (g *Guard) HasKey(id wire.NodeID) bool { _, ok := (*g.keys.Load())[id]; return ok }

// All returns the identities whose keys the guard has, in no order.
func (g *Guard) All() []wire.NodeID { return slices.Collect(maps.Keys(*g.keys.Load())) }

// Held returns the identities that may sign now.
func (g *Guard) Held() []wire.NodeID {
	keys := *g.keys.Load()
	held := make([]wire.NodeID, 0, len(keys))
	for id := range keys {
		if _, ok := g.terms.Term(LeaseName(id)); ok {
			held = append(held, id)
		}
	}
	return held
}

// Item is a request for one signature.
type Item struct {
	NodeID  wire.NodeID
	Request signing.Request
}

// Outcome of an item. The zero Outcome is an internal error: nothing is signed.
type Outcome uint8

// Outcomes.
const (
	Unknown Outcome = iota
	Signed
	// Refused: the slot was signed with other bytes or is in quarantine, or no rule defines the
	// request's slot.
	Refused
	// NotHeld: the guard lacks the key or the lease of the identity.
	NotHeld
)

func (o Outcome) String() string {
	return [...]string{"unknown", "signed", "refused", "not_held"}[min(o, NotHeld)]
}

// SignResult is the result of an item. Signature is set if Outcome is Signed, Reason otherwise.
type SignResult struct {
	Outcome   Outcome
	Reason    string
	Signature wire.EdSignature
}

// Reasons.
const (
	ReasonNoKey      = "no key on this node"
	ReasonNoLease    = "lease not held"
	ReasonStaleTerm  = "lease has a newer term"
	ReasonConflict   = "slot signed with other bytes"
	ReasonQuarantine = "slot in quarantine, or identity retired"
	ReasonNoRule     = "no rule for the request's slot"
)

// Sign returns a result for each item, in their order. After an error nothing is signed. A repeat
// is harmless.
func (g *Guard) Sign(ctx context.Context, items []Item) ([]SignResult, error) {
	start := time.Now()
	results := make([]SignResult, len(items))
	claims := g.claims(items, results)
	var err error
	for range retries {
		if err = g.transact(ctx, claims, results); !store.Retryable(err) || ctx.Err() != nil {
			break
		}
	}
	if err != nil {
		return nil, fmt.Errorf("guard %d signatures: %w", len(items), err)
	}
	g.metrics.GuardRun.Observe(time.Since(start).Seconds())
	if err := g.step(afterCommit); err != nil {
		return nil, err
	}
	g.sign(items, claims, results)
	for i := range items {
		rule, _ := signing.RuleOf(items[i].Request.Slot().Kind)
		g.metrics.Signing.WithLabelValues(rule.Name, results[i].Outcome.String()).Inc()
	}
	return results, nil
}

// claim is an item before its row is written. term is 0 if no row is needed.
type claim struct {
	id   wire.NodeID
	slot signing.Slot
	hash wire.Hash32
	term lease.Term
}

// claims checks what needs no database.
func (g *Guard) claims(items []Item, results []SignResult) []claim {
	claims := make([]claim, len(items))
	terms := make(map[wire.NodeID]lease.Term)
	for i, it := range items {
		c := &claims[i]
		c.id, c.slot = it.NodeID, it.Request.Slot()
		if !g.HasKey(c.id) {
			results[i] = SignResult{Outcome: NotHeld, Reason: ReasonNoKey}
			continue
		}
		var err error
		if c.hash, err = signing.SigningHash(g.prefix, it.Request); err != nil {
			results[i] = SignResult{Outcome: Refused, Reason: ReasonNoRule}
			continue
		}
		term, ok := terms[c.id]
		if !ok {
			term, _ = g.terms.Term(LeaseName(c.id))
			terms[c.id] = term
		}
		if c.term = term; term == 0 {
			results[i] = SignResult{Outcome: NotHeld, Reason: ReasonNoLease}
		}
	}
	return claims
}

// sign computes the granted signatures on all cores. It checks the trust window again, because
// signatures may be published at once.
func (g *Guard) sign(items []Item, claims []claim, results []SignResult) {
	_ = parallel.Spread(context.Background(), len(items), 64, func(from, to int) {
		for i := from; i < to; i++ {
			g.signOne(&items[i], &claims[i], &results[i])
		}
	})
}

func (g *Guard) signOne(it *Item, c *claim, v *SignResult) {
	if v.Outcome != Signed {
		return
	}
	if term, ok := g.terms.Term(LeaseName(c.id)); !ok || term != c.term {
		*v = SignResult{Outcome: NotHeld, Reason: ReasonNoLease}
		return
	}
	sig, err := (*g.keys.Load())[c.id].Sign(g.prefix, it.Request)
	if err != nil {
		*v = SignResult{Outcome: Refused, Reason: ReasonNoRule}
		return
	}
	v.Signature = sig
}

// Prove returns a VRF proof for an identity that is held; false if it is not. It needs no slot: key
// and message determine the proof.
func (g *Guard) Prove(id wire.NodeID, message []byte) (wire.VrfSignature, bool) {
	k, ok := (*g.keys.Load())[id]
	if !ok {
		return wire.VrfSignature{}, false
	}
	if _, held := g.terms.Term(LeaseName(id)); !held {
		return wire.VrfSignature{}, false
	}
	return vrf.Prove(k.Seed(), message), true
}

// Keys returns the number of identities whose keys the guard has.
func (g *Guard) Keys() int { return len(*g.keys.Load()) }
