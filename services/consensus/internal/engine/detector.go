package engine

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/domain/attacks"
	"github.com/smeshery/smeshery/internal/platform/cache"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxDeclarations covers the proposals of the last dozen layers of the largest network.
	maxDeclarations = 1 << 14
	// maxOwnSets is the number of active sets that are remembered to belong to their ballots' epoch.
	maxOwnSets = 1 << 10
	// examinedProofs is the number of proofs of a proposal that are examined. A cheater's proofs are nearly all forged.
	examinedProofs = 2
)

// detector reports the attacks that the strict rules would stop, in a network that lacks those. It examines only valid
// proposals, which arrive in their own layer, so that it costs the sync nothing. It is safe for concurrent use.
type detector struct {
	engine   *Engine
	declared cache.LRU[wire.ATXID, declared]
	ownSets  cache.LRU[namedSet, struct{}]
}

type declared struct {
	beacon wire.Beacon
	slots  uint32
}

type namedSet struct {
	epoch wire.EpochID
	hash  wire.Hash32
}

func newDetector(e *Engine) *detector {
	return &detector{
		engine:   e,
		declared: cache.New[wire.ATXID, declared](maxDeclarations),
		ownSets:  cache.New[namedSet, struct{}](maxOwnSets),
	}
}

// examine reports each attack that a valid proposal shows.
func (d *detector) examine(ctx context.Context, a *proposal.Arrival) {
	e := d.engine
	b := &a.Proposal.Ballot
	if e.strict.InLayer(b.Layer) {
		return
	}
	report := func(attack attacks.Attack) { e.deps.Costs.attacks.Report(e.deps.Log, attack, b.SmesherID) }
	if hasExtraDraw(b) {
		report(attacks.ExtraDraws)
	}
	if d.changesDeclaration(b.AtxID, declared{a.Beacon, a.Slots}) {
		report(attacks.ChangedSlots)
	}
	if d.inflatesSlots(b, a.Slots) {
		report(attacks.InflatedSlots)
	}
	if b.EpochData != nil && d.isForeign(ctx, namedSet{e.params.Epoch(b.Layer), b.EpochData.ActiveSetHash}) {
		report(attacks.ForeignActiveSet)
	}
}

func hasExtraDraw(b *wire.Ballot) bool {
	examined := b.EligibilityProofs[:min(len(b.EligibilityProofs), examinedProofs)]
	return slices.ContainsFunc(examined, func(p wire.VotingEligibility) bool { return !vrf.IsCanonical(p.Sig) })
}

// changesDeclaration reports whether the last proposal of an ATX has declared something else.
func (d *detector) changesDeclaration(atx wire.ATXID, now declared) bool {
	before, known := d.declared.Peek(atx)
	d.declared.Add(atx, now)
	return known && before != now
}

// inflatesSlots reports whether a ballot claims more slots than the epoch has. An honest identity does so only if its
// ATX was late, and outweighs all others.
func (d *detector) inflatesSlots(b *wire.Ballot, slots uint32) bool {
	e := d.engine
	if slots <= e.strict.MaxSlots() {
		return false
	}
	e.mu.RLock()
	defer e.mu.RUnlock()
	atxs := e.index.Epoch(e.params.Epoch(b.Layer))
	atx := atxs.Get(&b.AtxID)
	return atx != nil && atx.Weight < atxs.Weight()/2
}

// isForeign reports whether a stored set belongs to another epoch than the ballot that names it.
func (d *detector) isForeign(ctx context.Context, named namedSet) bool {
	if d.ownSets.Contains(named) {
		return false
	}
	stored, err := d.engine.deps.DB.ActiveSet(ctx, named.hash)
	if err != nil || stored == nil { // the next proposal with this set is examined again
		return false
	}
	if stored.Epoch != named.epoch {
		return true
	}
	d.ownSets.Add(named, struct{}{})
	return false
}
