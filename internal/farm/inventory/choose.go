package inventory

import (
	"cmp"
	"fmt"

	"github.com/smeshery/smeshery/internal/farm"
)

// chooseCopy picks the copy that the identity uses: the best complete copy, or else the partial copy with the most
// labels. It then updates the choice to match.
func (p *Plan) chooseCopy() {
	current := p.currentCopy()
	wasShrunk := current != nil && current.Complete && current.Units < p.Units
	if wasShrunk && p.FullUnits > 0 { // a worker's word must not fix the commitment
		p.FullUnits = current.Units
	}

	chosen := p.bestCompleteCopy(current)
	if current == nil && p.shouldAwaitScan(chosen) {
		p.awaitsScan = true
		return
	}
	chosen = p.yieldToRival(chosen, current)
	if chosen == nil {
		chosen = p.bestPartialCopy(current)
	}
	if chosen != nil {
		p.use(chosen)
	}

	p.ConfirmationSpent = p.isConfirmationSpent(current)
	p.updateCompleteness()
	p.releaseUnusedHome()
	p.UnavailableReason = p.whyUnavailable()
	p.awaitRival()
}

// currentCopy returns the copy at the location of the last choice; nil if there is none.
func (p *Plan) currentCopy() *Copy {
	at := p.Location
	if p.Home != nil {
		at.Place = p.Home.Place.String() // the disk may be mounted elsewhere by now
	}
	return p.largest(func(c *Copy) bool { return at.Covers(c.Location) })
}

// shouldAwaitScan reports whether the data only seems to be missing, because no scan has listed the home yet. A
// complete copy elsewhere ends the wait if no running worker could make that scan.
func (p *Plan) shouldAwaitScan(alternative *Copy) bool {
	if !p.Home.Available() || p.Home.Listed {
		return false
	}
	return alternative == nil || p.farm.isReachable(p.Home)
}

// use makes a copy the used copy.
func (p *Plan) use(c *Copy) {
	p.Used = c
	p.Home = c.On
	p.Location = c.Location
	if !c.Invalid { // an invalid copy has no description, so the choice keeps what the copy should contain
		p.Labels = c.Labels
	}

	// A growth reserves its free space as soon as a worker takes it, which is before any scan shows new labels.
	task := p.OpenInit()
	growsThisCopy := task.Units > p.Units && task.Target.Covers(c.Location)
	wasTaken := task.Running || task.Units == p.Observed.Growing
	if growsThisCopy && wasTaken {
		p.Growing = max(p.Growing, task.Units)
	}
}

// isConfirmationSpent reports whether the confirmation of a shrink no longer applies. It is for one copy and one use.
func (p *Plan) isConfirmationSpent(current *Copy) bool {
	options := &p.Observed.Options
	if !options.Shrink {
		return false
	}
	copyChanged := p.Used != current || !p.hasChosenDisk()
	nothingToDelete := max(p.Units, p.Growing) <= options.Units
	return copyChanged || nothingToDelete
}

// updateCompleteness records whether the identity can prove. Complete data fulfils a request to initialize it again.
func (p *Plan) updateCompleteness() {
	p.Complete = p.Used != nil && p.Used.Complete && p.Home.Available()
	if p.Complete {
		p.Finished = true
		p.Reinitialize = false
	}
}

// releaseUnusedHome lets new data go to any disk again, as long as no label has been written.
func (p *Plan) releaseUnusedHome() {
	everHadLabels := p.Used != nil || p.Finished || p.hasBegun()
	if everHadLabels || p.OpenInit().Running {
		return
	}
	p.Location = farm.Location{}
	p.Home = nil
}

// whyUnavailable tells operators why data that should exist cannot be used. It is empty if the data is complete, or if
// an initialization is going to complete it.
func (p *Plan) whyUnavailable() string {
	const orInitialize = `, or run "smeshery identity initialize IDENTITY"`
	isFirstInit := !p.Finished && (p.OpenInit().Running || !p.hasBegun())
	awaitsInit := isFirstInit || p.Reinitialize || !p.hasChosenDisk() && !p.Finished
	switch {
	case p.Complete, awaitsInit:
		return ""
	case p.Home == nil || !p.Home.Mounted:
		return "its PoST data is on a disk that is no longer mounted at its old path: " +
			"mount or restore it" + orInitialize
	case !p.Home.Available():
		return p.Home.Status.Error
	case p.Used == nil:
		return fmt.Sprintf("its PoST data is missing from its disk (%s), which is mounted; "+
			"its directory is gone or now has different data: put the data back", p.Home.Place) + orInitialize
	case p.Used.Invalid && p.Used.Flaw != "": // the labels may all be there, so the class of the flaw has the advice
		return p.Used.Flaw
	case p.Used.Invalid, p.Finished:
		return cmp.Or(p.Used.Flaw, "its PoST data is unfinished") + ": put the files back" + orInitialize
	default:
		return "" // the first initialization was interrupted, and resumes
	}
}
