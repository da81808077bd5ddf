package engine

import (
	"sync"

	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// freeVoteBytes suffice for votes that differ from their base in a few recent layers, as honest ones usually do.
	freeVoteBytes = 1 << 10
	// voteBytesPerSlot is the allowance of an ATX for each slot that its weight is worth.
	voteBytesPerSlot = 8 << 10
)

// payer is an ATX with its allowance in bytes.
type payer struct {
	atx       wire.ATXID
	allowance int
}

// allowances limit the memory that the votes of an ATX take in the tortoise, by its weight. An identity of any weight
// can have a ballot in each layer, and change its votes on the whole window in each (docs/design/consensus.md). They
// only delay: each epoch of the clock renews them, and the sponsors of a ballot pay in its place. The zero value has
// spent nothing.
type allowances struct {
	mu    sync.Mutex
	epoch wire.EpochID
	spent map[wire.ATXID]int
	// paid keeps a peer from spending the allowance of others with invalid copies of their ballots. Copies of one
	// ballot may differ in their size.
	paid map[wire.BallotID]int
}

// pay charges the first payer that has any allowance left, so that no ballot is too large for ever. It reports whether
// the ballot is paid for.
func (a *allowances) pay(now wire.EpochID, ballot wire.BallotID, size int, payers []payer) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.spent == nil || now > a.epoch {
		a.epoch = now
		a.spent = make(map[wire.ATXID]int)
		a.paid = make(map[wire.BallotID]int)
	}
	due := size - a.paid[ballot]
	if due <= 0 {
		return true
	}
	for _, p := range payers {
		if a.spent[p.atx] < p.allowance {
			a.spent[p.atx] += due
			a.paid[ballot] = size
			return true
		}
	}
	return false
}

// payForVotes returns the rule ruleDelayed if neither the ATX of a valid ballot nor a sponsor can pay for its votes.
func (v *ballotValidation) payForVotes(valid *proposal.Valid) error {
	size := v.votes.Size()
	if size <= freeVoteBytes {
		return nil
	}
	e := v.engine
	now := e.currentLayer()
	epoch := e.params.Epoch(valid.Ballot.Layer)
	payers := []payer{e.payerOf(valid.Ballot.AtxID, epoch)}
	for _, sponsor := range e.budget.sponsorsOf(now, valid.ID) {
		payers = append(payers, e.payerOf(sponsor, epoch))
	}
	if e.allowances.pay(e.params.Epoch(now), valid.ID, size, payers) {
		return nil
	}
	return &proposal.RuleError{
		Rule: ruleDelayed, Action: validation.Ignore, Detail: "the ATX has changed too many votes for its weight",
	}
}

// payerOf looks for an ATX in an epoch and in the next one. Any other sponsor counts as the smallest ATX.
func (e *Engine) payerOf(id wire.ATXID, first wire.EpochID) payer {
	for _, epoch := range [...]wire.EpochID{first, first + 1} {
		if atx, known := e.ATX(epoch, id); known {
			e.mu.RLock()
			slots := e.honestSlots(epoch, atx.Weight)
			e.mu.RUnlock()
			return payer{id, int(max(slots, 1)) * voteBytesPerSlot}
		}
	}
	return payer{id, voteBytesPerSlot}
}
