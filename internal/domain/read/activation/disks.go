package activation

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// Disk is a disk at a place of a storage worker, or a place at which one is missing.
type Disk struct {
	// Name is that in the queue; empty for a place without a disk.
	Name  string
	Place contract.Place
	// Worker is the name of the process that has announced it. Unlike a place, no other worker can claim it.
	Worker string
	// Mounted is false if the place has another disk now, or none.
	Mounted bool
	Status  contract.DiskStatus
	// Seen is when its worker was last known to run.
	Seen time.Time
	// Listed is set if the inventory has its copies. An activation of 0.1.0 does not store them.
	Listed bool
	// Identities and Units are of the data that is placed on it, complete or not. UnusedUnits and UnusedBytes are of
	// its other copies. Capacity is the most bytes that all of them may have.
	Identities                                uint32
	Units, UnusedUnits, UnusedBytes, Capacity uint64
	// Draining is set if its data moves to other disks. DrainUnits are those that it had when that began.
	Draining   bool
	DrainUnits uint64
}

// Disks reads the disks with some names, sorted by place. With nil it reads those that have data or a running worker.
func Disks(ctx context.Context, q store.Querier, names []string) (disks []Disk, _ error) {
	rows, err := store.Query[Disk](ctx, q, statement("disks"), names).Into(func(d *Disk) []any {
		return []any{
			&d.Name, &d.Place.Worker, &d.Place.Disk, &d.Mounted, &d.Status, &d.Seen, &d.Identities, &d.Units,
			&d.Capacity, &d.Draining, &d.DrainUnits, &d.Worker, &d.UnusedUnits, &d.UnusedBytes, &d.Listed,
		}
	}).All()
	slices.SortFunc(rows, func(a, b Disk) int {
		return cmp.Or(cmp.Compare(a.Place.Worker, b.Place.Worker), cmp.Compare(a.Place.Disk, b.Place.Disk),
			cmp.Compare(b.Name, a.Name))
	})
	for _, d := range rows {
		if !d.Mounted && d.Name != "" {
			d.Status.Error = ""
		}
		// An empty place is shown as the disk that is missing there.
		if n := len(disks); d.Name != "" || n == 0 || disks[n-1].Place != d.Place {
			disks = append(disks, d)
		} else if missing := &disks[n-1]; !missing.Mounted {
			missing.Status.Error = d.Status.Error
			missing.Seen = d.Seen
		}
	}
	return disks, err
}

// DisksNow is Disks for all of them, with the time of the clock that their Seen is from.
func DisksNow(ctx context.Context, q store.Querier) (disks []Disk, now time.Time, err error) {
	if now, err = store.Query[time.Time](ctx, q, statement("now")).One(); err == nil {
		disks, err = Disks(ctx, q, nil)
	}
	return disks, now, err
}

// Room returns the bytes that are left for new data. unit is the size of a unit.
func (d *Disk) Room(unit uint64) uint64 {
	units := d.Units + d.UnusedUnits
	if !d.Writable() || units > d.Capacity/unit {
		return 0
	}
	return d.Capacity - units*unit
}

// Available reports whether the disk could be read when it was last announced. d may be nil.
func (d *Disk) Available() bool { return d != nil && d.Mounted && d.Status.Error == "" }

// Writable reports whether labels may be written to the disk. d may be nil.
func (d *Disk) Writable() bool { return d.Available() && !d.Status.ReadOnly && !d.Draining }

// absence is how long a move waits for a worker that is not running. A restart must not turn a copy into days of
// computing.
const absence = time.Hour

// Expected reports whether the disk is available, and its worker runs or is waited for.
func (d *Disk) Expected(now time.Time) bool { return d.Available() && now.Sub(d.Seen) < absence }

// CopiesTo reports whether data can be copied to another disk: one worker has both.
func (d *Disk) CopiesTo(to *Disk, now time.Time) bool {
	return d.Expected(now) && d.Place.Worker == to.Place.Worker
}

// Has reports whether a path is on the disk.
func (d *Disk) Has(path string) bool {
	below, err := filepath.Rel(d.Status.Path, path)
	return err == nil && filepath.IsAbs(path) && filepath.IsLocal(below)
}

// Demand is what the initialization of PoST data requires of a disk.
type Demand struct {
	Units uint32
	// Placement is that of the identity's options, and Dir a requested directory. Empty is any.
	Placement, Dir string
	// At is where the data is placed already, and Reserved the units that count there. MovingTo receives it.
	At, MovingTo Location
	Reserved     uint32
}

// Target returns the disk on which the labels are written; nil if none has room. Data that is not copied goes to one of
// the disks of own. all has those of all workers.
func (n *Demand) Target(own, all []Disk, unit uint64, now time.Time) *Disk {
	switch at := DiskAt(all, n.At); {
	case n.At.Disk == "":
		return n.Choose(own, unit)
	case at == nil:
		return DiskAt(all, n.MovingTo)
	case at.Draining:
		return n.move(at, own, all, unit, now)
	case n.MovingTo.Disk != "" && DiskAt(all, n.MovingTo) != at: // another copy is completed
		return DiskAt(all, n.MovingTo)
	case n.Units > n.Reserved && at.Room(unit)/unit < uint64(n.Units-n.Reserved):
		return nil
	default:
		return at
	}
}

// move prefers the disk that has begun, and then those to which the data can be copied.
func (n *Demand) move(from *Disk, own, all []Disk, unit uint64, now time.Time) *Disk {
	if to := DiskAt(all, n.MovingTo); to.Writable() && to.Expected(now) {
		return to
	}
	elsewhere := Demand{Units: n.Units, Placement: n.Placement}
	if n.Placement != from.Place.Worker && from.Place.Matches(n.Placement) { // it names the disk itself
		elsewhere.Placement = ""
	}
	near := slices.DeleteFunc(slices.Clone(all), func(d Disk) bool { return !from.CopiesTo(&d, now) })
	if to := elsewhere.Choose(near, unit); to != nil {
		return DiskAt(all, to.Location())
	}
	return elsewhere.Choose(own, unit)
}

// Location returns that of a new copy on the disk.
func (d *Disk) Location() Location { return Location{Disk: d.Name, Place: d.Place.String()} }

// DiskAt returns the disk of a location; nil if it is unknown. If it is not known at that place, any other one counts.
func DiskAt(disks []Disk, at Location) (found *Disk) {
	for i := range disks {
		switch d := &disks[i]; {
		case d.Name != at.Disk || at.Disk == "":
		case d.Place == contract.ParsePlace(at.Place):
			return d
		case !found.Available():
			found = d
		}
	}
	return found
}

// Choose returns the disk for new data; nil if none has room. It is the one with the least data, because the time of a
// disk's proofs grows with that. For a requested directory, only the innermost disks that have it count.
func (n *Demand) Choose(disks []Disk, unit uint64) (best *Disk) {
	innermost := 0
	for i := 0; n.Dir != "" && i < len(disks); i++ {
		if disks[i].Has(n.Dir) {
			innermost = max(innermost, len(disks[i].Status.Path))
		}
	}
	for i := range disks {
		d := &disks[i]
		if (best == nil || d.Units < best.Units) && d.Room(unit)/unit >= max(1, uint64(n.Units)) &&
			d.Place.Matches(n.Placement) && (n.Dir == "" || len(d.Status.Path) == innermost && d.Has(n.Dir)) {
			best = d
		}
	}
	return best
}
