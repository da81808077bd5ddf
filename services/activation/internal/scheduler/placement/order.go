package placement

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// initialization is an open PostInit task. Its request has only the fields that decide its urgency.
type initialization struct {
	farm.Request
	placed farm.Location
	// done are the labels that its last attempt has reported. For phase, see Placer.PhaseOf.
	done  uint64
	phase int64

	// dataLabels is the size of the identity's present data. isLeaving is set if that data moves to another disk.
	dataLabels uint64
	isLeaving  bool
	// hasFullSource is set if the source disk can supply all labels. readers counts the tasks that read that disk.
	hasFullSource bool
	readers       int

	// labelsLeft is how many labels are left to write, and registration the Unix time of the first PoET registration
	// that the data can reach.
	labelsLeft   float64
	registration int64
}

func (i *initialization) priorityColumns() store.Columns {
	return store.Columns{
		"id": &i.Task, "units": &i.Units, "data_units": &i.DataUnits, "complete": &i.Complete, "finished": &i.Finished,
		"disk": &i.At.Disk,
	}
}

func (i *initialization) columns() store.Columns {
	columns := store.Columns{
		"place": &i.At.Place, "target_disk": &i.Target.Disk, "placed_disk": &i.placed.Disk,
		"placed_place": &i.placed.Place, "done": &i.done, "phase": &i.phase, "data_labels": &i.dataLabels,
		"is_leaving": &i.isLeaving, "source_disk": &i.SourceDisk, "has_full_source": &i.hasFullSource,
	}
	maps.Copy(columns, i.priorityColumns())
	return columns
}

// labelsPresent returns how many labels the task need not write.
func (i *initialization) labelsPresent() uint64 {
	switch {
	case i.At.Disk == "": // earlier attempts have left nothing
		return 0
	case i.Complete && !i.isLeaving: // the data changes its size in place
		return max(i.done, i.dataLabels)
	default:
		return i.done
	}
}

// byUrgency puts the most urgent initialization first. For the same registration the shortest goes first, so that as
// many identities as possible reach it.
func byUrgency(a, b *initialization) int {
	return cmp.Or(
		cmp.Compare(a.Priority(), b.Priority()),
		cmp.Compare(a.readers, b.readers), // several workers that empty a server begin with different disks
		cmp.Compare(a.registration, b.registration),
		cmp.Compare(a.labelsLeft, b.labelsLeft),
		cmp.Compare(a.Task, b.Task))
}

// mostUrgent returns the most urgent initialization that would give the worker one more identity, and the most urgent
// other one, in that order of urgency. farm.MaxLead may hold back the former kind, but never the latter.
func (p *Placer) mostUrgent(ctx context.Context, offer *offer) (best []*initialization, _ error) {
	candidates, err := p.candidates(ctx, offer)
	if err != nil || len(candidates) == 0 {
		return nil, err
	}
	forecast, err := p.loadInitForecast(ctx, offer.Name)
	if err != nil {
		return nil, err
	}
	for _, candidate := range candidates {
		candidate.readers = forecast.readers[candidate.SourceDisk]
		candidate.labelsLeft = forecast.labelsLeft(candidate.Units, candidate.labelsPresent())
		candidate.registration = forecast.firstReachableRegistration(candidate.phase, candidate.labelsLeft)
	}
	slices.SortFunc(candidates, byUrgency)
	isNew := func(i *initialization) bool {
		return i.Target.Disk == "" && !strings.HasPrefix(i.At.Place, offer.PlacePrefix)
	}
	best = append(best, candidates[0])
	isOfOtherKind := func(i *initialization) bool { return isNew(i) != isNew(candidates[0]) }
	if other := slices.IndexFunc(candidates, isOfOtherKind); other > 0 {
		best = append(best, candidates[other])
	}
	return best, nil
}

// candidates returns the initializations on a worker's disks for which it has free what they need.
func (p *Placer) candidates(ctx context.Context, offer *offer) (free []*initialization, _ error) {
	placed, err := store.Query[initialization](ctx, p.db, statement("placed_inits"), pgx.StrictNamedArgs{
		"worker": offer.Name, "disks": offer.Disks, "place_prefix": offer.PlacePrefix,
		"timeout_ms": p.queue.WorkerTimeout().Milliseconds(),
	}).IntoNamed((*initialization).columns).All()
	if err != nil || len(placed) == 0 {
		return nil, err
	}
	var disks []farm.Disk
	if len(offer.Copying) > 0 {
		if disks, err = read.Disks(ctx, p.db, nil); err != nil { // nil selects all disks
			return nil, err
		}
	}
	copying := onSameDevices(disks, offer.Copying)
	for i := range placed {
		if offer.canBegin(&placed[i], copying) {
			free = append(free, &placed[i])
		}
	}
	return free, nil
}
