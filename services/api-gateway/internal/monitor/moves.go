package monitor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// sameDeviceHint is for a drain whose data would fit only on other partitions or directories of its own device.
const sameDeviceHint = "only other disks on the same physical device have free space, and a drain moves data off " +
	"that device; add a disk, or keep the physical device (--keep-device)"

// Moves is the dry run of a drain or a move. It counts identities.
type Moves struct {
	Copied, WithoutSpace uint32
	// Computed are the identities whose labels no disk can supply.
	Computed []wire.NodeID
	// CopiedBytes and ComputedBytes are the labels of these groups.
	CopiedBytes, ComputedBytes uint64
	// Late has the places of the destinations with which proofs would miss their cycle gap.
	Late []string
	// Obstacle is what would keep a drained disk from being removed; empty if there is nothing.
	Obstacle string
	// FitsOnlyOnOwnDevice is set if some data fits on no disk because a drain leaves its physical device.
	FitsOnlyOnOwnDevice bool
	// Time says how long the copies and their verifications take; empty if there are none.
	Time string
	// Adopted names the copies that the node has not written, and on which their identities depend from now on.
	Adopted []string
	// Arrived names the existing copies to which identities move, and PassedOver those that a move does not use.
	Arrived, PassedOver []string
}

// Initialized returns the number of identities whose labels are computed.
func (m *Moves) Initialized() uint32 { return uint32(len(m.Computed)) }

// NeedsConfirmation reports whether the moves cost days of computing or rewards, or may cost labels.
func (m *Moves) NeedsConfirmation() bool {
	isCostly := m.Initialized() > 0 || len(m.Late) > 0
	return isCostly || len(m.Adopted) > 0
}

// Effects describes the moves for people.
func (m *Moves) Effects() []string {
	effects := []string{fmt.Sprintf("Identities to copy: %d; to reinitialize: %d; without free space: %d.",
		m.Copied, m.Initialized(), m.WithoutSpace)}
	if m.CopiedBytes > 0 {
		effects = append(effects, humanize.IBytes(m.CopiedBytes)+" will be copied.")
	}
	if m.Time != "" {
		effects = append(effects, m.Time)
	}
	if m.ComputedBytes > 0 {
		effects = append(effects, humanize.IBytes(m.ComputedBytes)+" will be computed, because no disk can supply "+
			"those labels.")
	}
	if len(m.Late) > 0 {
		effects = append(effects, describeLateProofs(m.Late))
	}
	if m.Obstacle != "" {
		effects = append(effects, "The disk cannot be removed yet: "+m.Obstacle)
	}
	return slices.Concat(effects, Listed(m.Arrived), Listed(m.PassedOver), Listed(m.Adopted))
}

// PlanDrain is the dry run of draining some disks. added are disks that the node does not know yet.
func (v *FarmView) PlanDrain(
	disks []*farm.Disk, options contract.DrainRequest, data *MoveInput, added ...farm.Disk,
) (*Moves, error) {
	planner := v.rows.farmOf(append(v.rows.schedulableDisks(), added...)) // a copy, which we may change
	var sources []*farm.Disk
	for _, disk := range disks {
		if warning := v.cloneWarning(disk); warning != "" {
			return nil, status.Errorf(codes.FailedPrecondition, "both disks would be drained: %s", warning)
		}
		source := farm.DiskAt(planner.Disks, disk.Location())
		source.Draining = true
		source.DrainTo = options.Destination
		source.KeepsDevice = options.KeepDevice
		sources = append(sources, source)
	}
	datasets := slices.Clone(data.Datasets)
	for i := range datasets {
		datasets[i].MayCompute = true // the dry run shows what happens after a confirmation
	}
	adopted := adoptUsedCopies(planner, datasets)
	plans := slicesx.Map(datasets, planner.Decide)
	leaving := slices.DeleteFunc(slices.Clone(plans), func(p *inventory.Plan) bool {
		return !slices.Contains(sources, p.Home)
	})
	moves := v.countMoves(planner, data.Queue, leaving, moveOptions{rate: options.Rate, compares: true})
	moves.Adopted = adopted
	for _, source := range sources {
		moves.Obstacle = cmp.Or(moves.Obstacle, planner.Removal(source, plans).Obstacle)
	}
	return moves, nil
}

// PlanMove is the dry run of moving identities to a placement. staying counts those that are there already, or have no
// data yet.
func (v *FarmView) PlanMove(data *MoveInput, r *contract.MoveRequest) (_ *Moves, staying int) {
	datasets := slices.Clone(data.Datasets)
	planner := v.rows.farmOf(v.rows.schedulableDisks())
	var leaving []*inventory.Plan
	for i := range datasets {
		datasets[i].MoveTo = r.Destination
	}
	adopted := adoptUsedCopies(planner, datasets)
	for i := range datasets {
		if plan := planner.Decide(&datasets[i]); plan.Home.MustBeLeft(r.Destination) {
			leaving = append(leaving, plan)
		}
	}
	options := moveOptions{rate: r.Rate, compares: len(r.Deletions) > 0}
	moves := v.countMoves(planner, data.Queue, leaving, options)
	moves.Adopted = adopted
	return moves, len(datasets) - len(leaving)
}

type moveOptions struct {
	rate uint64
	// compares is set if the old copies are verified as spare afterwards.
	compares bool
}

// countMoves places the data of plans that leave their homes, beside the initializations that are open already.
func (v *FarmView) countMoves(
	planner *inventory.Farm, queue *farm.State, plans []*inventory.Plan, options moveOptions,
) *Moves {
	// If another disk has a full copy already, the move needs no task, and only ByCopying is set.
	staysPut := func(p *inventory.Plan) bool { return !needsTask(p) && !p.ByCopying }
	plans = slices.DeleteFunc(slices.Clone(plans), staysPut)
	state := v.withMoves(queue, plans)
	result := v.rows.dryRun(state, planner.Disks)
	first := len(state.Requests) - len(plans)

	moves := new(Moves)
	var routes []route
	for i, plan := range plans {
		moves.nameExistingCopy(plan)
		bytes := uint64(plan.Units) * planner.Unit
		placement := &result.Placements[first+i]
		target := plan.Destination()
		if target == nil && placement.HasDisk() {
			target = farm.DiskAt(planner.Disks, placement.Location())
		}
		if result.Late[first+i] && !slices.Contains(moves.Late, placeOf(target)) {
			moves.Late = append(moves.Late, placeOf(target))
		}
		switch {
		case target == nil:
			moves.addWithoutSpace(placement.Obstacle)
		case plan.ByCopying && plan.Complete: // incomplete data needs computing, even if a part is copied
			moves.Copied++
			if plan.Work.Kind == contract.PostInit {
				moves.CopiedBytes += bytes
			}
			routes = append(routes, routeOf(planner, plan, target, options))
		default:
			moves.Computed = append(moves.Computed, plan.Observed.Node)
			moves.ComputedBytes += bytes
		}
	}
	if len(routes) > 0 {
		moves.Time = v.describeRoutes("Copying and verifying", routes, options.rate)
	}
	return moves
}

// routeOf returns the passes of a move whose labels need not be computed.
func routeOf(planner *inventory.Farm, plan *inventory.Plan, target *farm.Disk, options moveOptions) route {
	source := cmp.Or(farm.DiskAt(planner.Disks, plan.Work.Source), plan.Home)
	return route{from: source, to: target, passes: forecast.Move{
		Units:    plan.Units,
		Copies:   plan.Work.Kind == contract.PostInit,
		Proves:   target.Place.Worker != plan.Home.Place.Worker,
		Compares: options.compares,
	}}
}

func needsTask(plan *inventory.Plan) bool { return plan.Work.Kind != "" }

// withMoves returns the queue with a request for each plan at its end. It leaves out the new data that waits for a
// disk, because moves go first.
func (v *FarmView) withMoves(queue *farm.State, plans []*inventory.Plan) *farm.State {
	isMoving := make(map[wire.NodeID]bool)
	for _, plan := range plans {
		isMoving[plan.Observed.Node] = true
	}
	state := *queue
	state.Requests = slices.DeleteFunc(slices.Clone(queue.Requests), func(r farm.Request) bool {
		return isMoving[r.Node] || r.At.Disk == "" && r.Priority() == farm.PriorityNewLabels
	})
	for _, plan := range plans {
		request := plan.Request()
		request.Schedule = v.rows.scheduled[request.Node].Option
		state.Requests = append(state.Requests, request)
	}
	return &state
}

func (m *Moves) addWithoutSpace(obstacle farm.Obstacle) {
	m.WithoutSpace++
	if obstacle == farm.SameDevice {
		m.FitsOnlyOnOwnDevice = true
		m.Obstacle = sameDeviceHint
	}
}

// describeLateProofs warns of the disks at some places.
func describeLateProofs(places []string) string {
	const maxNamed = 3
	named := strings.Join(places[:min(len(places), maxNamed)], ", ")
	if len(places) > maxNamed {
		named += fmt.Sprintf(" and %d more", len(places)-maxNamed)
	}
	return "According to the forecast, proofs would be late with this data on " + named + ", so some identities may " +
		"earn only in every other epoch. To avoid that, choose another destination, or add disks or PoET schedules."
}
