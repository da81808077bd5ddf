package schedules

import (
	"context"
	"maps"
	"slices"
	"sort"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Divide assigns schedules to all identities for which the node chooses, and returns what has changed. held are the
// caller's identities.
func (s *Store) Divide(ctx context.Context, held []wire.NodeID) (changes []contract.ScheduleChange, err error) {
	err = s.locked(ctx, func(tx pgx.Tx) error {
		all, err := load(ctx, tx, held)
		if err != nil {
			return err
		}
		measured, err := read.Measurements(ctx, tx)
		if err != nil {
			return err
		}
		d := s.newDivider(all, measured)
		for _, onDevice := range byDevice(all) {
			d.divide(onDevice)
		}
		changes = d.changes(all)
		return save(ctx, tx, all)
	})
	return changes, err
}

// byDevice groups the identities that are ready.
func byDevice(all []identity) map[string][]*identity {
	groups := make(map[string][]*identity)
	for n := range all {
		if i := &all[n]; i.isReady() {
			groups[i.device] = append(groups[i.device], i)
		}
	}
	return groups
}

// divider decides at one instant, without I/O. It names a schedule by its index in usable.
type divider struct {
	*Store
	now    time.Time
	usable []schedule.Schedule
	model  *forecast.Model
	node   *outlook.Node
	// paces are by device.
	paces    map[string]outlook.Pace
	slowness map[wire.NodeID]float64
}

// newDivider returns a divider for all identities, with the measurements of their disks.
func (s *Store) newDivider(all []identity, measured map[string]farm.Measured) *divider {
	d := &divider{
		Store: s, now: s.Now(), usable: s.Set.Usable(), model: forecast.New(s.Network.Post),
		node: &outlook.Node{Network: s.Network, Schedules: s.Set}, paces: make(map[string]outlook.Pace),
		slowness: make(map[wire.NodeID]float64),
	}
	var disks []outlook.Disk
	index := make(map[string]int)
	for n := range all {
		i := &all[n]
		if i.device == "" {
			continue
		}
		if _, ok := index[i.disk]; !ok {
			index[i.disk] = len(disks)
			disks = append(disks, outlook.Disk{
				Worker: i.worker, Device: i.device, Costs: measured[i.disk].Costs, Provers: measured[i.disk].Provers,
			})
		}
		disk := &disks[index[i.disk]]
		disk.Identities = append(disk.Identities, outlook.Identity{Node: i.node, Units: i.units})
	}
	for n, pace := range d.node.Paces(disks) {
		d.paces[disks[n].Device] = pace
		maps.Copy(d.slowness, disks[n].Slowness())
	}
	return d
}

// divide assigns schedules to the identities of a device, and returns the margin of each schedule's gap.
func (d *divider) divide(ids []*identity) []time.Duration {
	if len(d.usable) == 0 {
		return nil
	}
	in := d.division(ids)
	out := d.avoidSkips(ids, in, d.model.Divide(in))
	for n, i := range ids {
		if !in.Identities[n].Fixed {
			i.state.Assigned = d.usable[out.Schedules[n]].Name
		}
	}
	return out.Margins
}

// division describes the identities of one device for the forecast.
func (d *divider) division(ids []*identity) forecast.Division {
	in := d.node.Division(d.paces[ids[0].device])
	if ids[0].device == "" {
		// Their disks are not known, so each counts as having its own. A guess that they share one could cost epochs.
		in.Rate = forecast.AssumedReadRate * float64(len(ids))
	}
	for _, i := range ids {
		current, fixed := d.Set.Chosen(&i.state)
		if !fixed {
			current, _ = d.Set.Settled(&i.state) // a new identity has none, and gets the index -1 (Unassigned)
		}
		in.Identities = append(in.Identities, forecast.Identity{
			Units: max(i.units, d.Network.Post.MinNumUnits), Fixed: fixed, Slowness: d.slowness[i.node],
			Schedule: slices.IndexFunc(d.usable, func(s schedule.Schedule) bool { return s.Name == current.Name }),
		})
	}
	return in
}

// move gives an identity another schedule. Both are indices.
type move struct{ identity, schedule int }

// avoidSkips moves identities that would skip an epoch to a schedule whose registration they can still reach, as many
// as its gap has room for. Such identities are new, or have missed a registration, as when all their PoETs failed.
func (d *divider) avoidSkips(ids []*identity, in forecast.Division, divided forecast.Assignment) forecast.Assignment {
	var moves []move
	for n, i := range ids {
		if in.Identities[n].Fixed || i.stored.Pending > 0 {
			continue
		}
		if soonest := d.soonestSchedule(i, divided.Schedules[n]); soonest != divided.Schedules[n] {
			moves = append(moves, move{identity: n, schedule: soonest})
		}
	}
	if len(moves) == 0 {
		return divided
	}
	firstTooMany := sort.Search(len(moves), func(last int) bool {
		return overloadsGap(divided, d.applyMoves(in, divided, moves[:last+1]))
	})
	return d.applyMoves(in, divided, moves[:firstTooMany])
}

// applyMoves returns an assignment after some moves, with its new margins.
func (d *divider) applyMoves(in forecast.Division, before forecast.Assignment, moves []move) forecast.Assignment {
	in.Identities = slices.Clone(in.Identities)
	for n := range in.Identities {
		in.Identities[n].Schedule = before.Schedules[n]
		in.Identities[n].Fixed = true // so that the model only computes the margins
	}
	for _, m := range moves {
		in.Identities[m.identity].Schedule = m.schedule
	}
	return d.model.Divide(in)
}

// overloadsGap reports whether a gap is too short afterwards, and has less margin than before.
func overloadsGap(before, after forecast.Assignment) bool {
	const roundingError = time.Microsecond
	for s, margin := range after.Margins {
		if margin < 0 && margin < before.Margins[s]-roundingError {
			return true
		}
	}
	return false
}

// soonestSchedule returns the schedule on which an identity publishes first: its current one, or else the one whose
// registration closes next.
func (d *divider) soonestSchedule(i *identity, current int) int {
	const noPreviousATX = 0
	publish := func(s int) wire.EpochID {
		return i.state.Plan(d.usable[s].Calendar(d.Network), d.now, noPreviousATX).Publish
	}
	currentEpoch := publish(current)
	best := current
	for s := range d.usable {
		closesFirst := best == current || d.usable[s].PhaseShift < d.usable[best].PhaseShift
		if publish(s) < currentEpoch && closesFirst {
			best = s
		}
	}
	return best
}
