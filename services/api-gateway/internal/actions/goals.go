package actions

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// evidence is what the database says about the objects of a goal.
type evidence struct {
	farm  *inventory.Farm
	plans map[wire.NodeID]*inventory.Plan
	// named has the disks of the goal, unless they were forgotten.
	named         []farm.Disk
	inits, checks []activation.RequestedTask
}

// progress says how far the parts of a goal are. The action ends when none is open.
type progress struct {
	open, failed int
	// reason is that of the first part that was cancelled, or else of the first that failed.
	reason      string
	isCancelled bool
	// identities is how many were read for it.
	identities int
}

func (p *progress) fail(reason string) {
	p.failed++
	p.reason = cmp.Or(p.reason, reason)
}

func (p *progress) cancel(reason string) {
	if !p.isCancelled {
		p.isCancelled = true
		p.reason = ""
	}
	p.fail(reason)
}

// failure returns the error of the action; empty if no part has failed.
func (p *progress) failure() string {
	text := fmt.Sprintf("%.900s", p.reason)
	if p.failed > 1 {
		text += fmt.Sprintf(" (and %d more not completed)", p.failed-1)
	}
	return text
}

// progressTowards checks each part of the goal of an action that began at some time.
func (e *evidence) progressTowards(goal *contract.ActionGoal, began time.Time) progress {
	p := progress{identities: len(e.plans) + len(goal.Checked)}
	for _, id := range goal.Moved {
		checkMove(&p, e.plans[id], goal.Destination)
	}
	for _, deletion := range goal.Deletions {
		checkDeletion(&p, e.plans[deletion.Node], deletion.Copy)
	}
	inits, checks := tasksByIdentity(e.inits), tasksByIdentity(e.checks)
	for _, id := range goal.Initialized {
		checkData(&p, e.plans[id], goal.Units, inits[id], began)
	}
	for _, id := range goal.Checked {
		checkCheck(&p, id, checks[id])
	}
	for _, name := range slices.Concat(goal.Drained, goal.DeletedFrom) {
		if farm.DiskAt(e.named, farm.Location{Disk: name}) == nil {
			p.cancel("the disk was forgotten before its work was complete")
			return p
		}
	}
	e.checkDrains(&p, goal)
	return p
}

func tasksByIdentity(tasks []activation.RequestedTask) map[wire.NodeID]activation.RequestedTask {
	byIdentity := make(map[wire.NodeID]activation.RequestedTask, len(tasks))
	for _, task := range tasks {
		byIdentity[task.Node] = task
	}
	return byIdentity
}

func (e *evidence) checkDrains(p *progress, goal *contract.ActionGoal) {
	plans := slices.Collect(maps.Values(e.plans))
	hasFailed := p.failed > 0 // a copy that has failed its verification keeps its disk from becoming empty
	for _, name := range goal.Drained {
		switch disk := farm.DiskAt(e.named, farm.Location{Disk: name}); {
		case !disk.Draining:
			p.cancel("the drain was cancelled")
		case disk.DrainTo != goal.Destination:
			p.cancel("a later drain has another destination")
		case !hasFailed && e.hasDataLeft(name, plans):
			p.open++
		}
	}
}

// hasDataLeft reports whether a disk cannot be removed yet, at any of the places at which it is known.
func (e *evidence) hasDataLeft(name string, plans []*inventory.Plan) bool {
	for i := range e.farm.Disks {
		if disk := &e.farm.Disks[i]; disk.Name == name && e.farm.Removal(disk, plans).Left > 0 {
			return true
		}
	}
	return false
}

func checkMove(p *progress, plan *inventory.Plan, destination string) {
	switch moveTo := plan.Observed.MoveTo; {
	case moveTo == destination:
		p.open++
	case moveTo != "":
		p.cancel("a later move has another destination")
	case plan.Home == nil || !plan.Home.Place.Matches(destination):
		p.cancel("the move was cancelled")
	}
}

func checkDeletion(p *progress, plan *inventory.Plan, id int64) {
	i := slices.IndexFunc(plan.Copies, func(c *inventory.Copy) bool { return c.ID == id })
	if i < 0 {
		return
	}
	c := plan.Copies[i]
	kept := fmt.Sprintf("%s on %s was kept: ", c.Dir, c.Place)
	switch damaged := damagedSuccessor(plan, c); {
	case c.Deletable > 0 && damaged != nil:
		p.fail(kept + "its identity uses it again, and it is deleted only if the copy on " + damaged.Place +
			" recovers, which has failed: " + damaged.Failure)
	case c.Deletable > 0:
		p.open++
	case c.Obstacle != "":
		p.fail(kept + c.Obstacle)
	case c.Need < inventory.AwaitsVerification:
		p.fail(kept + c.NeededBecause)
	default:
		p.cancel(kept + "its deletion was cancelled, or its files have changed")
	}
}

// damagedSuccessor returns the copy from which an identity has fallen back to an old one; nil if there is none. The
// node does not repair such a copy by itself.
func damagedSuccessor(plan *inventory.Plan, old *inventory.Copy) *inventory.Copy {
	if old != plan.Used || old.Leaving {
		return nil
	}
	for _, c := range plan.Copies {
		if c != old && c.Disk == plan.Observed.MovedTo && c.Failure != "" {
			return c
		}
	}
	return nil
}

// checkData checks that the data of an identity is complete, and has some units unless they are 0.
func checkData(p *progress, plan *inventory.Plan, units uint32, task activation.RequestedTask, began time.Time) {
	data := plan.Observed
	name := shortID(data.Node)
	hasSize := units == 0 || data.Units == units && data.Growing == 0
	switch {
	case data.Complete && hasSize && data.Options.Deletable == 0:
	case data.Signing.State() == signing.Retired:
		p.cancel(name + " was retired")
	case units != 0 && data.Options.Units != units:
		p.cancel("a later action has changed the size of " + name)
	case plan.Unconfirmed > 0, units == 0 && data.Finished && !data.Complete && !data.Reinitialize:
		p.cancel("the confirmation for " + name + " was withdrawn")
	case task.State == contract.TaskStateFailed && task.Ended.After(began):
		p.fail("the initialization of " + name + " failed: " + task.Error)
	default:
		p.open++
	}
}

func checkCheck(p *progress, id wire.NodeID, task activation.RequestedTask) {
	switch task.State {
	case contract.TaskStateCompleted:
	case contract.TaskStateWaiting, contract.TaskStateRunning:
		p.open++
	case contract.TaskStateFailed:
		p.fail("the check of " + shortID(id) + " failed: " + task.Error)
	default:
		p.cancel("the check of " + shortID(id) + " was cancelled")
	}
}

func shortID(id wire.NodeID) string { return fmt.Sprintf("identity %x", id[:5]) }
