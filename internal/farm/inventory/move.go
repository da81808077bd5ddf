package inventory

import (
	"cmp"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
)

// A move gives data a full replica on another disk, because its disk is drained or an operator has named another place.
// Once the replica is credible, chooseCopy switches to it. The old copy is then deleted like any unused copy, if an
// operator has confirmed that before or afterwards (spare.go).
//
// Labels are copied from any worker that has them. Copying takes hours, and computing takes days.

// route is a way to get that replica.
type route struct {
	// work has no target if package farm is to choose the disk.
	work farm.Work
	// source is the copy that supplies the labels; nil if they must be computed.
	source *Copy
}

// markLeaving marks the copies on which the identity must not stay. Another partition of a drained disk is no way off
// that disk.
func (p *Plan) markLeaving() {
	mustReturn := slices.ContainsFunc(p.Copies, p.canReturnTo)
	for _, c := range p.Copies {
		wasLeft := mustReturn && c.Disk != p.Observed.MovedTo
		isBesideDrainedHome := p.Home != nil && p.Home.DrainTakes(c.On)
		c.Leaving = c.On.MustBeLeft(p.Observed.MoveTo) || isBesideDrainedHome || wasLeft
	}
}

// canReturnTo reports whether a copy is on the disk on which the last move has ended, and is fit for use. While there
// is none, the identity may stay on an old copy, and no labels are copied for the sake of that move.
func (p *Plan) canReturnTo(c *Copy) bool {
	if p.Observed.MovedTo == "" || c.Disk != p.Observed.MovedTo {
		return false
	}
	hasAllLabels := c.isHealthy() && c.Commitment == p.Commitment && c.Units >= p.Units
	isUsable := c.Reachable && !c.On.Draining && p.isDependable(c)
	return hasAllLabels && isUsable && !p.hasFailedTrial(c)
}

// explainFallback tells operators about an identity that is not on the disk to which they have moved it.
func (p *Plan) explainFallback() {
	movedTo := farm.DiskAt(p.farm.Disks, farm.Location{Disk: p.Observed.MovedTo})
	hasFallenBack := movedTo != nil && movedTo.Name != p.Disk && !movedTo.Draining
	if !hasFallenBack || p.Change != "" {
		return
	}
	p.Change = "it was moved to " + movedTo.Place.String() + ", and will return when its copy there can prove; " +
		"to keep it here, run " + p.commandFor("move --cancel")
	if p.farm.isReachable(movedTo) && !slices.ContainsFunc(p.Copies, p.canReturnTo) {
		p.Change += "; to restore that copy, repeat the command that moved it"
	}
}

// hasMoveEnded reports whether the data is at the place that an operator has named, and is going to stay there.
func (p *Plan) hasMoveEnded() bool {
	hasArrived := p.Observed.MoveTo != "" && p.Home != nil && p.Home.Place.Matches(p.Observed.MoveTo)
	mayProveFalse := p.Complete && p.Used != nil && !p.Used.wasTested() && len(p.Copies) > 1
	return hasArrived && !mayProveFalse
}

// planMove sets the work that moves the data off its home, and describes it for operators in p.Change.
func (p *Plan) planMove() {
	if arrived := p.arrivedReplica(); arrived != nil {
		p.Change = "moving to " + arrived.Place + ", once its copy there is verified and no proof is running"
		p.ByCopying = true
		if p.needsTrialProof(arrived) {
			p.try(func(c *Copy) bool { return c == arrived })
		}
		return
	}

	route := p.bestRoute()
	mustCompute := route.source == nil || !route.source.Complete
	if mustCompute && !p.identityBelongsHere() { // it is retired, or has never worked on this node
		p.Change = "it is not active on this node, so its labels are not recomputed on another disk"
		if p.Observed.MoveTo != "" {
			p.Change += "; cancel its move with " + p.commandFor("move --cancel")
		}
		return
	}

	p.Work = route.work
	p.chooseSupply(route.source)
	// A new task would need the commitment. Without it, the work only keeps an open initialization going.
	p.submitsNoNewTask = !p.hasCommitment()
	switch {
	case p.AwaitsSource:
		p.Change = "its move is waiting for its labels " +
			"on " + p.Home.Place.String() + ", and will continue when they are " +
			"back; if they are lost, " + p.moveCommand() + " recomputes them"
	case p.Work.Target.Disk != "":
		p.Change = "moving to " + p.Work.Target.Place
	case p.Observed.MoveTo != "" && !p.farm.HasWritableDiskAt(p.Observed.MoveTo):
		p.Change = "no disk at " + p.Observed.MoveTo + " is currently writable; add one, " +
			"or run " + p.commandFor("move --cancel")
	case len(p.failedTrials()) > 0:
		p.Change = "its copy on " + p.failedTrials()[0].Place + " failed to prove in time, " +
			"so it is waiting for a disk on another worker; to retry that copy, repeat the command"
	case p.Home.Draining:
		p.Change = "its disk is being drained; it is queued to move"
	default:
		p.Change = "it is queued to move to " + p.Observed.MoveTo
	}
}

// HasWritableDiskAt reports whether labels may be written to any disk that matches a placement.
func (f *Farm) HasWritableDiskAt(placement string) bool {
	return slices.ContainsFunc(f.Disks, func(d farm.Disk) bool { return d.Place.Matches(placement) && d.Writable() })
}

// arrivedReplica returns a full replica on which the identity may stay; nil if there is none. Its worker may lie. So a
// replica that has failed to prove does not count, and an unproved one does not stop a copy that is being made.
func (p *Plan) arrivedReplica() *Copy {
	task := p.OpenInit()
	isCandidate := func(c *Copy) bool {
		isBeingMade := !task.Running || task.Target.Covers(c.Location)
		isWorthWaiting := p.isCredible(c) || isBeingMade && !p.hasFailedTrial(c)
		mayStay := p.isOnRemainingDisk(c) && p.isDependable(c)
		return p.isFullReplica(c) && mayStay && isWorthWaiting
	}
	return p.best(isCandidate, prefer(p.isCredible), preferMost(p.storedBytes))
}

// failedTrials returns the copies on which a proof that the node has asked of them has failed, or has timed out.
func (p *Plan) failedTrials() (failed []farm.Location) {
	for _, task := range p.Observed.Tasks {
		if task.Kind == contract.PostProve && task.Failed {
			failed = append(failed, task.Target)
		}
	}
	return failed
}

// hasFailedTrial reports whether any copy of the same worker has failed. A liar could name one directory after another.
func (p *Plan) hasFailedTrial(c *Copy) bool { return c.countOnWorker(p.failedTrials()) > 0 }

// isOnRemainingDisk reports whether a copy is on a disk on which the identity may stay.
func (p *Plan) isOnRemainingDisk(c *Copy) bool { return !c.Leaving && c.On.Expected(p.farm.Now) }

// isOnProtectedDisk reports whether a copy is on a system disk to which the move must not write.
func (p *Plan) isOnProtectedDisk(c *Copy) bool {
	destination := cmp.Or(p.Observed.MoveTo, p.Home.DrainTo)
	return c.On.Status.System && !farm.AllowedBy(destination, p.farm.Disks)(c.On)
}

// bestRoute prefers finishing a replica to starting a new one. A replica that is not dependable is finished only if its
// labels would otherwise be computed.
func (p *Plan) bestRoute() route {
	source := p.bestSource(p.Units)
	mustCompute := source == nil || !source.Complete
	canBeFinished := func(c *Copy) bool {
		isWorthFinishing := mustCompute || p.isDependable(c)
		mayGetLabels := isWorthFinishing && p.isOnRemainingDisk(c) && !p.isOnProtectedDisk(c)
		return p.isReplica(c) && mayGetLabels && p.farm.canRestore(c, p.Units)
	}
	if replica := p.best(canBeFinished, preferMost(p.storedBytes)); replica != nil {
		// A damaged replica may be larger than the used copy, which then lacks some of the files to repair.
		return route{work: restoration(replica, p.Units), source: p.bestSource(max(replica.Units, p.Units))}
	}

	newReplica := route{work: farm.Work{Kind: contract.PostInit, Units: p.Units}, source: source}
	// A worker may have just begun a replica whose directory no scan has found yet.
	task := p.OpenInit()
	justBegun := task.Running && task.Target.Dir == ""
	target := farm.DiskAt(p.farm.Disks, task.Target)
	if justBegun && target.Writable() && !target.MustBeLeft(p.Observed.MoveTo) {
		newReplica.work.Target = task.Target
	}
	return newReplica
}

// Destination returns the disk that has the new copy of a move, or has begun to receive it; nil if there is none yet.
func (p *Plan) Destination() *farm.Disk {
	if arrived := p.arrivedReplica(); arrived != nil {
		return arrived.On
	}
	return farm.DiskAt(p.farm.Disks, p.Work.Target)
}

// Request returns the move as package farm places it.
func (p *Plan) Request() farm.Request {
	request := farm.Request{
		Node: p.Observed.Node, Units: p.Units, MoveTo: p.Observed.MoveTo, PlacedOn: p.Observed.PlacedOn,
		At: p.Location, Target: p.Work.Target, SourceDisk: p.Work.Source.Disk,
		DataUnits: p.Units, Complete: p.Complete, Finished: p.Finished,
	}
	if arrived := p.arrivedReplica(); arrived != nil {
		request.Target = arrived.Location
	}
	for _, failed := range p.failedTrials() {
		request.Avoid = append(request.Avoid, workerOf(failed))
	}
	return request
}
