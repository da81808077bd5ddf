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

// Datasets reads the PoST data of some identities, and of those on the disk with a name.
func (m *Monitor) Datasets(ctx context.Context, disk string, ids ...wire.NodeID) (all []activation.Dataset, err error) {
	err = m.node.Snapshot(ctx, func(q store.Querier) error {
		more, err := activation.OnDisk(ctx, q, disk)
		if err == nil {
			all, err = activation.Datasets(ctx, q, append(more, ids...))
		}
		return err
	})
	return all, node.Failed(err)
}

// PlanUnits returns what another size does to each identity, or FailedPrecondition if one cannot get it.
func (v *Inventory) PlanUnits(
	identities []*activation.IdentityStep, datasets []activation.Dataset, units uint32,
) (out []*pb.SizeChange, _ error) {
	farm := v.facts.farm(slices.Clone(v.planned))
	plans := make(map[wire.NodeID]*inventory.Plan)
	for i := range datasets {
		plans[datasets[i].Node] = farm.Decide(&datasets[i])
	}
	for _, s := range identities {
		p := plans[s.Node]
		c := &pb.SizeChange{Identity: s.Name, To: units, Bytes: uint64(units) * farm.Unit}
		switch {
		case s.Step.Silent(), s.Step == activation.StepNoKey:
			return nil, status.Errorf(codes.FailedPrecondition, "%s does not work on this node: %s", s.Name, s.Step)
		case s.Connected, s.Remote && p.Home == nil:
			return nil, status.Errorf(codes.FailedPrecondition, "a post-service has the data of %s", s.Name)
		case p.Home != nil:
			c.From, c.Location = p.Units, place(workerName(p.Home.Place.Worker), p.Dir)
			c.AfterFirstAtx = p.Observed.ATXUnits == 0 && c.From != c.To
			c.Bytes, c.Deletable = p.Resizing(units)
			if why := v.reserve(p, units); why != "" {
				return nil, status.Errorf(codes.FailedPrecondition, "the disk %s of %s: %s",
					placeOf(p.Home), s.Name, why)
			}
		}
		out = append(out, c)
	}
	return out, nil
}

// reserve counts a new size on the identity's disk, and returns why that is not possible.
func (v *Inventory) reserve(p *inventory.Plan, units uint32) (why string) {
	d := p.Home
	unit := v.facts.unitBytes()
	more := uint64(units - min(units, max(p.Units, p.Growing, p.Observed.Options.Units)))
	switch {
	case units == p.Units && p.Growing == 0:
	case d.Draining:
		why = "is being drained; wait until the identity has moved"
	case d.Status.ReadOnly:
		why = "is read-only, or has the data of another user"
	case d.Room(unit)/unit < more:
		why = cmp.Or(v.facts.disk(d).Error, fmt.Sprintf("has room for %d more units, not %d", d.Room(unit)/unit, more))
	}
	d.Units += more
	return why
}

// FindDisk returns the disk that an operator names. A place may have two: one that is missing, and its replacement.
// With drained it prefers one that is, and otherwise the missing one.
func (v *Inventory) FindDisk(text string, drained bool) (found *activation.Disk, _ error) {
	for i := range v.facts.disks {
		d := &v.facts.disks[i]
		if d.Name == "" || !slices.Contains([]string{d.Place.String(), v.work.Disks[i].Place, d.Place.Disk}, text) {
			continue
		}
		if found != nil && found.Place != d.Place {
			return nil, status.Errorf(codes.InvalidArgument, "several disks have the name %.80q; use WORKER:DISK", text)
		}
		if found == nil || drained && d.Draining || !drained && !d.Mounted && (found.Mounted || found.Draining) {
			found = d
		}
	}
	if found == nil {
		return nil, status.Errorf(codes.NotFound, `disk %.80q is not known; see "smeshery node disks"`, text)
	}
	return found, nil
}

// PlanDrain returns what would happen to the data on a disk. Its moves precede all waiting data.
func (v *Inventory) PlanDrain(disk *activation.Disk, datasets []activation.Dataset) (*pb.DrainDiskResponse, error) {
	if twin := v.facts.twinOf(disk); twin != "" {
		return nil, status.Errorf(codes.FailedPrecondition, "both disks would be drained: %s", twin)
	}
	farm := v.facts.farm(v.facts.usableDisks())
	out := new(pb.DrainDiskResponse)
	from := activation.DiskAt(farm.Disks, disk.Location())
	from.Draining = true
	plans := store.Column(datasets, func(h *activation.Dataset) *inventory.Plan {
		p := farm.Decide(h)
		if p.Home != from || p.Work.Kind == 0 && !p.ByCopying {
			return p
		}
		if p.Work.Kind != 0 && p.Work.Target.Disk == "" {
			to := p.Demand().Target(farm.Disks, farm.Disks, farm.Unit, farm.Now)
			if to == nil {
				out.WithoutRoom++
				return p
			}
			to.Units += uint64(p.Units)
		}
		if p.ByCopying && p.Complete {
			out.Copied++
		} else {
			out.Initialized++
		}
		return p
	})
	out.Obstacle = farm.Removal(from, plans).Obstacle
	return out, nil
}
