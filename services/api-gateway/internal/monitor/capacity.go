package monitor

import (
	"cmp"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// These bound the work of a forecast, whatever free space a worker claims.
	maxCapacityOfDisk, maxCapacityOfWorker = 1000, 4096
	// maxUnproven is how many identities a storage worker is offered before any of them has made a proof. It
	// initializes one after another, so more would not be faster.
	maxUnproven = 8
)

// Capacity returns how many more identities fit.
func (v *FarmView) Capacity(r *pb.GetCapacityRequest) (*pb.Capacity, error) {
	if p := &v.rows.network.Post; r.Units < max(1, p.MinNumUnits) || r.Units > p.MaxNumUnits {
		return nil, status.Errorf(codes.InvalidArgument, "units is %d, expected %d to %d",
			r.Units, p.MinNumUnits, p.MaxNumUnits)
	}
	if err := v.rows.schedules.Check(r.Schedule); err != nil {
		return nil, status.Error(codes.InvalidArgument, err.Error())
	}
	future := v.newFutureFarm(r.Units)
	disks := v.usableDisks()
	inputs := v.rows.forecastInputs(disks)
	isAllowed := farm.AllowedBy(r.Placement, v.rows.disks)
	bySpace := make([]int, len(disks))
	for i, disk := range disks {
		inputs[i].Identities = future.identities[disk.row.Name]
		if isAllowed(disk.row) {
			bySpace[i] = future.takeFreeSpace(disk.row, r)
		}
	}
	model := outlook.Node{Network: v.rows.network, Schedules: v.rows.schedules}
	added := outlook.Identity{Units: r.Units, State: schedule.State{Option: r.Schedule}}

	out := new(pb.Capacity)
	var open []*farm.Disk
	for i, count := range model.Capacity(inputs, added, bySpace) {
		row := disks[i].row
		if count > 0 && row.Listed { // only the scan shows whether it has data that waits for its keys
			open = append(open, row)
		}
		if row.Writable() && isAllowed(row) {
			out.Identities += uint32(count)
			out.Disks = append(out.Disks, &pb.DiskCapacity{
				Place: row.Place.String(), Identities: uint32(count), BySpace: uint32(bySpace[i]),
			})
		}
	}
	out.Next = future.offer(open)
	return out, nil
}

// futureFarm is the farm when all its identities have their data.
type futureFarm struct {
	*FarmView
	planned []farm.Disk
	// identities are by the name of their disk.
	identities map[string][]outlook.Identity
	// unproven has the places of the identities that have never made a proof, by storage worker.
	unproven map[string][]contract.Place
}

// newFutureFarm counts an identity whose size is not known yet with assumedUnits.
func (v *FarmView) newFutureFarm(assumedUnits uint32) *futureFarm {
	f := &futureFarm{
		FarmView: v, planned: slices.Clone(v.plannedDisks),
		identities: make(map[string][]outlook.Identity), unproven: make(map[string][]contract.Place),
	}
	isPlanned := make(map[wire.NodeID]bool)
	for i := range v.plannedDisks {
		target := &v.plannedDisks[i]
		for _, task := range v.unwritten[target] {
			isPlanned[task.Node] = true
			f.add(task.Node, task.Units, target)
		}
	}
	var untasked []farm.Request
	for i := range v.rows.details {
		details := &v.rows.details[i]
		step := v.stepOf(details.Node)
		if step == nil || step.Connected || step.Step == activation.StepRetired || isPlanned[details.Node] {
			continue
		}
		units := cmp.Or(step.Units, details.Options.Units, assumedUnits)
		if disk := v.disks[details.Disk]; disk != nil {
			f.add(details.Node, units, disk.row)
		} else if !step.Remote || details.Options.Units > 0 {
			untasked = append(untasked, farm.Request{
				Node: details.Node, Units: units, Placement: details.Options.Placement,
				Schedule: v.rows.scheduled[details.Node].Option,
			})
		}
	}
	f.place(untasked)
	return f
}

// place adds the identities that have no placement yet. They have no task either until the node is synced.
func (f *futureFarm) place(requests []farm.Request) {
	state := &farm.State{Requests: requests, Measured: f.rows.measured, Provers: f.identities}
	for i, placement := range f.rows.dryRun(state, f.planned).Placements {
		request := &requests[i]
		if !placement.HasDisk() { // a worker must not get further identities by withdrawing the disk for this one
			f.add(request.Node, request.Units, &farm.Disk{Place: contract.ParsePlace(request.Placement)})
			continue
		}
		target := farm.DiskAt(f.planned, placement.Location())
		farm.Reserve(f.planned, target, uint64(request.Units))
		f.add(request.Node, request.Units, target)
	}
}

func (f *futureFarm) add(id wire.NodeID, units uint32, disk *farm.Disk) {
	identity := outlook.Identity{Node: id, Units: units, State: f.rows.scheduled[id].State}
	f.identities[disk.Name] = append(f.identities[disk.Name], identity)
	if f.awaitsFirstProof(id) {
		f.unproven[disk.Place.Worker] = append(f.unproven[disk.Place.Worker], disk.Place)
	}
}

// awaitsFirstProof goes by the step, which passes the initial proof only when the node has verified that.
func (v *FarmView) awaitsFirstProof(id wire.NodeID) bool {
	step := v.stepOf(id)
	if step == nil || step.Step.Silent() || v.Identity(id).LastAtx != nil {
		return false
	}
	order := activation.WorkerSteps
	return slices.Index(order, step.Step) < slices.Index(order, activation.StepWaitWindow)
}

// takeFreeSpace returns for how many identities a disk has free space, which other disks then cannot share.
func (f *futureFarm) takeFreeSpace(row *farm.Disk, r *pb.GetCapacityRequest) int {
	if f.hasKeylessData(row) {
		return 0
	}
	disk := farm.DiskAt(f.planned, row.Location())
	freeUnits := disk.FreeForData(f.rows.unitBytes()) / f.rows.unitBytes()
	share := maxCapacityOfWorker / len(f.DisksOf(row.Place.Worker))
	count := min(freeUnits/uint64(r.Units), maxCapacityOfDisk, uint64(share))
	farm.Reserve(f.planned, disk, count*uint64(r.Units))
	return int(count)
}

// hasKeylessData reports whether a disk may need its time for identities whose keys are not imported or restored yet.
func (v *FarmView) hasKeylessData(row *farm.Disk) bool {
	place := placeOf(row)
	return slices.ContainsFunc(v.copies, func(c *pb.Copy) bool { return c.State == copyKeyless && c.Place == place })
}

// offer returns the places that should get one identity now, the emptiest first. A disk gets its next identity after
// the first proof of the last one, which shows that its free space was real, and how fast it reads.
func (f *futureFarm) offer(open []*farm.Disk) (places []string) {
	slices.SortStableFunc(open, func(a, b *farm.Disk) int { return cmp.Compare(a.Units, b.Units) })
	for _, disk := range open {
		unproven := f.unproven[disk.Place.Worker]
		isValid := contract.ValidPlacement(disk.Place.String()) // the worker has chosen the name
		if isValid && len(unproven) < maxUnproven && !slices.Contains(unproven, disk.Place) {
			f.unproven[disk.Place.Worker] = append(unproven, disk.Place)
			places = append(places, disk.Place.String())
		}
	}
	return places
}
