package activation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/fvbommel/sortorder"

	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/store"
)

func diskColumns(d *farm.Disk) store.Columns {
	return store.Columns{
		"name": &d.Name, "place_worker": &d.Place.Worker, "place_disk": &d.Place.Disk, "worker": &d.Worker,
		"present": &d.Mounted, "status": &d.Status, "seen": &d.Seen, "listed": &d.Listed,
		"identities": &d.Identities, "units": &d.Units, "capacity": &d.Capacity,
		"unused_units": &d.UnusedUnits, "unused_bytes": &d.UnusedBytes,
		"draining": &d.Draining, "drain_units": &d.DrainUnits,
		"drain_to": &d.DrainTo, "keeps_device": &d.KeepsDevice,
		"stored": &d.Stored, "served": &d.Served, "worker_runs": &d.WorkerRuns,
	}
}

// Disks reads the disks with some names and those that share their free space, in the natural order of their
// places (d2 before d10). With nil it reads all that have data or a running worker.
func Disks(ctx context.Context, q store.Querier, names []string) ([]farm.Disk, error) {
	query := store.Query[farm.Disk](ctx, q, statement("disks_in_use")+statement("disks"))
	if names != nil {
		query = store.Query[farm.Disk](ctx, q, statement("disks_by_name")+statement("disks"), names)
	}
	rows, err := query.IntoNamed(diskColumns).All()
	if err != nil {
		return nil, err
	}
	slices.SortFunc(rows, func(a, b farm.Disk) int {
		return cmp.Or(
			sortorder.NaturalCompare(a.Place.Worker, b.Place.Worker),
			sortorder.NaturalCompare(a.Place.Disk, b.Place.Disk),
			cmp.Compare(b.Name, a.Name)) // the row of an empty place has no name, and comes last
	})
	disks := mergeEmptyPlaces(rows)
	farm.ShareSpace(disks)
	return disks, nil
}

// mergeEmptyPlaces shows an empty place as the disk that is missing there. That disk gets the error of the place. An
// empty place keeps its own row only if no disk is known there.
func mergeEmptyPlaces(sorted []farm.Disk) (disks []farm.Disk) {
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
func DisksNow(ctx context.Context, q store.Querier) ([]farm.Disk, time.Time, error) {
	return disksNow(ctx, q, nil)
}

// DisksFor is DisksNow for the plans of some identities. Only a move, or a disk that is away, makes a plan depend on
// disks that its identity does not name. Otherwise the cost does not grow with the farm.
func DisksFor(ctx context.Context, q store.Querier, datasets []farm.Dataset) ([]farm.Disk, time.Time, error) {
	names := []string{} // nil would select all
	for i := range datasets {
		if datasets[i].MoveTo != "" {
			return DisksNow(ctx, q)
		}
		names = append(names, datasets[i].DiskNames()...)
	}
	slices.Sort(names)
	disks, now, err := disksNow(ctx, q, slices.Compact(names))
	isUnusual := func(d farm.Disk) bool { return d.Draining || !d.Mounted || !d.Served }
	if err == nil && slices.ContainsFunc(disks, isUnusual) {
		return DisksNow(ctx, q)
	}
	return disks, now, err
}

func disksNow(ctx context.Context, q store.Querier, names []string) ([]farm.Disk, time.Time, error) {
	now, err := store.Query[time.Time](ctx, q, statement("now")).One()
	if err != nil {
		return nil, now, err
	}
	disks, err := Disks(ctx, q, names)
	return disks, now, err
}
