package engine

import (
	"slices"
	"sync"

	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxRefusals limits the ballots that are remembered until the next layer, and maxRefusedProofs all their proofs.
	maxRefusals, maxRefusedProofs = 10_000, 1 << 16
	// maxRefusalsOfATX leaves room for the others.
	maxRefusalsOfATX = 256
	// maxCauses is through how many missing ballots the cause of a refusal is searched.
	maxCauses = 64
)

// refusal is a ballot that the owner of an ATX has signed, and that was not accepted.
type refusal struct {
	slot
	proofs []wire.VotingEligibility
	rule   proposal.Rule
	// missingBallot is a ballot on which it depends; zero if it lacks none.
	missingBallot wire.Hash32
}

// refusals has the refused ballots since the last review. The zero value has none.
type refusals struct {
	mu      sync.Mutex
	ballots recent[refusal]
	proofs  int
	ofATX   map[wire.ATXID]int
}

// add records that a ballot was refused by a rule, unless its ATX has too many refusals already.
func (r *refusals) add(b *wire.Ballot, rule proposal.Rule, missing []validation.Missing) {
	id := wire.Pad32(b.ID())
	added := refusal{slot: slotOf(b), rule: rule}
	if len(missing) > 0 && missing[0].Hint == wire.HintBallot {
		added.missingBallot = missing[0].Hash
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.ballots == nil {
		r.ballots = newRecent[refusal](maxRefusals)
		r.proofs = 0
		r.ofATX = make(map[wire.ATXID]int)
	}
	if _, again := r.ballots.Peek(id); !again {
		r.ofATX[b.AtxID]++
		if r.ofATX[b.AtxID] > maxRefusalsOfATX {
			return
		}
	}
	// A ballot gets no more of the space than it leaves free for a thousand others.
	allowed := (maxRefusedProofs-r.proofs)/1000 + 1
	added.proofs = slices.Clone(b.EligibilityProofs[:min(len(b.EligibilityProofs), allowed)])
	r.proofs = min(r.proofs+len(added.proofs), maxRefusedProofs)
	r.ballots.Add(id, added)
}

// take returns the refusals and forgets them. The result is nil if there are none.
func (r *refusals) take() recent[refusal] {
	r.mu.Lock()
	defer r.mu.Unlock()
	taken := r.ballots
	r.ballots = nil
	return taken
}

// Review is what has become of the ballots that were not accepted at first.
type Review struct {
	// Delayed are to be fetched again: a limit has delayed them, or what they depend on.
	Delayed []wire.Hash32
	// Refused is the share of a layer's expected weight that was refused, by the rule that caused it.
	Refused map[proposal.Rule]float64
}

// Review goes through the ballots that were refused since the last call and are still unknown. It lists them for
// another fetch if the budget has delayed any, and adds up the weight that was refused in one layer.
func (e *Engine) Review(layer wire.LayerID) Review {
	all := e.refusals.take()
	out := Review{Refused: make(map[proposal.Rule]float64)}
	if all == nil {
		return out
	}
	anyDelayed := false
	weighed := make(map[slot]bool)
	known := ballotValidation{engine: e, known: e.tortoise}
	for _, id := range slices.Backward(all.Keys()) { // dependencies have arrived after what depends on them
		refused := peek(all, id)
		if known.BallotKnown(wire.BallotID(id[:])) {
			continue
		}
		anyDelayed = anyDelayed || refused.rule == ruleDelayed
		if refused.rule == ruleDelayed || !wire.IsZero(refused.missingBallot) {
			out.Delayed = append(out.Delayed, id)
		}
		if refused.layer != layer || weighed[refused.slot] {
			continue
		}
		if atx, ok := known.ATX(e.params.Epoch(layer), refused.atx); ok {
			weighed[refused.slot] = true
			out.Refused[rootCause(all, refused)] += e.weightShare(&refused, atx)
		}
	}
	if !anyDelayed {
		out.Delayed = nil
	}
	return out
}

// rootCause returns the rule of the first ballot in a chain of refused ones.
func rootCause(all recent[refusal], r refusal) proposal.Rule {
	for range maxCauses {
		earlier, ok := all.Peek(r.missingBallot)
		if !ok {
			break
		}
		r = earlier
	}
	return r.rule
}

// weightShare returns the part of its layer's expected weight that a ballot would have. Only those slots count that an
// honest identity would have, so that a small one cannot raise an alarm.
func (e *Engine) weightShare(refused *refusal, atx proposal.ATX) (share float64) {
	params := &e.params
	epoch := e.params.Epoch(refused.layer)
	beacon, _ := e.BeaconOf(epoch)
	e.mu.RLock()
	total := e.index.Epoch(epoch).Weight()
	slots := e.honestSlots(epoch, atx.Weight)
	e.mu.RUnlock()
	for i, proof := range refused.proofs {
		ascending := i == 0 || proof.J > refused.proofs[i-1].J
		if proof.J >= slots || !ascending {
			break
		}
		inLayer := vrf.EligibleLayer(proof.Sig, epoch, params.LayersPerEpoch) == refused.layer
		if !inLayer ||
			!e.verifyVRF(atx.Node, proposal.SlotMessage(beacon, epoch, atx.Nonce, proof.J), proof.Sig) {
			break
		}
		share += float64(atx.Weight) / float64(slots) / float64(total) * float64(params.LayersPerEpoch)
	}
	return share
}
