package tasks

import (
	"slices"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
)

// needsEngine reports whether the initialization computes labels. Otherwise it copies or shrinks the data.
func (i *initialization) needsEngine() bool {
	if i.priority() == priorityNewLabels {
		return true
	}
	shrinks := i.complete && !i.isLeaving && i.sourceDisk == ""
	return !shrinks && !i.hasFullSource
}

// rulesOut reports whether an initialization would have to wait, whichever disk it gets.
func (r *requester) rulesOut(i initialization) bool {
	if r.withoutNewLabels && i.priority() == priorityNewLabels {
		return true
	}
	if i.needsEngine() {
		return r.withoutEngine
	}
	return i.sourceDisk != "" && slices.Contains(r.copying, i.sourceDisk)
}

// canBegin reports whether a worker has free what an initialization needs on its chosen disk (docs/design/storage.md).
// copying has the names of all disks whose physical devices the worker's copies occupy.
func (r *requester) canBegin(i *initialization, copying map[string]bool) bool {
	if i.needsEngine() {
		return !slices.Contains(r.proving, i.disk.Name)
	}
	return !copying[i.disk.Name] && !copying[i.sourceDisk]
}

// onSameDevices returns the names of some disks, and of all disks that share a physical device with them.
func onSameDevices(disks []read.Disk, names []string) map[string]bool {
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

// markWritten makes the placement prefer other disks to the occupied ones.
func markWritten(disks []read.Disk, occupied map[string]bool) {
	for i := range disks {
		if occupied[disks[i].Name] {
			disks[i].IsBeingWritten = true
		}
	}
}
