package guard

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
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

// The reasons in a SignResult. For the outcome Inactive, the reason is the message of the identity's signing.Reason.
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
	if err := g.decideClaims(ctx, claims); err != nil {
		return nil, fmt.Errorf("guard %d signatures: %w", len(items), err)
	}
	g.deps.Metrics.GuardRun.Observe(time.Since(start).Seconds())
	results := make([]SignResult, len(items))
	const pieceSize = 64
	// The decisions are committed, so the signatures are computed even if ctx has ended.
	_ = parallel.Spread(context.Background(), len(items), pieceSize, func(from, to int) {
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

func (c *claim) decide(outcome Outcome, reason string) {
	c.outcome = outcome
	c.name = outcome.String()
	c.detail = reason
}

// needsRecord reports whether the claim has passed the checks that need no record.
func (c *claim) needsRecord() bool { return c.term != 0 }

// claims returns a claim for each item. It decides the claims that fail even without a look at their record, and gives
// the others the term of their lease.
func (g *Guard) claims(items []Item) []claim {
	claims := make([]claim, len(items))
	layer, epoch := g.currentLayer()
	for i, item := range items {
		c := &claims[i]
		c.id = item.NodeID
		c.slot = item.Request.Slot()
		c.request = item.Request
		if !g.HasKey(c.id) {
			c.decide(NotHeld, ReasonNoKey)
			continue
		}
		var err error
		if c.hash, err = signing.SigningHash(g.prefix, item.Request); err != nil {
			c.decide(Refused, ReasonNoRule)
			continue
		}
		if c.slot.After(layer, epoch) {
			c.decide(Early, ReasonEarly)
			continue
		}
		c.term, _ = g.deps.Terms.Term(LeaseName(c.id))
		if c.term == 0 {
			c.decide(NotHeld, ReasonNoLease)
		}
	}
	return claims
}

// decideClaims decides the claims, and stores the decisions.
func (g *Guard) decideClaims(ctx context.Context, claims []claim) error {
	var ids, publishing []wire.NodeID
	for i := range claims {
		if c := &claims[i]; c.needsRecord() {
			ids = append(ids, c.id)
			if c.slot.Kind == signing.SlotATX {
				publishing = append(publishing, c.id)
			}
		}
	}
	// A crash may have come between storing another node's ATX and Witness.
	lastATXs, err := g.witnessStored(ctx, publishing)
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
				claim := &claims[i]
				switch {
				case !claim.needsRecord():
					// It is decided already, and only goes to the audit.
				case claim.term != terms[claim.id]:
					claim.decide(NotHeld, ReasonStaleTerm)
				default:
					outcome, reason := g.permit(c.record(claim.id), claim, lastATXs[claim.id])
					claim.decide(outcome, reason)
				}
			}
			c.audit(claims)
			return nil
		},
	})
}

// permit adds the slot to the record if it may be signed. stored is the identity's last ATX in the database.
func (g *Guard) permit(r *signing.Record, c *claim, stored signing.Link) (Outcome, string) {
	switch {
	case !c.slot.Guarded() && r.State() != signing.Retired: // no message of this kind can cancel an identity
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
		// The same bytes may always be signed again.
	case g.mayBeLostVote(c.slot):
		return Closed, ReasonStarted
	case c.slot.Kind == signing.SlotATX && !g.buildsOnLastATX(r, c.request, stored):
		return Refused, ReasonPrevious
	}
	r.Add(c.slot, c.hash)
	return Signed, ""
}

// buildsOnLastATX reports whether an ATX builds on the last one of a record.
func (g *Guard) buildsOnLastATX(r *signing.Record, atx signing.Request, stored signing.Link) bool {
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
		slicesx.Map(ids, func(id *wire.NodeID) string { return LeaseName(*id) }))
	for at, term := range byPosition {
		terms[ids[at-1]] = term
	}
	return terms, err
}

// sign computes the signature of a permitted claim. It checks the lease again, because its trust window may have ended
// since the commit, and the signature may be published at once.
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
