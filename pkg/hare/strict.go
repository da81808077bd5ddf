package hare

import (
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// checkStrictForm applies the strict rules to a message with its full list (spec 10 §8).
func checkStrictForm(b *wire.HareBody) *RuleError {
	isLaterPreround := b.Round == wire.Preround && b.Iter > 0 // each would be one more draw for the coin
	if !canSend(b.Round) || isLaterPreround {
		return violation(Form, "round %d of iteration %d has no messages", b.Round, b.Iter)
	}
	// A repeated proposal would get its sender's seats again, and a list with one gives no block.
	list := b.Value.Proposals
	for i := 1; i < len(list); i++ {
		if wire.Compare20(list[i-1], list[i]) >= 0 {
			return violation(Form, "proposal %v follows %v", list[i], list[i-1])
		}
	}
	return nil
}

// ticket returns what is compared to select the leader and the coin.
func (p *Protocol) ticket(seats *wire.HareEligibility) wire.VrfSignature {
	if p.strict {
		return vrf.Ticket(seats.Proof, seats.Count)
	}
	return seats.Proof
}

// timeliness is Grade, except that under the strict rules a very late message has the worst grade and not the best.
func (p *Protocol) timeliness(received, since wire.IterRound) uint8 {
	if p.strict && Delay(received, since) > topGrade {
		return 0
	}
	return Grade(received, since)
}
