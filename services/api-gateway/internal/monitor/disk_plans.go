package monitor

import (
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// Prunable is a copy for which a deletion can be confirmed, or has been.
type Prunable struct {
	contract.Deletion
	// Disk is the name of its disk. Text names its directory and its identity.
	Disk, Text   string
	IsConfirmed  bool
	verification route
}

// CopyChoice selects the copies that an operator wants deleted.
type CopyChoice func(*inventory.Plan, *inventory.Copy) bool

// CopiesOn selects all copies on some disks.
func CopiesOn(disks []*farm.Disk) CopyChoice {
	return func(_ *inventory.Plan, c *inventory.Copy) bool { return slices.Contains(disks, c.On) }
}

// UnusedCopiesOn selects the copies on some disks that no identity uses.
func UnusedCopiesOn(disks []*farm.Disk) CopyChoice {
	return func(p *inventory.Plan, c *inventory.Copy) bool { return c != p.Used && slices.Contains(disks, c.On) }
}

// CopiesLeftFor selects the used copies that a move to a destination leaves behind. A repeated move also selects the
// copies that it has left, and whose failed verification has withdrawn their confirmation.
func CopiesLeftFor(destination string) CopyChoice {
	return func(p *inventory.Plan, c *inventory.Copy) bool {
		hasFailed := c.Obstacle != ""
		return (c == p.Used || hasFailed) && c.On.MustBeLeft(destination)
	}
}

// PlanPrune is the dry run of deleting some copies, the used ones after a move. kept has the reason for each of them
// that cannot be deleted.
func (v *FarmView) PlanPrune(datasets []farm.Dataset, isChosen CopyChoice) (found []Prunable, kept []string) {
	planner := v.rows.farmOf(v.rows.disks)
	for _, plan := range slicesx.Map(datasets, planner.Decide) {
		for _, c := range plan.Copies {
			if c.Bytes == 0 || !isChosen(plan, c) {
				continue
			}
			where := pathOf(c)
			isConfirmed := c.Deletable > 0
			if reason := whyKept(plan, c); reason != "" && !isConfirmed {
				kept = append(kept, fmt.Sprintf("%s is kept: %s.", where, reason))
				continue
			}
			found = append(found, Prunable{
				Deletion:    contract.Deletion{Node: plan.Observed.Node, Copy: c.ID, Bytes: c.Bytes},
				Disk:        c.Disk,
				Text:        where + ", " + describeSuccessor(plan, c),
				IsConfirmed: isConfirmed,
				verification: route{
					from: c.On, to: plan.Home, passes: forecast.Move{Units: plan.Units, Compares: true},
				},
			})
		}
	}
	return found, kept
}

// whyKept returns why the deletion of a copy cannot be confirmed; empty if it can.
func whyKept(plan *inventory.Plan, c *inventory.Copy) string {
	isUsed := c == plan.Used
	switch {
	case !isUsed && !c.IsRedundant():
		return c.NeededBecause
	case !c.CanBeHidden():
		return whyNotHidden(c)
	case isUsed && (!c.Complete || c.Growing > 0): // a confirmation is for files that do not change
		return "it is not complete"
	default:
		return ""
	}
}

// IsInUse reports whether an identity that works on this node proves from a disk, or waits for it.
func (v *FarmView) IsInUse(disk *farm.Disk) bool {
	return disk.Identities > 0 && v.isNeeded(disk)
}

// IsServed reports whether a running worker has a disk mounted.
func (v *FarmView) IsServed(disk *farm.Disk) bool {
	return disk.Mounted && v.rows.isWorkerUp(disk.Seen)
}

// MayHaveOnlyCopies reports whether a disk may have labels or keys that no other disk has.
func (v *FarmView) MayHaveOnlyCopies(disk *farm.Disk, datasets []farm.Dataset) bool {
	planner := v.rows.farmOf(v.rows.disks)
	return disk.Name != "" && planner.Removal(disk, slicesx.Map(datasets, planner.Decide)).Left > 0
}

// RivalBytesOn returns the size of the labels on some disks that keep smaller data from making a first proof.
func (v *FarmView) RivalBytesOn(disks ...*farm.Disk) (bytes uint64) {
	planner := v.rows.farmOf(v.rows.disks)
	for _, plan := range slicesx.Map(v.rows.datasets, planner.Decide) {
		for _, disk := range disks {
			bytes += plan.RivalBytesOn(disk.Name)
		}
	}
	return bytes
}

// SuccessorOf returns the disk that is mounted in the place of another; nil if there is none.
func (v *FarmView) SuccessorOf(disk *farm.Disk) *farm.Disk {
	return v.rows.successorOf(disk)
}

func (r *farmRows) successorOf(disk *farm.Disk) *farm.Disk {
	for i := range r.disks {
		if other := &r.disks[i]; other != disk && other.Place == disk.Place && other.Mounted {
			return other
		}
	}
	return nil
}

// IdentitiesOn returns the identities that work on this node, and have their data on some disks.
func (v *FarmView) IdentitiesOn(disks []*farm.Disk) (found []*activation.IdentityStep) {
	for i, identity := range v.identities {
		storage := identity.GetStorage()
		hasIt := func(disk *farm.Disk) bool {
			return workerName(disk.Place.Worker) == storage.GetStorageWorker() && disk.Place.Disk == storage.GetDisk()
		}
		if step := &v.rows.steps[i]; worksHere(step.Step) && slices.ContainsFunc(disks, hasIt) {
			found = append(found, step)
		}
	}
	return found
}
