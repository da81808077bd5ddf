package inventory

import (
	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
)

// A move gives the data of a draining disk a full replica on another disk. It deletes nothing. Once the replica is
// verified, chooseCopy switches to it, and the old copy becomes spare.
//
// Labels can be copied only between the disks of one worker. Copying takes hours, and computing takes days.

// route is a way to get that replica.
type route struct {
	// work has no target if the disk is chosen only when a worker takes the task.
	work read.Work
	// source is the copy that supplies the labels; nil if they must be computed.
	source *Copy
}

// planMove sets the work that moves the data off its draining home, and describes it for operators in p.Change.
func (p *Plan) planMove() {
	arrived := p.largest(func(c *Copy) bool { return p.isFullReplica(c) && p.isOnRemainingDisk(c) })
	if arrived != nil {
		p.Change = "moving to " + arrived.Place + ", once its copy there is verified and no proof is running"
		p.ByCopying = true
		return
	}

	route := p.bestRoute()
	mustCompute := route.source == nil || !route.source.Complete
	if mustCompute && !p.identityBelongsHere() { // it is retired, or has never worked on this node
		p.Change = "it does not work on this node, so its labels are not computed on another disk"
		return
	}

	p.Work = route.work
	p.Work.Source = p.sourceLocation(route)
	p.ByCopying = route.source != nil
	// A new task would need the commitment. Without it, the work only keeps an open initialization going.
	p.submitsNoNewTask = !p.hasCommitment()
	if p.Work.Target.Disk == "" {
		p.Change = "its disk is drained; it waits for its turn to move"
	} else {
		p.Change = "moving to " + p.Work.Target.Place
	}
}

// isOnRemainingDisk reports whether a copy is on a disk that stays in the farm.
func (p *Plan) isOnRemainingDisk(c *Copy) bool { return !c.On.Draining && c.On.Expected(p.farm.Now) }

// bestRoute prefers copying to computing. After that, it prefers finishing a replica to starting a new replica.
func (p *Plan) bestRoute() route {
	begun, hasBegun := p.routeToBegunReplica()
	if hasBegun && begun.source != nil {
		return begun
	}
	if copying, found := p.routeToNeighbourDisk(); found {
		return copying
	}
	if hasBegun {
		return begun
	}
	return route{work: p.newReplicaOnAnyDisk()}
}

// routeToBegunReplica finishes a partial or damaged replica on a disk that stays, if there is such a replica.
func (p *Plan) routeToBegunReplica() (_ route, found bool) {
	canBeFinished := func(c *Copy) bool {
		return p.isReplica(c) && p.isOnRemainingDisk(c) && p.farm.canRestore(c, p.Units)
	}
	hasSource := func(c *Copy) bool { return p.sourceFor(c.On) != nil }
	if replica := p.best(canBeFinished, prefer(hasSource), preferMost(p.storedBytes)); replica != nil {
		return route{work: restoration(replica, p.Units), source: p.sourceFor(replica.On)}, true
	}

	// A worker may have just begun a replica whose directory no scan has found yet.
	task := p.OpenInit()
	justBegun := task.Running && task.Target.Dir == ""
	target := read.DiskAt(p.farm.Disks, task.Target)
	if justBegun && target.Writable() {
		return route{work: p.newReplicaAt(task.Target), source: p.sourceFor(target)}, true
	}
	return route{}, false
}

// routeToNeighbourDisk starts a new replica on a disk to which the labels can be copied, if there is such a disk. It
// looks beside the used copy first, and then beside the other copies on draining disks.
func (p *Plan) routeToNeighbourDisk() (_ route, found bool) {
	if p.Used != nil {
		if source := p.sourceFor(p.neighbourWithRoom(p.Used)); source != nil {
			// The queue looks beside the used copy by itself, and knows the room better when the task's turn comes.
			return route{work: p.newReplicaOnAnyDisk(), source: source}, true
		}
	}
	for _, c := range p.Copies {
		if !c.On.Draining {
			continue
		}
		target := p.neighbourWithRoom(c)
		if source := p.sourceFor(target); source != nil {
			return route{work: p.newReplicaAt(target.Location()), source: source}, true
		}
	}
	return route{}, false
}

// neighbourWithRoom returns a disk that can take the data, on the same worker as a draining copy; nil if there is none.
func (p *Plan) neighbourWithRoom(c *Copy) *read.Disk {
	demand := p.Demand()
	demand.At = c.Location
	return demand.Target(nil, p.farm.Disks, p.farm.Unit, p.farm.Now)
}

// sourceFor returns the best copy whose labels can be copied to a disk; nil if there is none, or if the disk is nil.
func (p *Plan) sourceFor(target *read.Disk) *Copy {
	if target == nil {
		return nil
	}
	isUsed := func(c *Copy) bool { return c == p.Used && !c.Invalid }
	canSupply := func(c *Copy) bool {
		hasTheLabels := isUsed(c) || p.isFullReplica(c)
		return hasTheLabels && c.On.CopiesTo(target, p.farm.Now)
	}
	return p.best(canSupply, prefer((*Copy).isVerified), prefer(isUsed))
}

// sourceLocation returns where the worker of a move looks for labels before it computes them.
func (p *Plan) sourceLocation(r route) read.Location {
	sourceVerified := r.source != nil && r.source.isVerified()
	switch {
	case r.work.Kind == contract.PostRepair && !sourceVerified:
		return read.Location{} // an unverified source may have the same damage
	case r.source == nil:
		return asSource(p.Location) // the queue recognizes a move by its source, also if no worker can read that
	default:
		return asSource(r.source.Location)
	}
}

func (p *Plan) newReplicaAt(target read.Location) read.Work {
	return read.Work{Kind: contract.PostInit, Units: p.Units, Target: target}
}

func (p *Plan) newReplicaOnAnyDisk() read.Work { return p.newReplicaAt(read.Location{}) }

// Demand returns what a new copy of the data requires of a disk.
func (p *Plan) Demand() *read.Demand {
	return &read.Demand{Units: p.Units, At: p.Location}
}
