package monitor

import (
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// DiskChoice says which disk is meant where several have the same place, such as a missing disk and its replacement.
type DiskChoice func(*farm.Disk) bool

// AwaitsDrain chooses a missing disk that still has identities, unless it is drained already. A missing disk without
// any may only be the earlier name of a read-only disk that is still there.
func AwaitsDrain(disk *farm.Disk) bool {
	return IsMissed(disk) && !disk.Draining
}

// IsMissed chooses a missing disk that still has identities, and not one that was replaced there earlier.
func IsMissed(disk *farm.Disk) bool { return !disk.Mounted && disk.Identities > 0 }

// IsMissing chooses a disk that is not mounted.
func IsMissing(disk *farm.Disk) bool { return !disk.Mounted }

// IsMounted chooses the disk that is there now.
func IsMounted(disk *farm.Disk) bool { return disk.Mounted }

// IsDraining chooses a disk that is drained.
func IsDraining(disk *farm.Disk) bool { return disk.Draining }

// FindDisk returns the disk that an operator names, as WORKER:DISK or as DISK. Its Name is empty for a place at which
// no disk has been mounted yet. Of several disks at that place it returns one that the first possible choice accepts,
// and prefers the mounted one.
func (v *FarmView) FindDisk(text string, choices ...DiskChoice) (*farm.Disk, error) {
	// The node's own disks are listed without a worker. Such a place means that disk, even if others have its name.
	found := v.selectDisks(func(disk *farm.Disk) bool {
		return disk.Place.String() == text || placeOf(disk) == text || isNamedWithSuffix(disk, text)
	})
	if len(found) == 0 {
		found = v.selectDisks(func(disk *farm.Disk) bool { return disk.Place.Disk == text })
	}
	if len(found) == 0 {
		return nil, diskNotFound(text)
	}
	if slices.ContainsFunc(found, func(disk *farm.Disk) bool { return disk.Place != found[0].Place }) {
		return nil, status.Errorf(codes.InvalidArgument, "several disks have the name %.80q; use WORKER:DISK", text)
	}
	if name := found[0].Place.Worker; slices.Contains(v.rows.namesInUseTwice(), name) {
		return nil, status.Errorf(codes.FailedPrecondition, "two storage workers have the name %.80q; stop one", name)
	}
	slices.SortStableFunc(found, func(a, b *farm.Disk) int { return slicesx.TrueFirst(a.Mounted, b.Mounted) })
	for _, isChosen := range choices {
		if i := slices.IndexFunc(found, isChosen); i >= 0 {
			return found[i], nil
		}
	}
	return found[0], nil
}

// FindDisks returns all disks that a text names: WORKER:DISK, a storage worker, or all disks with a name.
func (v *FarmView) FindDisks(text string) ([]*farm.Disk, error) {
	found := v.selectDisks(func(disk *farm.Disk) bool {
		return text != "" && disk.Place.Matches(text) || isNamedWithSuffix(disk, text)
	})
	if len(found) == 0 {
		return nil, diskNotFound(text)
	}
	return found, nil
}

func isNamedWithSuffix(disk *farm.Disk, text string) bool {
	place, hasSuffix := strings.CutSuffix(text, suffixOf(disk))
	return hasSuffix && (place == placeOf(disk) || place == disk.Place.String())
}

// DisksOf returns the disks of a storage worker.
func (v *FarmView) DisksOf(worker string) []*farm.Disk {
	return v.selectDisks(func(disk *farm.Disk) bool { return disk.Place.Worker == worker && disk.Name != "" })
}

// IsWorkerRunning reports whether any process reports under the name of a storage worker.
func (v *FarmView) IsWorkerRunning(name string) bool {
	return slices.ContainsFunc(v.rows.workers, func(w activation.Worker) bool {
		return w.Place == name && v.rows.isWorkerUp(w.Seen)
	})
}

func (v *FarmView) selectDisks(matches func(*farm.Disk) bool) (found []*farm.Disk) {
	for i := range v.rows.disks {
		if disk := &v.rows.disks[i]; matches(disk) {
			found = append(found, disk)
		}
	}
	return found
}

func diskNotFound(text string) error {
	return status.Errorf(codes.NotFound, `unknown disk %.80q; see "smeshery disk list"`, text)
}

// namesInUseTwice returns the names under which two running processes have disks.
func (r *farmRows) namesInUseTwice() (names []string) {
	isRunning := make(map[string]bool)
	for i := range r.workers {
		isRunning[r.workers[i].Name] = r.isWorkerUp(r.workers[i].Seen)
	}
	processOf := make(map[string]string)
	for i := range r.disks {
		disk := &r.disks[i]
		if !disk.Mounted || !isRunning[disk.Worker] {
			continue
		}
		name := disk.Place.Worker
		if other, seen := processOf[name]; seen && other != disk.Worker {
			names = append(names, name)
		}
		processOf[name] = disk.Worker
	}
	return slices.Compact(names) // the disks are sorted by place
}
