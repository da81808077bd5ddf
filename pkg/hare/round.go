package hare

import "github.com/smeshery/smeshery/pkg/wire"

const topGrade = 6

// Delay returns the number of network delays between a message's round since and the
// round now in which it arrived (spec 05 §5.2).
func Delay(now, since wire.IterRound) uint32 {
	a := now.Absolute()
	b := since.Absolute()
	if a <= b {
		return 0
	}
	if since == (wire.IterRound{}) {
		// The first iteration has no hardlock.
		return a - b - 1
	}
	return a - b
}

// Grade returns the grade of a message by its delay; 6 is the best. Delays above 6 wrap
// to high grades, as the network requires (spec 05 §5.2).
func Grade(now, since wire.IterRound) uint8 { return uint8(topGrade - Delay(now, since)) }

// next returns the following round.
func next(at wire.IterRound) wire.IterRound {
	switch {
	case at == (wire.IterRound{}):
		at.Round = wire.Softlock
	case at.Round == wire.Notify:
		at.Iter++
		at.Round = wire.Hardlock
	default:
		at.Round++
	}
	return at
}

// NextSendRound returns the next round in which identities may send messages.
func NextSendRound(at wire.IterRound) wire.IterRound {
	for at = next(at); !canSend(at.Round); {
		at = next(at)
	}
	return at
}

// canSend reports whether identities may send in the round.
func canSend(r wire.HareRound) bool { return lists(r) || refers(r) }

// lists reports whether the round's messages carry proposals.
func lists(r wire.HareRound) bool { return r == wire.Preround || r == wire.Propose }

// refers reports whether the round's messages carry a reference.
func refers(r wire.HareRound) bool { return r == wire.Commit || r == wire.Notify }

// ListReference returns the reference (hash) of an ordered list of proposals (spec 05 §3.2).
func ListReference(list []wire.ProposalID) wire.Hash32 { return wire.HashPresorted20(list, nil) }
