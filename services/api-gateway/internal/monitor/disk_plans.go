package monitor

import (
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// Prunable is an unused copy for which a deletion can be confirmed, or has been.
type Prunable struct {
	contract.Deletion
	// Text names its directory and its identity.
	Text        string
	IsConfirmed bool
}

// PlanPrune is the dry run of pruning some disks. kept has the reason for each other copy on them that is not in use.
func (v *FarmView) PlanPrune(
	disks []*activation.Disk, datasets []activation.Dataset,
) (found []Prunable, kept []string) {
	farm := v.rows.farmOf(v.rows.disks)
	for _, plan := range slicesx.Map(datasets, farm.Decide) {
		owner := plan.Observed.Node
		for _, c := range plan.Copies {
			if c == plan.Used || c.Bytes == 0 || !slices.Contains(disks, c.On) {
				continue
			}
			where := withWorker(workerName(c.On.Place.Worker), c.Dir)
			isConfirmed := c.Deletable > 0
			if canBePruned := c.IsRedundant() && c.CanBeHidden(); !canBePruned && !isConfirmed {
				kept = append(kept, fmt.Sprintf("%s is kept: %s.", where, whyNotPruned(c)))
				continue
			}
			found = append(found, Prunable{
				Deletion:    contract.Deletion{Node: owner, Copy: c.ID, Bytes: c.Bytes},
				Text:        fmt.Sprintf("%s, whose identity uses its copy on %s", where, placeName(plan.Place)),
				IsConfirmed: isConfirmed,
			})
		}
	}
	return found, kept
}

// IsInUse reports whether an identity that works on this node proves from a disk, or waits for it.
func (v *FarmView) IsInUse(disk *activation.Disk) bool {
	return disk.Identities > 0 && v.isNeeded(disk)
}

// IsServed reports whether a running worker has a disk mounted.
func (v *FarmView) IsServed(disk *activation.Disk) bool {
	return disk.Mounted && v.rows.isWorkerUp(disk.Seen)
}

// MayHaveOnlyCopies reports whether a disk may have labels or keys that no other disk has.
func (v *FarmView) MayHaveOnlyCopies(disk *activation.Disk, datasets []activation.Dataset) bool {
	farm := v.rows.farmOf(v.rows.disks)
	return disk.Name != "" && farm.Removal(disk, slicesx.Map(datasets, farm.Decide)).Left > 0
}

// RivalBytesOn returns the size of the labels on some disks that keep smaller data from making a first proof.
func (v *FarmView) RivalBytesOn(disks ...*activation.Disk) (bytes uint64) {
	farm := v.rows.farmOf(v.rows.disks)
	for _, plan := range slicesx.Map(v.rows.datasets, farm.Decide) {
		for _, disk := range disks {
			bytes += plan.RivalBytesOn(disk.Name)
		}
	}
	return bytes
}

// SuccessorOf returns the disk that is mounted in the place of another; nil if there is none.
func (v *FarmView) SuccessorOf(disk *activation.Disk) *activation.Disk {
	return v.rows.successorOf(disk)
}

func (r *farmRows) successorOf(disk *activation.Disk) *activation.Disk {
	for i := range r.disks {
		if other := &r.disks[i]; other != disk && other.Place == disk.Place && other.Mounted {
			return other
		}
	}
	return nil
}

// IdentitiesOn returns the identities that work on this node, and have their data on some disks.
func (v *FarmView) IdentitiesOn(disks []*activation.Disk) (found []*activation.IdentityStep) {
	for i, identity := range v.identities {
		storage := identity.GetStorage()
		hasIt := func(disk *activation.Disk) bool {
			return workerName(disk.Place.Worker) == storage.GetStorageWorker() && disk.Place.Disk == storage.GetDisk()
		}
		if step := &v.rows.steps[i]; worksHere(step.Step) && slices.ContainsFunc(disks, hasIt) {
			found = append(found, step)
		}
	}
	return found
}
