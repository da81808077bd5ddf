package monitor

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// Datasets reads the PoST data of some identities, and of all identities with data on the named disk.
func (m *Monitor) Datasets(ctx context.Context, disk string, ids ...wire.NodeID) ([]activation.Dataset, error) {
	var datasets []activation.Dataset
	err := m.node.Snapshot(ctx, func(q store.Querier) error {
		onDisk, err := activation.OnDisk(ctx, q, disk)
		if err != nil {
			return err
		}
		datasets, err = activation.Datasets(ctx, q, append(onDisk, ids...))
		return err
	})
	return datasets, node.Failed(err)
}

// PlanUnits is the dry run of a resize. It returns what the new size does to each identity, or FailedPrecondition if
// any identity cannot get that size.
func (v *FarmView) PlanUnits(
	identities []*activation.IdentityStep, datasets []activation.Dataset, units uint32,
) ([]*pb.SizeChange, error) {
	farm := v.rows.farmOf(slices.Clone(v.plannedDisks)) // a copy, because each growth reserves room
	plans := make(map[wire.NodeID]*inventory.Plan)
	for i := range datasets {
		plans[datasets[i].Node] = farm.Decide(&datasets[i])
	}
	var changes []*pb.SizeChange
	for _, identity := range identities {
		change, err := v.planResize(identity, plans[identity.Node], units)
		if err != nil {
			return nil, err
		}
		changes = append(changes, change)
	}
	return changes, nil
}

// planResize returns what a new size does to one identity, and reserves the room for it on the plan's disk.
func (v *FarmView) planResize(
	step *activation.IdentityStep, plan *inventory.Plan, units uint32,
) (*pb.SizeChange, error) {
	if !worksHere(step.Step) {
		return nil, status.Errorf(codes.FailedPrecondition, "%s does not work on this node: %s", step.Name, step.Step)
	}
	disk := plan.Home
	awaitsPostService := step.Remote && disk == nil
	if step.Connected || awaitsPostService {
		return nil, status.Errorf(codes.FailedPrecondition, "a post-service has the data of %s", step.Name)
	}
	change := &pb.SizeChange{Identity: step.Name, To: units}
	if disk == nil { // the identity has no data yet
		change.Bytes = uint64(units) * v.rows.unitBytes()
		return change, nil
	}

	change.From = plan.Units
	change.Location = withWorker(workerName(disk.Place.Worker), plan.Dir)
	// An identity without an ATX must keep the size of its initial proof, so the change waits until after its first
	// ATX.
	change.AfterFirstAtx = plan.Observed.ATXUnits == 0 && change.From != change.To
	change.Bytes, change.Deletable = plan.Resizing(units)
	if refusal := v.reserveRoom(plan, units); refusal != "" {
		return nil, status.Errorf(codes.FailedPrecondition, "the disk %s of %s: %s", placeOf(disk), step.Name, refusal)
	}
	return change, nil
}

// reserveRoom counts a new size on the disk of a plan. If the data on that disk cannot be resized, it returns why.
func (v *FarmView) reserveRoom(plan *inventory.Plan, units uint32) (refusal string) {
	if units == plan.Units && plan.Growing == 0 { // nothing changes on the disk
		return ""
	}
	disk := plan.Home
	reservedUnits := max(plan.Units, plan.Growing, plan.Observed.Options.Units)
	moreUnits := uint64(saturatingSub(units, reservedUnits))
	freeUnits := disk.Room(v.rows.unitBytes()) / v.rows.unitBytes()
	switch {
	case disk.Draining:
		return "is being drained; wait until the identity has moved"
	case disk.Status.ReadOnly:
		return "is read-only, or has the data of another user"
	case freeUnits < moreUnits:
		diskError := v.rows.describeDisk(disk).Error // an unavailable disk has no room either
		return cmp.Or(diskError, fmt.Sprintf("has room for %d more units, not %d", freeUnits, moreUnits))
	}
	disk.Units += moreUnits
	return ""
}

// PlanDrain is the dry run of a drain. It counts the identities on the disk whose data would be copied, would be
// initialized again, or would find no room. It ignores new data that waits for a disk, because moves go first.
func (v *FarmView) PlanDrain(disk *activation.Disk, datasets []activation.Dataset) (*pb.DrainDiskResponse, error) {
	if warning := v.rows.cloneWarning(disk); warning != "" {
		return nil, status.Errorf(codes.FailedPrecondition, "both disks would be drained: %s", warning)
	}
	farm := v.rows.farmOf(v.rows.schedulableDisks()) // a copy, which we may change
	source := activation.DiskAt(farm.Disks, disk.Location())
	source.Draining = true

	out := new(pb.DrainDiskResponse)
	var plans []*inventory.Plan
	for i := range datasets {
		plan := farm.Decide(&datasets[i])
		plans = append(plans, plan)
		// On a draining disk, a plan's task is the move. If another disk has a full copy already, the move needs no
		// task, and only ByCopying is set.
		moves := plan.Home == source && (needsTask(plan) || plan.ByCopying)
		if !moves {
			continue
		}
		hasTarget := reserveTarget(farm, plan)
		switch {
		case !hasTarget:
			out.WithoutRoom++
		case plan.ByCopying && plan.Complete: // incomplete data needs computing, even if a part is copied
			out.Copied++
		default:
			out.Initialized++
		}
	}
	out.Obstacle = farm.Removal(source, plans).Obstacle
	return out, nil
}

func needsTask(plan *inventory.Plan) bool { return plan.Work.Kind != 0 }

// reserveTarget chooses a disk for a move that has none yet, and counts the data there. It returns false if no disk has
// room.
func reserveTarget(farm *inventory.Farm, plan *inventory.Plan) bool {
	if !needsTask(plan) || plan.Work.Target.Disk != "" {
		return true
	}
	target := plan.Demand().Target(farm.Disks, farm.Disks, farm.Unit, farm.Now)
	if target == nil {
		return false
	}
	target.Units += uint64(plan.Units)
	return true
}
