package inventory

import (
	"cmp"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Any worker can announce a copy of any identity, and pass its samples. So an identity changes its worker only through
// a proof, or through a task that the node has placed (docs/design/storage.md). What another worker announces is a
// claim. It gets a trial proof beside the identity's work, which does not wait for it.

// maxFailedTrials ends the trials of a worker that names one directory after another.
const maxFailedTrials = 4

func workerOf(at farm.Location) string { return contract.ParsePlace(at.Place).Worker }

// isHeldWith reports whether a copy is on the worker of a location, or on its disk. A disk that was carried to another
// worker is recognized by its secret.
func (c *Copy) isHeldWith(at farm.Location) bool {
	return c.Disk == at.Disk || workerOf(c.Location) == workerOf(at)
}

func (c *Copy) isAtHand() bool { return c != nil && c.Complete && c.Reachable }

// canProve reports whether the used copy may prove, a running worker has it, and no proof has just failed on it.
func (p *Plan) canProve() bool { return p.Complete && p.Used.isAtHand() && !p.Used.Unprovable }

// isUnassigned reports whether the data has no worker to lose, or the node has no use for the data yet.
func (p *Plan) isUnassigned() bool {
	isNew := !p.hasChosenDisk() && !p.Finished
	return isNew || !p.Observed.HasWorked
}

// usableWithoutTrial returns the test for the copies that the identity may use at once.
func (p *Plan) usableWithoutTrial(current *Copy) func(*Copy) bool {
	provedLast := p.best(func(c *Copy) bool { return c.Preferred && c.isAtHand() && p.hasRightCommitment(c) })
	return func(c *Copy) bool {
		switch {
		case p.isUnassigned():
			return true
		case provedLast != nil:
			return c.isHeldWith(provedLast.Location)
		default:
			return c.isHeldWith(p.Location) || p.wasPlaced(c) && !current.isAtHand()
		}
	}
}

// wasPlaced reports whether the node has asked the worker of a copy to make one.
func (p *Plan) wasPlaced(c *Copy) bool { return workerOf(c.Location) == p.Observed.PlacedOn }

// isClaim reports whether only the word of another worker speaks for a copy. No work waits for a claim, continues on
// it, or takes labels from it.
func (p *Plan) isClaim(c *Copy) bool {
	isVouchedFor := c.isHeldWith(p.Location) || c.HasProved || p.wasPlaced(c) || p.isAtDestination(c)
	return !isVouchedFor && !p.isUnassigned()
}

// isAtDestination reports whether an operator has sent the data to the place of a copy.
func (p *Plan) isAtDestination(c *Copy) bool {
	destination := p.Observed.MoveTo
	if p.Home != nil {
		destination = cmp.Or(destination, p.Home.DrainTo)
	}
	return destination != "" && c.On.Place.Matches(destination)
}

// chooseTrials lets the other workers prove the copies that the identity would rather use.
func (p *Plan) chooseTrials() {
	if p.isUnassigned() || p.awaitsScan && p.farm.isReachable(p.Home) {
		return
	}
	// After an import or a restore, the home is only the worker that has announced the data first.
	homeHasProved := p.best(func(c *Copy) bool { return c.HasProved && c.isHeldWith(p.Location) }) != nil
	mayUse := p.usableWithoutTrial(p.Used)
	p.try(func(c *Copy) bool {
		switch {
		case c == p.Used, mayUse(c):
			return false
		case !p.Used.isAtHand():
			return true
		}
		contests := !homeHasProved && c.Units >= cmp.Or(p.Observed.ATXUnits, p.Used.Units)
		return contests || isBetter(c, p.Used, p.trialPreferences())
	})
	if len(p.Trials) == 0 {
		p.adviseMoveToClaim()
	} else if !p.canProve() {
		p.explainTrial()
	}
}

// explainTrial says what an identity that cannot prove waits for.
func (p *Plan) explainTrial() {
	awaited := "its copy on " + p.Trials[0].Place + " will be used after a trial proof"
	p.Change = cmp.Or(p.Change, awaited)

	// Without a reason, an identity that has proved before waits for the disks to report, and does not register.
	hasProvedBefore := !wire.IsZero(p.Observed.Bound)
	awaitsInit := p.Reinitialize || p.Work.Units > 0
	if hasProvedBefore && !p.Complete && !awaitsInit {
		p.UnavailableReason = cmp.Or(p.UnavailableReason, awaited)
	}
}

// adviseMoveToClaim names an incomplete copy of lost data. It cannot prove, so only an operator can vouch for it.
func (p *Plan) adviseMoveToClaim() {
	if p.UnavailableReason == "" || p.awaitsScan || p.AwaitsRival {
		return
	}
	best := p.largest(func(c *Copy) bool { return c.Reachable && !c.Invalid && c.Bytes > 0 && p.hasRightCommitment(c) })
	if best != nil && p.isClaim(best) {
		p.UnavailableReason += "; another worker reports some of its labels: if you put them on " + best.Place +
			`, first run "smeshery identity move IDENTITY ` + shell.Quote(best.Place) + `"`
	}
}

func (p *Plan) trialPreferences() []preference {
	return append(p.qualities(p.Used),
		prefer(func(c *Copy) bool { return !c.Leaving && p.isDependable(c) }),
		p.preferDependable(p.Used))
}

// try adds a trial for the best wanted copy of each worker that has no trial yet. So no worker waits for another.
func (p *Plan) try(isWanted func(*Copy) bool) {
	qualifies := func(c *Copy) bool { return p.canBeTried(c) && isWanted(c) }
	for {
		best := p.best(qualifies, p.trialPreferences()...)
		if best == nil {
			return
		}
		p.Trials = append(p.Trials, best.Location)
	}
}

func (p *Plan) canBeTried(c *Copy) bool {
	isWorthTrying := !c.Unprovable || !p.canProve() // failureBackoff spaces the trials of a last resort
	canProve := c.isAtHand() && isWorthTrying && p.hasRightCommitment(c) && p.rivalOf(c) == nil
	return canProve && c.countOnWorker(p.Trials) == 0 && c.countOnWorker(p.failedTrials()) < maxFailedTrials
}

// countOnWorker returns how many of some locations are on the worker of a copy.
func (c *Copy) countOnWorker(all []farm.Location) (count int) {
	for _, at := range all {
		if workerOf(at) == workerOf(c.Location) {
			count++
		}
	}
	return count
}
