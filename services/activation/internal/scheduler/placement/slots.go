package placement

import (
	"slices"

	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// offer is what a worker has free for an initialization.
type offer struct {
	*tasks.Requester
	hasEngine bool
	// takesNewLabels is set unless it leaves out the initializations of the lowest priority.
	takesNewLabels bool
}

// needsEngine reports whether the initialization computes labels. Otherwise it copies or shrinks the data.
func (i *initialization) needsEngine() bool {
	if i.Priority() == farm.PriorityNewLabels {
		return true
	}
	shrinks := i.Complete && !i.isLeaving && i.SourceDisk == ""
	return !shrinks && !i.hasFullSource
}

// canBegin reports whether the worker has free what an initialization needs on its disk. copying has the names of all
// disks whose physical devices the worker's copies occupy.
func (o *offer) canBegin(i *initialization, copying map[string]bool) bool {
	if !o.takesNewLabels && i.Priority() == farm.PriorityNewLabels {
		return false
	}
	if i.needsEngine() {
		return o.hasEngine && !slices.Contains(o.Proving, i.placed.Disk)
	}
	return !copying[i.placed.Disk] && !copying[i.SourceDisk]
}

// onSameDevices returns the names of some disks, and of all disks that share a physical device with them.
func onSameDevices(disks []farm.Disk, names []string) map[string]bool {
	found := make(map[string]bool)
	for i := range disks {
		named := &disks[i]
		if !slices.Contains(names, named.Name) || named.Name == "" {
			continue
		}
		found[named.Name] = true
		for k := range disks {
			if other := &disks[k]; other.Name != "" && named.SharesDevice(other) {
				found[other.Name] = true
			}
		}
	}
	return found
}
