package inventory

import (
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// chooseWork sets the one task that the data needs most, if it needs any.
func (p *Plan) chooseWork() {
	p.MayCompute = false // the confirmation lasts only while a move needs it
	// A disk whose worker is gone will never be scanned, so its data moves without the scan.
	homeAbandoned := p.isLeavingHome() && !p.farm.isReachable(p.Home)
	switch {
	case p.awaitsScan && !homeAbandoned:
		// Nothing is known before the scan, so an open initialization continues unchanged.
		p.Work = p.OpenInit().Work
		p.MayCompute = p.Observed.MayCompute
		p.submitsNoNewTask = true
	case p.AwaitsRival:
		// It is not known yet which labels are worth any work.
	case p.isLeavingHome():
		p.planMove()
	case p.canReinitializeInPlace():
		p.planReinitialization()
	case p.isLost():
		// Lost labels are computed again only on an operator's request.
	case !p.Complete:
		// The identity submits this initialization itself. The plan only directs it to the chosen copy.
		p.Work = farm.Work{Kind: contract.PostInit, Units: p.OpenInit().Units, Target: p.Location}
		p.submitsNoNewTask = true
		p.adviseOnUnfinished()
	case len(p.Used.Wrong) > 0:
		p.Work = farm.Work{Kind: contract.PostRepair, Target: p.Location}
		p.copyFromReplica((*Copy).isVerified)
	case p.isActive():
		p.planResize()
	}
}

// wasComplete reports whether the identity had all its labels once. After the loss of the database, only its proofs
// show that.
func (p *Plan) wasComplete() bool { return p.Finished || !wire.IsZero(p.Observed.Bound) }

// adviseOnUnfinished names the next step for an unfinished copy that the identity does not complete by itself.
func (p *Plan) adviseOnUnfinished() {
	isBeingInitialized := p.Reinitialize || p.OpenInit().Kind != ""
	if p.Used != nil && p.wasComplete() && !isBeingInitialized {
		p.Change = "its copy on " + p.Place + " is unfinished; " +
			"unless it has another, run " + p.commandFor("initialize")
	}
}

// isLost reports whether data that was complete once is now missing or damaged.
func (p *Plan) isLost() bool { return p.Finished && p.UnavailableReason != "" }

// canReinitializeInPlace reports whether an operator has requested the missing labels, and a copy can receive them.
func (p *Plan) canReinitializeInPlace() bool {
	return p.Reinitialize && p.Used != nil && p.hasCommitment()
}

// planReinitialization completes the used copy. That copy may be larger than the lost data, and must not shrink.
func (p *Plan) planReinitialization() {
	p.Work = farm.Work{Kind: contract.PostInit, Units: max(p.OpenInit().Units, p.Units), Target: p.Location}
	p.submitsNoNewTask = !p.isActive() || !p.hasRightCommitment(p.Used)
	if p.Used.Invalid && p.OpenInit().Kind == "" {
		p.Change = "its initialization could not use the files in " + p.Dir + "; rename that directory, " +
			"and run " + p.commandFor("initialize") + " again"
	}
}

// identityBelongsHere reports whether the identity works on this node, or may do so again.
func (p *Plan) identityBelongsHere() bool {
	return p.Observed.HasWorked && p.Observed.Signing.State() != signing.Retired
}

// isActive reports whether the identity works on this node now.
func (p *Plan) isActive() bool {
	return p.identityBelongsHere() && p.Observed.Signing.State().Works() && !p.Observed.IsStopped
}

// copyFromReplica lets the work on the used copy take labels from the largest useful replica.
func (p *Plan) copyFromReplica(isUseful func(*Copy) bool) {
	source := p.largest(func(c *Copy) bool {
		return p.isReplica(c) && isUseful(c) && c.On.Expected(p.farm.Now)
	})
	if source != nil {
		p.Work.Source = asSource(source.Location)
		p.ByCopying = true
	}
}
