package monitor

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

// diskView is the message of a disk, with its row and with what follows from the other rows.
type diskView struct {
	*pb.Disk
	row *farm.Disk
	// needed is set if an identity cannot prove all its data without the disk.
	needed bool
	// smeshing are the identities that have complete data on the disk, and work on ATXs.
	smeshing []*activation.IdentityStep
}

// isUsable reports whether tasks can run on the disk. d may be nil.
func (d *diskView) isUsable() bool { return d != nil && d.Error == "" }

// isDraining reports whether the disk's data moves to other disks. d may be nil.
func (d *diskView) isDraining() bool { return d != nil && d.row.Draining }

// addDisks describes all disks, and indexes them by name.
func (v *FarmView) addDisks() {
	v.disks = make(map[string]*diskView, len(v.rows.disks))
	v.served = make(map[string][]*farm.Disk, len(v.rows.disks))
	for _, row := range v.selectDisks(v.IsServed) {
		v.served[row.Name] = append(v.served[row.Name], row)
	}
	for i := range v.rows.disks {
		row := &v.rows.disks[i]
		disk := v.rows.describeDisk(row)
		disk.Warning = cmp.Or(v.cloneWarning(row), disk.Warning)
		v.work.Disks = append(v.work.Disks, disk)
		if row.Name == "" { // nothing is mounted at this place
			continue
		}
		// A clone of a disk has the same name. The disk with more identities gets the entry.
		if clone := v.disks[row.Name]; clone == nil || clone.Identities < disk.Identities {
			v.disks[row.Name] = &diskView{Disk: disk, row: row}
		}
	}
}

// describeDisk converts the row of a disk. It adds the two errors that the disk's worker does not report itself.
func (r *farmRows) describeDisk(row *farm.Disk) *pb.Disk {
	reported := &row.Status
	disk := &pb.Disk{
		Place:         r.nameOf(row),
		StorageWorker: workerName(row.Place.Worker),
		Name:          row.Place.Disk,
		Path:          reported.Path,
		Device:        reported.Device,
		Size:          reported.Size,
		Free:          reported.Free,
		ReadOnly:      reported.ReadOnly,
		Error:         reported.Error,
		Warning:       reported.Warning,
		FreeForData:   row.FreeForData(r.unitBytes()),
		Identities:    row.Identities,
		Bytes:         row.Units * r.unitBytes(),
		UnusedBytes:   row.UnusedBytes,
		Drives:        slicesx.Map(reported.Drives, describeDrive),
	}
	if reported.LastRead > 0 { // the worker's clock may be ahead
		disk.LastRead = &timestamppb.Timestamp{Seconds: int64(min(reported.LastRead, uint64(r.now.Unix())))}
	}
	switch {
	case !row.Mounted && reported.Error == "":
		disk.Error = "no disk is mounted in its place"
		disk.Replaced = r.successorOf(row) != nil
		if disk.Replaced {
			disk.Error = "another disk is mounted in its place"
		}
	case !r.isWorkerUp(row.Seen):
		disk.Error, _ = r.whyUnreported(row)
		disk.FreeForData = 0
	}
	return disk
}

// isSilent reports whether a storage worker has processes, of which none is up by the gateway's clock.
func (r *farmRows) isSilent(name string) (isSilent bool) {
	for i := range r.workers {
		if worker := &r.workers[i]; worker.Place == name {
			if r.isWorkerUp(worker.Seen) {
				return false
			}
			isSilent = true
		}
	}
	return isSilent
}

// whyUnreported returns what the node knows about the worker of a disk whose reports have ended.
func (r *farmRows) whyUnreported(row *farm.Disk) (string, errclass.Class) {
	unreported := "has not reported it since " + row.Seen.UTC().Format(time.DateTime) + " UTC"
	barred, isBarred := r.lockout(row.Place.Worker)
	switch {
	case isBarred:
		return "its storage worker " + barred.text + ", and " + unreported, barred.class
	case row.WorkerRuns && !r.isSilent(row.Place.Worker):
		return "its storage worker is running, but " + unreported + "; it was at " + row.Status.Path, errclass.NotServed
	default:
		return "its storage worker " + unreported, errclass.Silent
	}
}

// errorClassOf returns the class of the error that describeDisk gives a disk.
func (r *farmRows) errorClassOf(row *farm.Disk) errclass.Class {
	isAbsent := !row.Mounted && row.Status.Error == ""
	switch {
	case isAbsent && r.successorOf(row) != nil:
		return errclass.Unknown
	case isAbsent:
		return errclass.NotMounted
	case !r.isWorkerUp(row.Seen):
		_, class := r.whyUnreported(row)
		return class
	}
	return errclass.Named(row.Status.ErrorClass)
}

func describeDrive(d *contract.Drive) *pb.Drive {
	return &pb.Drive{Name: d.Name, Model: d.Model, Serial: d.Serial, ByPath: d.ByPath}
}

// cloneWarning names another place at which a disk with the same name is mounted; empty if there is none.
func (v *FarmView) cloneWarning(disk *farm.Disk) string {
	for _, other := range v.served[disk.Name] {
		if other.Place != disk.Place {
			return fmt.Sprintf(`%s has the same "disk" file as %s; if one of them is a copy, delete that file there`,
				placeOf(disk), placeOf(other))
		}
	}
	return ""
}

// addToDisk records that an identity depends on the disk with its data, unless a post-service proves for it.
func (v *FarmView) addToDisk(step *activation.IdentityStep, diskName string) {
	disk := v.disks[diskName]
	provesFromDisk := worksHere(step.Step) && !step.Connected
	if disk == nil || !provesFromDisk {
		return
	}
	disk.needed = true
	if step.Units > 0 && isSmeshing(step.Step) {
		disk.smeshing = append(disk.smeshing, step)
	}
}

// workerName leaves out the name that a node in one process has for its machine.
func workerName(name string) string {
	if name == contract.SoleProcess {
		return ""
	}
	return name
}

// withWorker returns WORKER:NAME for a disk or a directory, or only NAME if the storage worker has no name.
func withWorker(worker, name string) string {
	if worker == "" {
		return name
	}
	return contract.Place{Worker: worker, Disk: name}.String()
}

// NameOf returns the name under which a disk is listed, and which selects no other disk.
func (v *FarmView) NameOf(disk *farm.Disk) string { return v.rows.nameOf(disk) }

func (r *farmRows) nameOf(disk *farm.Disk) string {
	sharesPlace := func(other farm.Disk) bool {
		return other.Place == disk.Place && other.Name != disk.Name && other.Name != ""
	}
	if disk.Mounted || disk.Name == "" || !slices.ContainsFunc(r.disks, sharesPlace) {
		return placeOf(disk)
	}
	return placeOf(disk) + suffixOf(disk)
}

// suffixOf returns what tells a disk from the others that have had its place.
func suffixOf(disk *farm.Disk) string { return fmt.Sprintf("@%.6s", disk.Name) }

func placeOf(d *farm.Disk) string { return placeName(d.Place.String()) }

// placeName returns WORKER:DISK as operators see it.
func placeName(text string) string {
	place := contract.ParsePlace(text)
	return withWorker(workerName(place.Worker), place.Disk)
}
