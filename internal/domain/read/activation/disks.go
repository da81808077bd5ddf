package activation

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/fvbommel/sortorder"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// Disk is a disk at a place of a storage worker, or a place at which one is missing.
type Disk struct {
	// Name is its name in the queue; empty for a place without a disk.
	Name  string
	Place contract.Place
	// Worker is the name of the process that has announced it. Unlike a place, no other worker can claim it.
	Worker string
	// Mounted is false if the place has another disk now, or none.
	Mounted bool
	Status  contract.DiskStatus
	// Seen is when its worker was last known to run.
	Seen time.Time
	// Listed is set once a scan has stored its copies.
	Listed bool
	// Identities and Units are of the data that is placed on it, complete or not. UnusedUnits and UnusedBytes are of
	// its other copies. Capacity is the most bytes that all of them may have.
	Identities                                uint32
	Units, UnusedUnits, UnusedBytes, Capacity uint64
	// IsBeingWritten is set while an initialization or a move writes to it.
	IsBeingWritten bool
	// SharesSpace is set if other disks are on its file system. Capacity is then that of the file system, and
	// SharedUnits are the units of those disks.
	SharesSpace bool
	SharedUnits uint64
	// stored is the part of its own capacity that is written.
	stored uint64
	// served is set if its worker runs with it. WorkerRuns is set if any worker with the name of its place runs.
	served, WorkerRuns bool

	// Draining is set if its data moves to other disks. DrainUnits are the units that it had when that began.
	Draining   bool
	DrainUnits uint64
	// DrainTo and KeepsDevice are Destination and KeepDevice of the contract.DrainRequest.
	DrainTo     string
	KeepsDevice bool
}

func (d *Disk) columns() store.Columns {
	return store.Columns{
		"name": &d.Name, "place_worker": &d.Place.Worker, "place_disk": &d.Place.Disk, "worker": &d.Worker,
		"present": &d.Mounted, "status": &d.Status, "seen": &d.Seen, "listed": &d.Listed,
		"identities": &d.Identities, "units": &d.Units, "capacity": &d.Capacity,
		"unused_units": &d.UnusedUnits, "unused_bytes": &d.UnusedBytes, "is_being_written": &d.IsBeingWritten,
		"draining": &d.Draining, "drain_units": &d.DrainUnits,
		"drain_to": &d.DrainTo, "keeps_device": &d.KeepsDevice,
		"stored": &d.stored, "served": &d.served, "worker_runs": &d.WorkerRuns,
	}
}

// Disks reads the disks with some names and those that share their free space, in the natural order of their
// places (d2 before d10). With nil it reads all that have data or a running worker.
func Disks(ctx context.Context, q store.Querier, names []string) ([]Disk, error) {
	query := store.Query[Disk](ctx, q, statement("disks_in_use")+statement("disks"))
	if names != nil {
		query = store.Query[Disk](ctx, q, statement("disks_by_name")+statement("disks"), names)
	}
	rows, err := query.IntoNamed((*Disk).columns).All()
	if err != nil {
		return nil, err
	}
	slices.SortFunc(rows, func(a, b Disk) int {
		return cmp.Or(
			sortorder.NaturalCompare(a.Place.Worker, b.Place.Worker),
			sortorder.NaturalCompare(a.Place.Disk, b.Place.Disk),
			cmp.Compare(b.Name, a.Name)) // the row of an empty place has no name, and comes last
	})
	disks := mergeEmptyPlaces(rows)
	shareSpace(disks)
	return disks, nil
}

// mergeEmptyPlaces shows an empty place as the disk that is missing there. That disk gets the error of the place. An
// empty place keeps its own row only if no disk is known there.
func mergeEmptyPlaces(sorted []Disk) (disks []Disk) {
	for _, row := range sorted {
		isDisk := row.Name != ""
		if isDisk && !row.Mounted {
			row.Status.Error = "" // it is from the time when the disk was mounted
			row.Status.ErrorClass = ""
		}
		last := len(disks) - 1
		isNewPlace := last < 0 || disks[last].Place != row.Place
		switch {
		case isDisk, isNewPlace:
			disks = append(disks, row)
		case !disks[last].Mounted:
			disks[last].Status.Error = row.Status.Error
			disks[last].Status.ErrorClass = row.Status.ErrorClass
			disks[last].Seen = row.Seen
		}
	}
	return disks
}

// DisksNow reads all disks, and the time of the database, with which their Seen can be compared.
func DisksNow(ctx context.Context, q store.Querier) ([]Disk, time.Time, error) {
	now, err := store.Query[time.Time](ctx, q, statement("now")).One()
	if err != nil {
		return nil, now, err
	}
	disks, err := Disks(ctx, q, nil)
	return disks, now, err
}

// FreeForData returns the bytes that are left for new data. unit is the size of a unit.
func (d *Disk) FreeForData(unit uint64) uint64 {
	units := d.Units + d.UnusedUnits + d.SharedUnits
	if !d.Writable() || units > d.Capacity/unit {
		return 0
	}
	return d.Capacity - units*unit
}

// Available reports whether the disk could be read when it was last announced. d may be nil.
func (d *Disk) Available() bool { return d != nil && d.Mounted && d.Status.Error == "" }

// Writable reports whether labels may be written to the disk. d may be nil.
func (d *Disk) Writable() bool { return d.Available() && !d.Status.ReadOnly && !d.Draining }

// absence is how long a move waits for a worker that is not running, before it chooses another disk for its new copy.
const absence = time.Hour

// Expected reports whether the disk is available, and its worker runs or is waited for.
func (d *Disk) Expected(now time.Time) bool { return d.Available() && now.Sub(d.Seen) < absence }

// SharesDevice reports whether two disks are lost together when a drive dies or is pulled.
func (d *Disk) SharesDevice(other *Disk) bool {
	a, b := &d.Status, &other.Status
	if !d.Mounted || !other.Mounted {
		// The kernel gives the name and the number of a drive that is gone to the next one. A successor in the same
		// place is the operator's choice, also if it is the same drive with a new file system.
		return d.Place != other.Place && haveCommonDrive(a.Drives, b.Drives)
	}
	if a.FileSystem != "" && a.FileSystem == b.FileSystem {
		return true
	}
	if a.Machine == "" || a.Machine != b.Machine || a.Device == "" {
		return false
	}
	drives := strings.Split(b.Device, "+")
	return slices.ContainsFunc(strings.Split(a.Device, "+"), func(drive string) bool {
		return slices.Contains(drives, drive)
	})
}

func haveCommonDrive(a, b []contract.Drive) bool {
	return slices.ContainsFunc(a, func(drive contract.Drive) bool {
		return slices.ContainsFunc(b, func(other contract.Drive) bool {
			sameSerial := drive.Serial != "" && other.Serial == drive.Serial && other.Model == drive.Model
			sameAttachment := drive.Attachment != "" && other.Attachment == drive.Attachment
			return sameSerial || sameAttachment
		})
	})
}

// DrainTakes reports whether a drain of the disk also concerns another disk, because it empties their physical device.
func (d *Disk) DrainTakes(other *Disk) bool {
	return d.Draining && !d.KeepsDevice && d.SharesDevice(other)
}

// MustBeLeft reports whether the data of an identity moves off the disk. moveTo is as in Dataset. d may be nil.
func (d *Disk) MustBeLeft(moveTo string) bool {
	return d != nil && (d.Draining || !d.Place.Matches(moveTo))
}

// Has reports whether a path is on the disk.
func (d *Disk) Has(path string) bool {
	if !filepath.IsAbs(path) {
		return false
	}
	below, err := filepath.Rel(d.Status.Path, path)
	return err == nil && filepath.IsLocal(below)
}

// Location returns the location of a new copy on the disk.
func (d *Disk) Location() Location { return Location{Disk: d.Name, Place: d.Place.String()} }

// DiskAt returns the disk of a location; nil if it is unknown. If the disk is not known at that place, it is returned
// at another place, preferably where it is available.
func DiskAt(disks []Disk, at Location) *Disk {
	if at.Disk == "" {
		return nil
	}
	var elsewhere *Disk
	for i := range disks {
		disk := &disks[i]
		if disk.Name != at.Disk {
			continue
		}
		if disk.Place == contract.ParsePlace(at.Place) {
			return disk
		}
		if !elsewhere.Available() {
			elsewhere = disk
		}
	}
	return elsewhere
}
