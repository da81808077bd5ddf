package schedules

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Change sets the option of identities, and divides their disks again. The error is bus.Conflict if that may cost an
// epoch which the request does not accept.
func (s *Store) Change(
	ctx context.Context, r *contract.SetScheduleRequest,
) (reply contract.SetScheduleReply, err error) {
	err = s.locked(ctx, func(tx pgx.Tx) error {
		all, err := load(ctx, tx, r.Nodes)
		if err != nil {
			return err
		}
		measured, err := read.Measurements(ctx, tx)
		if err != nil {
			return err
		}
		reply = s.newDivider(all, measured).change(all, r)
		if r.DryRun {
			return nil
		}
		if err := checkCost(reply.Changes); err != nil && !r.AcceptLostEpoch {
			return err
		}
		return save(ctx, tx, all)
	})
	return reply, err
}

func (d *divider) change(all []identity, r *contract.SetScheduleRequest) (reply contract.SetScheduleReply) {
	requested := make(map[wire.NodeID]bool, len(r.Nodes))
	devices := make(map[string]bool)
	for _, id := range r.Nodes {
		requested[id] = true
	}
	for n := range all {
		if i := &all[n]; requested[i.node] {
			i.state.Option = r.Schedule
			devices[i.device] = true
		}
	}
	tooSlow := make([]int, len(d.usable))
	for device, ids := range byDevice(all) {
		if !devices[device] {
			continue
		}
		for s, margin := range d.divide(ids) {
			if margin < 0 && device != "" {
				tooSlow[s]++
			}
		}
	}
	for s, disks := range tooSlow {
		if disks > 0 {
			reply.Warnings = append(reply.Warnings, fmt.Sprintf(
				"the gap of schedule %s may be too short for the proofs of %d disks", d.usable[s].Name, disks))
		}
	}
	reply.Changes = d.changes(all)
	return reply
}

// changes groups the identities whose next schedule becomes another one, the most costly first.
func (d *divider) changes(all []identity) (out []contract.ScheduleChange) {
	type key struct {
		from, to string
		publish  wire.EpochID
		cost     schedule.Cost
	}
	index := make(map[key]int)
	for n := range all {
		i := &all[n]
		from := d.Set.Next(&i.stored.State)
		to := d.Set.Next(&i.state)
		if from.Name == to.Name {
			continue
		}
		o := d.Set.Outlook(d.Network, &i.stored.State, i.stored.Pending, to, d.now)
		if !i.isReady() { // which registration it reaches is not known
			o.Cost = schedule.Free
		}
		k := key{from.Name, to.Name, o.Publish, o.Cost}
		if _, ok := index[k]; !ok {
			index[k] = len(out)
			out = append(out, contract.ScheduleChange{
				From: k.from, To: k.to, Cost: uint32(o.Cost), Publish: o.Publish, Closes: o.Closes,
			})
		}
		out[index[k]].Nodes = append(out[index[k]].Nodes, i.node)
	}
	slices.SortFunc(out, func(a, b contract.ScheduleChange) int {
		return cmp.Or(cmp.Compare(b.Cost, a.Cost), a.Closes.Compare(b.Closes), cmp.Compare(a.From, b.From))
	})
	return out
}

// checkCost returns an error that describes the first change, unless it is free.
func checkCost(changes []contract.ScheduleChange) error {
	if len(changes) == 0 || schedule.Cost(changes[0].Cost) == schedule.Free {
		return nil
	}
	c := &changes[0]
	lose := "lose"
	if schedule.Cost(c.Cost) == schedule.Tight {
		lose = "may lose"
	}
	return bus.Errorf(bus.Conflict, "%d identities %s an epoch by the change from %s to %s; nothing was changed: "+
		"accept the loss, or choose a later phase", len(c.Nodes), lose, c.From, c.To)
}
