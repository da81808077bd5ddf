package farm

import (
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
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
	// SharesSpace is set if other disks are on its file system. Capacity is then that of the file system, and
	// SharedUnits are the units of those disks.
	SharesSpace bool
	SharedUnits uint64
	// Stored is the part of its own capacity that is written.
	Stored uint64
	// Served is set if its worker runs with it. WorkerRuns is set if any worker with the name of its place runs.
	Served, WorkerRuns bool

	// Draining is set if its data moves to other disks. DrainUnits are the units that it had when that began.
	Draining   bool
	DrainUnits uint64
	// DrainTo and KeepsDevice are Destination and KeepDevice of the contract.DrainRequest.
	DrainTo     string
	KeepsDevice bool
}

// FreeForData returns the bytes that are left for new data. unit is the size of a unit.
func (d *Disk) FreeForData(unit uint64) uint64 {
	if !d.Writable() {
		return 0
	}
	return d.free(unit)
}

func (d *Disk) free(unit uint64) uint64 {
	units := d.Units + d.UnusedUnits + d.SharedUnits
	if units > d.Capacity/unit {
		return 0
	}
	return d.Capacity - units*unit
}

// Available reports whether the disk could be read when it was last announced. d may be nil.
func (d *Disk) Available() bool { return d != nil && d.Mounted && d.Status.Error == "" }

// IsServedAt reports whether the worker that has announced the disk still runs at some time.
func (d *Disk) IsServedAt(now time.Time) bool { return now.Sub(d.Seen) < contract.WorkerTimeout }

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

// Measured is what is known of the speed of a disk.
type Measured struct {
	// Costs are its last rehearsals and proofs, the newest first. At is the time of the newest.
	Costs []contract.ProofCost
	At    time.Time
	// Provers has the identity of each cost.
	Provers []wire.NodeID
}
