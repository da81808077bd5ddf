package tasks

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// priority orders initializations before their registrations do. The lowest value goes first.
type priority int

const (
	priorityLostData priority = iota
	priorityMoveOrShrink
	priorityNewLabels
)

// initialization is an open PostInit task.
type initialization struct {
	id uint64
	read.Demand
	// schedule is the identity's option.
	schedule string
	// done are the labels that its last attempt has reported. For phase, see phaseOf.
	done  uint64
	phase int64

	// These describe the identity's present data. finished is set if it was complete once.
	dataUnits                     uint32
	dataLabels                    uint64
	complete, finished, isLeaving bool
	// hasFullSource is set if the disk sourceDisk can supply all labels. readers counts the tasks that read that disk.
	sourceDisk    string
	hasFullSource bool
	readers       int

	// mostUrgentInit sets these: where the labels would go, how many are left to write, and the Unix time of the first
	// PoET registration that the data can reach.
	disk         *read.Disk
	labelsLeft   float64
	registration int64
}

func (i *initialization) priorityColumns() store.Columns {
	return store.Columns{
		"id": &i.id, "units": &i.Units, "data_units": &i.dataUnits, "complete": &i.complete, "finished": &i.finished,
		"disk": &i.At.Disk,
	}
}

func (i *initialization) columns() store.Columns {
	columns := store.Columns{
		"place": &i.At.Place, "target_disk": &i.MovingTo.Disk, "target_place": &i.MovingTo.Place,
		"placement": &i.Placement, "dir": &i.Dir, "reserved": &i.Reserved, "is_recovery": &i.IsRecovery,
		"done": &i.done, "phase": &i.phase, "data_labels": &i.dataLabels, "is_leaving": &i.isLeaving,
		"move_to": &i.MoveTo, "avoid": &i.Avoid, "schedule": &i.schedule,
		"source_disk": &i.sourceDisk, "has_full_source": &i.hasFullSource,
	}
	maps.Copy(columns, i.priorityColumns())
	return columns
}

func (i *initialization) priority() priority {
	switch {
	case i.finished && !i.complete:
		return priorityLostData
	case i.complete && i.Units <= i.dataUnits:
		return priorityMoveOrShrink
	default:
		return priorityNewLabels
	}
}

// labelsPresent returns how many labels the task need not write.
func (i *initialization) labelsPresent() uint64 {
	switch {
	case i.At.Disk == "": // earlier attempts have left nothing
		return 0
	case i.complete && !i.isLeaving: // the data changes its size in place
		return max(i.done, i.dataLabels)
	default:
		return i.done
	}
}

// byUrgency puts the most urgent initialization first. For the same registration the shortest goes first, so that as
// many identities as possible reach it.
func byUrgency(a, b *initialization) int {
	return cmp.Or(
		cmp.Compare(a.priority(), b.priority()),
		cmp.Compare(a.readers, b.readers), // several workers that empty a server begin with different disks
		cmp.Compare(a.registration, b.registration),
		cmp.Compare(a.labelsLeft, b.labelsLeft),
		cmp.Compare(a.id, b.id))
}

// mostUrgentInit returns the most urgent initialization that fits on a disk of the worker; nil if there is none.
func (q *Queue) mostUrgentInit(ctx context.Context, worker *requester) (*initialization, error) {
	candidates, err := store.Query[initialization](ctx, q.db, statement("init_candidates"), pgx.StrictNamedArgs{
		"worker": worker.name, "disks": worker.disks, "timeout_ms": q.cfg.WorkerTimeout.Milliseconds(),
	}).IntoNamed((*initialization).columns).All()
	candidates = slices.DeleteFunc(candidates, worker.rulesOut) // choosing their disks is not cheap
	if err != nil || len(candidates) == 0 {
		return nil, err
	}
	fitting, err := q.fitOnDisks(ctx, worker, candidates)
	if err != nil || len(fitting) == 0 {
		return nil, err
	}
	forecast, err := q.loadInitForecast(ctx, worker.name)
	if err != nil {
		return nil, err
	}
	for _, candidate := range fitting {
		candidate.readers = forecast.readers[candidate.sourceDisk]
		candidate.labelsLeft = forecast.labelsLeft(candidate.Units, candidate.labelsPresent())
		candidate.registration = forecast.firstReachableRegistration(candidate.phase, candidate.labelsLeft)
	}
	return slices.MinFunc(fitting, byUrgency), nil
}

// fitOnDisks chooses a disk for each candidate, and returns the candidates that can begin on a disk of this worker.
func (q *Queue) fitOnDisks(
	ctx context.Context, worker *requester, candidates []initialization,
) (fitting []*initialization, _ error) {
	known, err := read.Disks(ctx, q.db, worker.disks)
	if err != nil {
		return nil, err
	}
	own := slices.DeleteFunc(slices.Clone(known), func(disk read.Disk) bool { return !worker.has(&disk) })

	now := q.cfg.Now()
	// A move may start on the disk of any worker. New data that fits here may belong on a better disk elsewhere.
	dependsOnOthers := func(i initialization) bool {
		return i.isLeaving || i.At.Disk == "" && i.Target(own, known, q.unitBytes(), now) != nil
	}
	if slices.ContainsFunc(candidates, dependsOnOthers) {
		known, err = read.Disks(ctx, q.db, nil) // nil selects all disks
		if err != nil {
			return nil, err
		}
	}

	copying := onSameDevices(known, worker.copying)
	markWritten(own, copying)
	markWritten(known, copying)
	forecastFailure := q.addProofForecast(ctx, candidates, known)
	for i := range candidates {
		candidate := &candidates[i]
		candidate.disk = candidate.Target(own, known, q.unitBytes(), now)
		if candidate.disk != nil && worker.has(candidate.disk) && worker.canBegin(candidate, copying) {
			fitting = append(fitting, candidate)
		}
	}
	fitting, err = q.withinShare(ctx, fitting)
	return fitting, cmp.Or(err, forecastFailure())
}
