package monitor

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize/english"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// Datasets reads the PoST data of some identities, and of all identities with data on some disks.
func (m *Monitor) Datasets(
	ctx context.Context, disks []*farm.Disk, ids ...wire.NodeID,
) ([]farm.Dataset, error) {
	var datasets []farm.Dataset
	err := m.node.Snapshot(ctx, func(q store.Querier) (err error) {
		for _, disk := range disks {
			onDisk, err := activation.OnDisk(ctx, q, disk.Name)
			if err != nil {
				return err
			}
			ids = append(ids, onDisk...)
		}
		datasets, err = activation.Datasets(ctx, q, ids)
		return err
	})
	return datasets, node.Failed(err)
}

// MoveInput is what the dry run of a drain or a move needs beside a snapshot.
type MoveInput struct {
	Datasets []farm.Dataset
	// Queue is what activation would place without the move.
	Queue *farm.State
}

// MoveInput reads the datasets as Datasets does, and the queue.
func (m *Monitor) MoveInput(ctx context.Context, disks []*farm.Disk, ids ...wire.NodeID) (*MoveInput, error) {
	datasets, err := m.Datasets(ctx, disks, ids...)
	if err != nil {
		return nil, err
	}
	input := &MoveInput{Datasets: datasets}
	err = m.node.Snapshot(ctx, func(q store.Querier) error {
		requests, err := activation.InitRequests(ctx, q)
		if err != nil {
			return err
		}
		input.Queue, err = activation.PlacementState(ctx, q, requests)
		return err
	})
	return input, node.Failed(err)
}

// PlanUnits is the dry run of a resize. It returns what the new size does to each identity, or FailedPrecondition if
// any identity cannot get that size.
func (v *FarmView) PlanUnits(
	identities []*activation.IdentityStep, datasets []farm.Dataset, units uint32,
) ([]*pb.SizeChange, error) {
	planner := v.rows.farmOf(slices.Clone(v.plannedDisks)) // a copy, because each growth reserves space
	plans := make(map[wire.NodeID]*inventory.Plan)
	for i := range datasets {
		plans[datasets[i].Node] = planner.Decide(&datasets[i])
	}
	var changes []*pb.SizeChange
	for _, identity := range identities {
		change, err := v.planResize(planner, identity, plans[identity.Node], units)
		if err != nil {
			return nil, err
		}
		changes = append(changes, change)
	}
	return changes, nil
}

// planResize returns what a new size does to one identity, and reserves the free space for it on the plan's disk.
func (v *FarmView) planResize(
	planner *inventory.Farm, step *activation.IdentityStep, plan *inventory.Plan, units uint32,
) (*pb.SizeChange, error) {
	if !worksHere(step.Step) {
		return nil, status.Errorf(codes.FailedPrecondition, "%s is not active on this node: %s", step.Name, step.Step)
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
	if refusal := v.reserveSpace(planner, plan, units); refusal != "" {
		return nil, status.Errorf(codes.FailedPrecondition, "the disk %s of %s: %s", placeOf(disk), step.Name, refusal)
	}
	return change, nil
}

// reserveSpace counts a new size on the disk of a plan. If the data on that disk cannot be resized, it returns why.
func (v *FarmView) reserveSpace(planner *inventory.Farm, plan *inventory.Plan, units uint32) (refusal string) {
	if units == plan.Units && plan.Growing == 0 { // nothing changes on the disk
		return ""
	}
	disk := plan.Home
	reservedUnits := max(plan.Units, plan.Growing, plan.Observed.Options.Units)
	moreUnits := uint64(saturatingSub(units, reservedUnits))
	freeUnits := disk.FreeForData(v.rows.unitBytes()) / v.rows.unitBytes()
	switch {
	case disk.Draining:
		return "is being drained; wait until the identity has moved"
	case disk.Status.ReadOnly:
		return "is read-only, or has another user's data"
	case freeUnits < moreUnits:
		diskError := v.rows.describeDisk(disk).Error // an unavailable disk has no free space either
		return cmp.Or(diskError, fmt.Sprintf("has free space for %s, not %d",
			english.Plural(int(freeUnits), "more unit", ""), moreUnits))
	}
	farm.Reserve(planner.Disks, disk, moreUnits)
	return ""
}
