package farm

import (
	"cmp"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/outlook"
)

// MaxLead is how many more proofs a worker may owe than another worker that could take its next initialization. Free
// space and progress are only a worker's word, so this bounds the identities that a liar can attract and hold.
const MaxLead = 8

// State is all that a placement depends on.
type State struct {
	Disks []Disk
	Now   time.Time
	// Unit is the size of a unit in bytes.
	Unit uint64
	// Requests are the open initializations, the oldest first.
	Requests []Request
	// Owed counts for each storage worker the identities that it was given, and has not proved yet.
	Owed map[string]int

	// Outlook forecasts whether proofs would be late. If it is nil, none would. Measured and Provers are its input, by
	// the name of the disk. An identity that moves counts as a prover where its new copy is.
	Outlook  *outlook.Node
	Measured map[string]Measured
	Provers  map[string][]outlook.Identity
}

// Result is the outcome of Place.
type Result struct {
	// Placements are in the order of the requests.
	Placements []Placement
	// Late is set for each request whose data goes to another disk, on which proofs would miss their cycle gap.
	Late []bool
}

// Place chooses a disk for each request. It changes none of its inputs.
//
// Requests get free space in the order of their priority. A new copy goes to a disk on which proofs stay in time, if
// there is one. A late identity still earns in every second epoch, and the drain of a dying disk must not wait for
// faster hardware.
func Place(state *State) Result {
	p := newPlacer(state)
	result := Result{Placements: make([]Placement, len(p.Requests)), Late: make([]bool, len(p.Requests))}
	for _, i := range p.order() {
		request := &p.Requests[i]
		placement, isSettled := p.settled(request)
		if !isSettled {
			placement = p.choose(request)
		}
		if placement.HasDisk() {
			disk := DiskAt(p.Disks, placement.Location())
			result.Late[i] = disk.Name != request.At.Disk && p.forecast.isLate(request, disk)
			p.add(request, disk, placement.Units)
		}
		result.Placements[i] = placement
	}
	return result
}

// MayStart reports whether a worker may start a request on a disk now. The stored placement may be outdated, and it
// counts on work that the other workers have not started yet.
func MayStart(state *State, r *Request, at Location) bool {
	if placement, isSettled := state.settled(r); isSettled {
		return placement.HasDisk() && placement.Location() == at
	}
	candidates, _ := state.candidates(r)
	disk := DiskAt(state.Disks, at)
	if !slices.Contains(candidates, disk) {
		return false
	}
	if r.staysOn(disk) {
		return true
	}
	forecast := newForecast(state)
	hasPrecedence := func(other *Disk) bool {
		isBehind := state.Owed[disk.Place.Worker]-state.Owed[other.Place.Worker] >= MaxLead
		if !isBehind || r.lastFailure(other) > r.lastFailure(disk) {
			return false
		}
		return !forecast.isLate(r, other) || forecast.isLate(r, disk)
	}
	return !slices.ContainsFunc(candidates, hasPrecedence)
}

// staysOn reports whether the identity's data is on the worker of a disk already.
func (r *Request) staysOn(disk *Disk) bool {
	return r.At.Disk != "" && contract.ParsePlace(r.At.Place).Worker == disk.Place.Worker
}

// lastFailure is higher the more recently the worker of a disk has given the task back; -1 if it has not.
func (r *Request) lastFailure(disk *Disk) int { return slices.Index(r.ReturnedBy, disk.Place.Worker) }

// placer has the farm as it will be after the requests that it has placed so far.
type placer struct {
	State
	forecast *forecast
	// workers has the load of each disk's storage worker.
	workers map[*Disk]*load
	// A disk supplies one copy at a time. lastTargets has the target of each source's latest copy, and writers counts
	// those targets on each disk's physical device.
	lastTargets map[string]*Disk
	writers     map[*Disk]*int
}

// load is the work that a storage worker has been given.
type load struct {
	// owed counts the proofs that it owes, and computing its open initializations that compute labels.
	owed, computing int
}

func newPlacer(state *State) *placer {
	p := &placer{
		State: *state, forecast: newForecast(state),
		workers: make(map[*Disk]*load), lastTargets: make(map[string]*Disk), writers: make(map[*Disk]*int),
	}
	p.Disks = slices.Clone(state.Disks)
	type device struct{ worker, name string }
	loads := make(map[string]*load)
	devices := make(map[device]*int)
	for i := range p.Disks {
		disk := &p.Disks[i]
		worker := disk.Place.Worker
		key := device{worker, cmp.Or(disk.Status.Device, disk.Name)}
		loads[worker] = cmp.Or(loads[worker], &load{owed: state.Owed[worker]})
		devices[key] = cmp.Or(devices[key], new(int))
		p.workers[disk] = loads[worker]
		p.writers[disk] = devices[key]
	}
	return p
}

// order returns the indices of the requests in the order in which they get free space. Those that have begun come
// first. The disks that supply copies take turns, so that all of them are busy from the start.
func (p *placer) order() []int {
	indices := make([]int, len(p.Requests))
	for i := range indices {
		indices[i] = i
	}
	byProgress := func(a, b int) int {
		return trueFirst(p.Requests[a].Target.Disk != "", p.Requests[b].Target.Disk != "")
	}
	slices.SortStableFunc(indices, byProgress)
	turns := make([]int, len(indices))
	supplied := make(map[string]int)
	for _, i := range indices {
		if source := p.Requests[i].SourceDisk; source != "" {
			turns[i] = supplied[source]
			supplied[source]++
		}
	}
	slices.SortStableFunc(indices, func(a, b int) int {
		return cmp.Or(
			byProgress(a, b),
			cmp.Compare(p.Requests[a].Priority(), p.Requests[b].Priority()),
			cmp.Compare(turns[a], turns[b]))
	})
	return indices
}

// choose returns the disk for a new copy.
func (p *placer) choose(r *Request) Placement {
	p.setLastTarget(r.SourceDisk, nil) // the source's previous copy ends before this one begins
	candidates, refusal := p.candidates(r)
	if len(candidates) == 0 {
		return refusal
	}
	// A forecast is slow, and the best disk is usually in time. So only that disk is asked.
	open := without(candidates, func(disk *Disk) bool { return p.forecast.isKnownLate(r, disk) })
	for len(open) > 0 {
		best := p.best(r, open)
		if !p.forecast.isLate(r, best) {
			return placementOn(best, r.Units, "")
		}
		open = without(open, func(disk *Disk) bool { return disk == best })
	}
	return placementOn(p.best(r, candidates), r.Units, "")
}

// best returns the best of some disks, which must not be empty.
func (p *placer) best(r *Request, disks []*Disk) *Disk {
	if r.SourceDisk != "" { // a copy within a machine needs no network and no trial proof
		disks = preferring(disks, r.staysOn)
	}
	if len(r.ReturnedBy) > 0 { // each worker gets its turn, so broken ones cannot pass a task back and forth
		byFailure := func(a, b *Disk) int { return cmp.Compare(r.lastFailure(a), r.lastFailure(b)) }
		oldest := r.lastFailure(slices.MinFunc(disks, byFailure))
		disks = without(disks, func(disk *Disk) bool { return r.lastFailure(disk) > oldest })
	}
	byOwed := func(a, b *Disk) int { return cmp.Compare(p.workers[a].owed, p.workers[b].owed) }
	least := p.workers[slices.MinFunc(disks, byOwed)].owed
	disks = without(disks, func(disk *Disk) bool { return p.workers[disk].owed-least >= MaxLead })

	if r.SourceDisk != "" { // copies run side by side on different devices
		return slices.MinFunc(disks, func(a, b *Disk) int {
			return cmp.Or(cmp.Compare(*p.writers[a], *p.writers[b]), byData(a, b))
		})
	}
	// A worker that finishes its tasks sooner gets more of the others, each time they are placed again.
	return slices.MinFunc(disks, func(a, b *Disk) int {
		return cmp.Or(cmp.Compare(p.workers[a].computing, p.workers[b].computing), byData(a, b))
	})
}

// add counts a request on its disk.
func (p *placer) add(r *Request, disk *Disk, units uint32) {
	Reserve(p.Disks, disk, uint64(units))
	p.forecast.add(r, disk)
	worker := p.workers[disk]
	if r.SourceDisk == "" {
		worker.computing++
	}
	p.setLastTarget(r.SourceDisk, disk)
	if r.PlacedOn != disk.Place.Worker && !r.staysOn(disk) {
		worker.owed++
	}
}

// setLastTarget records where a source copies to; nil is nowhere.
func (p *placer) setLastTarget(source string, target *Disk) {
	if source == "" {
		return
	}
	if last := p.lastTargets[source]; last != nil {
		*p.writers[last]--
	}
	p.lastTargets[source] = target
	if target != nil {
		*p.writers[target]++
	}
}

func without(disks []*Disk, isExcluded func(*Disk) bool) []*Disk {
	return slices.DeleteFunc(slices.Clone(disks), isExcluded)
}

// preferring returns the preferred disks, or all disks if none is preferred.
func preferring(disks []*Disk, isPreferred func(*Disk) bool) []*Disk {
	if !slices.ContainsFunc(disks, isPreferred) {
		return disks
	}
	return without(disks, func(disk *Disk) bool { return !isPreferred(disk) })
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	default:
		return 1
	}
}
