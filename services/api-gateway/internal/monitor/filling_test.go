package monitor

import (
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/outlook"
)

// queue returns what activation would read for the rows, without the requests.
func (r *farmRows) queue() *farm.State {
	state := &farm.State{Measured: r.measured, Provers: make(map[string][]outlook.Identity)}
	for i := range r.details {
		details := &r.details[i]
		prover := outlook.Identity{Node: details.Node, Units: r.steps[i].Units, State: r.scheduled[details.Node].State}
		state.Provers[details.Disk] = append(state.Provers[details.Disk], prover)
	}
	return state
}

func (r *farmRows) moveInput(datasets []farm.Dataset) *MoveInput {
	return &MoveInput{Datasets: datasets, Queue: r.queue()}
}

// placedView returns the view after activation has placed the open initializations.
func placedView(r *farmRows) *FarmView {
	stored := newFarmView(r)
	open := r.openTasks(contract.PostInit)
	state := new(farm.State)
	for _, task := range open {
		identity := stored.Identity(task.Node)
		request := farm.Request{
			Node: task.Node, Units: task.Units, MoveTo: task.MoveTo, Placement: identity.GetOptions().GetPlacement(),
			At: farm.Location{Disk: task.Disk}, Target: farm.Location{Disk: task.MovingTo, Dir: "/new"},
			Reserved: task.Units,
		}
		if identity.GetStorage().GetComplete() {
			request.Reserved = stored.stepOf(task.Node).Units
		}
		state.Requests = append(state.Requests, request)
	}
	for i, placement := range r.dryRun(state, r.disks).Placements {
		task := open[i]
		task.PlacedDisk, task.PlacedPlace = placement.Disk, placement.Place
		task.PlacedUnits, task.Obstacle = placement.Units, placement.Obstacle
	}
	return newFarmView(r)
}
