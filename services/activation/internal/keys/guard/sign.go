package guard

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/parallel"
)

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
	// Refused: the slot was signed with other bytes, no rule defines it, or an ATX does not build on the last one.
	// The caller has a bug, or an old database.
	Refused
	// Closed: the slot has passed, or may have been signed.
	Closed
	// Early: the slot has not begun.
	Early
	// Inactive: the identity's signing state is not active.
	Inactive
	// NotHeld: the guard lacks the key or the lease of the identity.
	NotHeld
)

func (o Outcome) String() string {
	return [...]string{"unknown", "signed", "refused", "closed", "early", "inactive", "not_held"}[min(o, NotHeld)]
}

// SignResult is the result of an item. Signature is set if Outcome is Signed, Reason otherwise.
type SignResult struct {
	Outcome   Outcome
	Reason    string
	Signature wire.EdSignature
}

// Reasons. That of Inactive is the message of the identity's signing.Reason.
const (
	ReasonNoKey     = "no key on this node"
	ReasonNoLease   = "lease not held"
	ReasonStaleTerm = "lease has a newer term"
	ReasonConflict  = "slot signed with other bytes"
	ReasonClosed    = "slot has passed, or may have been signed"
	ReasonStarted   = "slot began before this process or its database started"
	ReasonEarly     = "slot has not begun by the clock of activation"
	ReasonPrevious  = "ATX does not build on the last one that the identity signed"
	ReasonNoRule    = "no rule for the request's slot"
)

// Sign returns a result for each item, in their order. After an error nothing is signed. A repeat is harmless.
func (g *Guard) Sign(ctx context.Context, items []Item) ([]SignResult, error) {
	if err := g.awaitSlots(ctx, items); err != nil {
		return nil, err
	}
	start := time.Now()
	claims := g.claims(items)
	if err := g.record(ctx, claims); err != nil {
		return nil, fmt.Errorf("guard %d signatures: %w", len(items), err)
	}
	g.deps.Metrics.GuardRun.Observe(time.Since(start).Seconds())
	results := make([]SignResult, len(items))
	_ = parallel.Spread(context.Background(), len(items), 64, func(from, to int) {
		for i := from; i < to; i++ {
			results[i] = g.sign(&items[i], &claims[i])
			rule, _ := signing.RuleOf(claims[i].slot.Kind)
			g.deps.Metrics.Signing.WithLabelValues(rule.Name, results[i].Outcome.String()).Inc()
		}
	})
	return results, nil
}

// claim is an item with its decision. term is 0 if it was decided without a record.
type claim struct {
	event
	request signing.Request
	outcome Outcome
}

func (c *claim) decide(o Outcome, reason string) { c.outcome, c.name, c.detail = o, o.String(), reason }

// claims checks what needs no record.
func (g *Guard) claims(items []Item) []claim {
	claims := make([]claim, len(items))
	layer, epoch := g.layer()
	for i, it := range items {
		c := &claims[i]
		c.id, c.slot, c.request = it.NodeID, it.Request.Slot(), it.Request
		var err error
		if !g.HasKey(c.id) {
			c.decide(NotHeld, ReasonNoKey)
		} else if c.hash, err = signing.SigningHash(g.prefix, it.Request); err != nil {
			c.decide(Refused, ReasonNoRule)
		} else if c.slot.After(layer, epoch) {
			c.decide(Early, ReasonEarly)
		} else if c.term, _ = g.deps.Terms.Term(LeaseName(c.id)); c.term == 0 {
			c.decide(NotHeld, ReasonNoLease)
		}
	}
	return claims
}

// record decides the claims, and stores the decisions.
func (g *Guard) record(ctx context.Context, claims []claim) error {
	var ids, publishing []wire.NodeID
	for i := range claims {
		if c := &claims[i]; c.term != 0 {
			ids = append(ids, c.id)
			if c.slot.Kind == signing.SlotATX {
				publishing = append(publishing, c.id)
			}
		}
	}
	// A crash may have come between storing another node's ATX and Witness.
	stored, err := g.witnessStored(ctx, publishing)
	if err != nil {
		return err
	}
	var terms map[wire.NodeID]lease.Term
	return g.update(ctx, ids, operation{
		prepare: func(tx pgx.Tx) (err error) {
			terms, err = lockLeases(ctx, tx, ids)
			return err
		},
		decide: func(c *change) error {
			for i := range claims {
				switch claim := &claims[i]; claim.term {
				case 0:
				case terms[claim.id]:
					claim.decide(g.permit(c.record(claim.id), claim, stored[claim.id]))
				default:
					claim.decide(NotHeld, ReasonStaleTerm)
				}
				c.events = append(c.events, claims[i].event)
			}
			return nil
		},
	})
}

// permit adds the slot to the record if it may be signed. stored is the identity's last ATX in the database.
func (g *Guard) permit(r *signing.Record, c *claim, stored signing.Link) (Outcome, string) {
	switch {
	case !c.slot.Guarded() && r.State() != signing.Retired:
		return Signed, ""
	case r.State() != signing.Active:
		return Inactive, r.Reason.Message()
	}
	switch verdict := r.Check(c.slot, c.hash); {
	case verdict == signing.Conflict:
		return Refused, ReasonConflict
	case verdict == signing.Closed:
		return Closed, ReasonClosed
	case verdict == signing.Repeat:
	case g.doubts(c.slot):
		return Closed, ReasonStarted
	case c.slot.Kind == signing.SlotATX && !g.continues(r, c.request, stored):
		return Refused, ReasonPrevious
	}
	r.Add(c.slot, c.hash)
	return Signed, ""
}

// continues reports whether an ATX builds on the last one of a record.
func (g *Guard) continues(r *signing.Record, atx signing.Request, stored signing.Link) bool {
	previous, ok := signing.Predecessor(atx)
	if previous != stored.ID {
		stored = signing.Link{ID: previous, Publish: math.MaxUint32} // its epoch is not known
	}
	return ok && r.EndsWith(g.prefix, stored)
}

// lockLeases returns the terms of leases, which do not change until the transaction ends.
func lockLeases(ctx context.Context, tx pgx.Tx, ids []wire.NodeID) (map[wire.NodeID]lease.Term, error) {
	terms := make(map[wire.NodeID]lease.Term, len(ids))
	byPosition, err := store.Map[int, lease.Term](ctx, tx, statement("lock_leases"),
		store.Column(ids, func(id *wire.NodeID) string { return LeaseName(*id) }))
	for at, term := range byPosition {
		terms[ids[at-1]] = term
	}
	return terms, err
}

// sign checks the trust window again, because signatures may be published at once.
func (g *Guard) sign(it *Item, c *claim) SignResult {
	if c.outcome != Signed {
		return SignResult{Outcome: c.outcome, Reason: c.detail}
	}
	if term, ok := g.deps.Terms.Term(LeaseName(c.id)); !ok || term != c.term {
		return SignResult{Outcome: NotHeld, Reason: ReasonNoLease}
	}
	signature, err := (*g.keys.Load())[c.id].Sign(g.prefix, it.Request)
	if err != nil {
		return SignResult{Outcome: Refused, Reason: ReasonNoRule}
	}
	return SignResult{Outcome: Signed, Signature: signature}
}
