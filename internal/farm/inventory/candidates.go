package inventory

import (
	"cmp"
	"math"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// hasRightCommitment reports whether the identity can use the labels of a copy. Its ATXs or its initial proof fix the
// commitment. Before those, any commitment will do until the node has initialized or proved some data.
func (p *Plan) hasRightCommitment(c *Copy) bool {
	if bound := p.Observed.Bound; !wire.IsZero(bound) {
		return c.Commitment == bound
	}
	return p.FullUnits == 0 || c.Preferred || c.Commitment == p.Commitment
}

// bestCompleteCopy returns the best copy that can prove; nil if there is none.
func (p *Plan) bestCompleteCopy(current *Copy) *Copy {
	mayUse := p.usableWithoutTrial(current)
	canProve := func(c *Copy) bool {
		// A wrong commitment is allowed as a last resort, so that the identity reports it.
		allowed := p.hasRightCommitment(c) || c == current || !p.hasCommitment()
		return allowed && c.Complete && c.On.Available() && mayUse(c)
	}
	best := p.best(canProve, p.provingPreferences(current)...)
	if best != nil && p.shouldFinishProofOn(current, best) {
		return current
	}
	return best
}

// qualities returns what makes a complete copy better than another, the most important property first.
// Each preference only breaks the ties of the preferences before it.
func (p *Plan) qualities(current *Copy) []preference {
	// A worker can claim any size. More units than the identity is known to have count only after a trial proof.
	knownUnits := cmp.Or(p.FullUnits, p.Observed.ATXUnits, math.MaxUint32)
	return []preference{
		// The copy can prove now.
		prefer(p.hasRightCommitment),
		prefer(isReachable),
		// This decides only between two unreachable copies. A switch would gain nothing, so the current copy stays.
		prefer(func(c *Copy) bool { return c == current && !c.Reachable }),
		prefer(func(c *Copy) bool { return !c.Unprovable }),

		// Size goes before health, because a proof skips wrong labels, and they are repaired later.
		preferMost(func(c *Copy) uint32 { return min(c.Units, knownUnits) }),
		prefer((*Copy).isHealthy),
		preferFewestWrongLabels,
	}
}

// provingPreferences continues the qualities, for a choice among equally good copies.
func (p *Plan) provingPreferences(current *Copy) []preference {
	mayStay := func(c *Copy) bool { return !c.Leaving && (c == current || p.isCredible(c)) }
	return append(p.qualities(current),
		// The identity leaves its disk for a drain or a move, but not for a copy that only its worker vouches for.
		// Once it has left, it does not go back while its new copy waits for a sample, as after a repair.
		// Any other copy than a dependable one is only a substitute (adopt.go).
		prefer(func(c *Copy) bool { return mayStay(c) && p.isDependable(c) }),
		p.preferDependable(current),
		prefer(mayStay),

		// A proof or a sample has succeeded on the copy.
		prefer(func(c *Copy) bool { return c.Preferred }),
		prefer((*Copy).isVerified),
		// This decides only between two unverified copies. Again, the current copy stays.
		prefer(func(c *Copy) bool { return c == current && !c.isVerified() }),
		prefer(p.isDependable),
	)
}

func preferFewestWrongLabels(a, b *Copy) int { return cmp.Compare(len(b.Wrong), len(a.Wrong)) }

// wasTested reports whether a sample or a proof has run on a copy, with any result.
func (c *Copy) wasTested() bool { return c.isVerified() || c.Preferred || c.Failure != "" }

// isCredible reports whether the identity may leave its disk for a copy. A sample is only the word of a worker, which
// could compute those labels.
func (p *Plan) isCredible(c *Copy) bool { return c.Preferred || c.wasTested() && !p.needsTrialProof(c) }

// needsTrialProof reports whether a copy must prove first, because the identity would leave another worker for it.
func (p *Plan) needsTrialProof(c *Copy) bool {
	isLeftOnOtherWorker := func(left *Copy) bool {
		return left.Leaving && left.isAtHand() && !p.isClaim(left) && left.On.Place.Worker != c.On.Place.Worker
	}
	return !c.Preferred && slices.ContainsFunc(p.Copies, isLeftOnOtherWorker)
}

// shouldFinishProofOn reports whether a running proof keeps the identity on its current copy. A proof takes hours, so
// it is not interrupted for a copy that is merely as good.
func (p *Plan) shouldFinishProofOn(current, best *Copy) bool {
	if current == nil || !p.Observed.Proving {
		return false
	}
	usable := current.On.Available() && current.isHealthy()
	onlyLosesToMove := current.Leaving && current.isVerified()
	trusted := current.Preferred || onlyLosesToMove
	return usable && trusted && current.Units >= best.Units
}

// bestPartialCopy returns the copy from which an initialization has the least left to do. That may be the current copy
// on a missing disk, which is then waited for.
func (p *Plan) bestPartialCopy(current *Copy) *Copy {
	homeUnscanned := p.Home != nil && !p.Home.Listed
	if current == nil && homeUnscanned {
		return nil // the home may have more labels than any known copy
	}
	isCurrent := func(c *Copy) bool { return c == current }
	qualifies := func(c *Copy) bool { return isCurrent(c) || p.canResumeOn(c) }
	return p.best(qualifies, preferMost(p.storedBytes), prefer(isReachable), prefer(isCurrent))
}

// canResumeOn reports whether the identity's initialization could leave the current copy, and continue on another.
func (p *Plan) canResumeOn(c *Copy) bool {
	hasLabels := !c.Invalid && c.Bytes > 0
	writable := c.Reachable && !c.On.Status.ReadOnly
	matchesBegunData := c.Units == p.Units && c.Commitment == p.Commitment
	switch {
	case !hasLabels, !writable, p.isClaim(c):
		return false
	case p.hasCommitment() && !matchesBegunData:
		return false // the initialization must keep the size and the commitment with which it began
	case p.hasChosenDisk() && !p.hasRightCommitment(c):
		return false // the identity's ATXs or proofs require another commitment, whatever was begun
	case p.isLeavingHome() && c.Disk != p.Disk:
		return false // it is the target of the move, and is used only when it is complete
	default:
		// Another worker that shares the home reports the files of the running initialization as a further copy.
		return !p.mayBeWrittenByRunningInit(c)
	}
}

// mayBeWrittenByRunningInit reports whether a copy may be the very files that are being written. Two workers that share
// a disk scan it at different times, so each of them seems to be ahead in turn.
func (p *Plan) mayBeWrittenByRunningInit(c *Copy) bool {
	homeAtOtherPlace := c.Disk == p.Disk && c.On != p.Home
	beingWritten := p.farm.isReachable(p.Home) && p.OpenInit().Running
	return homeAtOtherPlace && beingWritten
}
