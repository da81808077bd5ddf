package schedules

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/dustin/go-humanize/english"
	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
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

// change sets the option of the requested identities in all, and divides their devices again.
func (d *divider) change(all []identity, r *contract.SetScheduleRequest) contract.SetScheduleReply {
	requested := make(map[wire.NodeID]bool, len(r.Nodes))
	for _, id := range r.Nodes {
		requested[id] = true
	}
	affectedDevices := make(map[string]bool)
	for n := range all {
		if i := &all[n]; requested[i.node] {
			i.state.Option = r.Schedule
			affectedDevices[i.device] = true
		}
	}
	warnings := d.divideDevices(all, affectedDevices)
	return contract.SetScheduleReply{Changes: d.changes(all), Warnings: warnings}
}

// divideDevices assigns schedules to the identities of some devices. It warns of each schedule whose gap is too short
// for one of the known devices.
func (d *divider) divideDevices(all []identity, devices map[string]bool) (warnings []string) {
	tooSlow := make([]int, len(d.usable)) // the number of devices, for each schedule
	for device, ids := range byDevice(all) {
		if !devices[device] {
			continue
		}
		margins := d.divide(ids)
		for s, margin := range margins {
			if margin < 0 && device != "" {
				tooSlow[s]++
			}
		}
	}
	for s, disks := range tooSlow {
		if disks > 0 {
			warnings = append(warnings, fmt.Sprintf(
				"the gap of schedule %s may be too short for the proofs of %s",
				d.usable[s].Name, english.Plural(disks, "disk", "")))
		}
	}
	return warnings
}

// changes groups the identities whose next schedule becomes another one, the most costly first.
func (d *divider) changes(all []identity) (groups []contract.ScheduleChange) {
	type key struct {
		from, to string
		publish  wire.EpochID
		cost     schedule.Cost
	}
	index := make(map[key]int)
	for n := range all {
		smesher := &all[n]
		from := d.Set.Next(&smesher.stored.State)
		to := d.Set.Next(&smesher.state)
		if from.Name == to.Name {
			continue
		}
		effect := d.Set.Outlook(d.Network, &smesher.stored.State, smesher.stored.Pending, to, d.now)
		if !smesher.isReady() { // which registration it reaches is not known
			effect.Cost = schedule.Free
		}
		k := key{from.Name, to.Name, effect.Publish, effect.Cost}
		if _, ok := index[k]; !ok {
			index[k] = len(groups)
			groups = append(groups, contract.ScheduleChange{
				From: k.from, To: k.to, Cost: uint32(effect.Cost), Publish: effect.Publish, Closes: effect.Closes,
			})
		}
		groups[index[k]].Nodes = append(groups[index[k]].Nodes, smesher.node)
	}
	slices.SortFunc(groups, func(a, b contract.ScheduleChange) int {
		return cmp.Or(cmp.Compare(b.Cost, a.Cost), a.Closes.Compare(b.Closes), cmp.Compare(a.From, b.From))
	})
	return groups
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
	return bus.Errorf(bus.Conflict, "%d identities %s an epoch by changing from %s to %s; nothing was changed: "+
		"accept the loss, or choose a later phase", len(c.Nodes), lose, c.From, c.To)
}
