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

var disksSQL = statement("disks")

// Disk is a disk of a storage worker, or a place at which one is missing.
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
	// Identities and Units are of the data that is placed on it, complete or not. Capacity is the most bytes that
	// this data may have.
	Identities      uint32
	Units, Capacity uint64
	// Draining is set if its data moves to other disks. DrainUnits are those that it had when that began.
	Draining   bool
	DrainUnits uint64
}

// Disks reads the disks with some names, sorted by place. With nil it reads those that have data or a running worker.
func Disks(ctx context.Context, q store.Querier, names []string) (disks []Disk, _ error) {
	rows, err := store.Collect(ctx, q, "disks", func(d *Disk) []any {
		return []any{
			&d.Name, &d.Place.Worker, &d.Place.Disk, &d.Mounted, &d.Status, &d.Seen, &d.Identities, &d.Units,
			&d.Capacity, &d.Draining, &d.DrainUnits, &d.Worker,
		}
	}, disksSQL, names)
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
			missing.Status.Error, missing.Seen = d.Status.Error, d.Seen
		}
	}
	return disks, err
}

// Room returns the bytes that are left for new data. unit is the size of a unit.
func (d *Disk) Room(unit uint64) uint64 {
	if !d.writable() || d.Units > d.Capacity/unit {
		return 0
	}
	return d.Capacity - d.Units*unit
}

func (d *Disk) writable() bool {
	return d.Mounted && !d.Status.ReadOnly && d.Status.Error == "" && !d.Draining
}

// absence is how long a move waits for a worker that is not running. A restart must not turn a copy into days of
// computing.
const absence = time.Hour

// CopiesTo reports whether data can be copied to another disk: one worker has both.
func (d *Disk) CopiesTo(to *Disk, now time.Time) bool {
	return d.Mounted && d.Status.Error == "" && now.Sub(d.Seen) < absence && d.Place.Worker == to.Place.Worker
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
	// Disk is the name of the disk on which the data is placed already, and Reserved the units that count there.
	// MovingTo is the disk that has begun to receive it.
	Disk, MovingTo string
	Reserved       uint32
}

// Target returns the disk on which the labels are written; nil if none has room. Data that is not copied goes to one of
// the disks of own. all has those of all workers.
func (n *Demand) Target(own, all []Disk, unit uint64, now time.Time) *Disk {
	switch at := named(all, n.Disk); {
	case n.Disk == "":
		return n.Choose(own, unit)
	case at == nil:
		return nil
	case at.Draining:
		return n.move(at, own, all, unit, now)
	case n.Units > n.Reserved && at.Room(unit)/unit < uint64(n.Units-n.Reserved):
		return nil
	default:
		return at
	}
}

// move prefers the disk that has begun, and then those to which the data can be copied.
func (n *Demand) move(from *Disk, own, all []Disk, unit uint64, now time.Time) *Disk {
	if to := named(all, n.MovingTo); to != nil && to.writable() && now.Sub(to.Seen) < absence {
		return to
	}
	elsewhere := Demand{Units: n.Units, Placement: n.Placement}
	if n.Placement != from.Place.Worker && from.Place.Matches(n.Placement) { // it names the disk itself
		elsewhere.Placement = ""
	}
	near := slices.DeleteFunc(slices.Clone(all), func(d Disk) bool { return !from.CopiesTo(&d, now) })
	if to := elsewhere.Choose(near, unit); to != nil {
		return named(all, to.Name)
	}
	return elsewhere.Choose(own, unit)
}

func named(disks []Disk, name string) *Disk {
	if i := slices.IndexFunc(disks, func(d Disk) bool { return d.Name == name }); i >= 0 && name != "" {
		return &disks[i]
	}
	return nil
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
