package monitor

import (
	"cmp"
	"maps"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// forecastTasks sets the ETA of each task, and whether it is late. The tasks are in the order of rows.tasks. The proof
// for an ATX follows the forecast of its disk. Any other task ends when it and the tasks that it waits for are done, at
// their current speed.
func (v *FarmView) forecastTasks(tasks []*pb.Task) {
	rows := v.rows
	proofEnds := v.forecastDisks()
	queueEnds := outlook.Ends(v.groupIntoQueues(tasks), rows.now)
	for i, task := range tasks {
		row := &rows.tasks[i]
		step := v.stepOf(row.Node)
		isProofForATX := isProofAtHome(row) && step != nil && step.Step == activation.StepProve

		var end time.Time // zero is unknown
		if isProofForATX {
			end = proofEnds[row.ID]
			// A proof without a forecast, as at a post-service, is late only when its gap has closed.
			task.Late = cmp.Or(end, rows.now).After(rows.gapCloses(step))
		} else {
			end = queueEnds[i]
			task.Late = task.Deadline != nil && end.After(task.Deadline.AsTime())
		}
		if !end.IsZero() {
			task.Progress.Eta = timestamppb.New(end)
		}
	}
}

// gapCloses returns the time until which an identity has to prove in order to reach its next registration.
func (r *farmRows) gapCloses(step *activation.IdentityStep) time.Time {
	stored := r.scheduled[step.Node]
	return r.schedules.Window(r.network, &stored.State, step.Publish).Closes
}

// groupIntoQueues describes the tasks for package outlook, in the same order. Tasks that wait for each other get the
// same queue name as their Lane. Each kind has a queue on each disk, except that all new labels have one queue,
// because they share the GPU workers.
func (v *FarmView) groupIntoQueues(tasks []*pb.Task) []outlook.Task {
	queue := make([]outlook.Task, len(tasks))
	for i, task := range tasks {
		if task.Ended != nil {
			continue
		}
		queueName := task.Kind
		if row := &v.rows.tasks[i]; row.Kind != contract.PostInit || v.isMove(row) {
			queueName += " " + row.Disk
		}
		left := saturatingSub(task.Progress.Total, task.Progress.Done)
		queue[i] = outlook.Task{Lane: queueName, Left: float64(left), Speed: task.Progress.PerSecond}
	}
	return queue
}

// forecastDisks adds the forecast of its next cycle gaps to each usable disk. It returns when the open proofs on these
// disks end, by the ids of their tasks.
func (v *FarmView) forecastDisks() map[int64]time.Time {
	rows := v.rows
	disks := v.usableDisks()
	model := &outlook.Node{Network: rows.network, Schedules: rows.schedules}
	v.devices = model.Forecast(rows.forecastInputs(disks), rows.now)

	proofEnds := make(map[int64]time.Time)
	for i, device := range v.devices {
		disk := disks[i]
		if measured := rows.measured[disk.row.Name]; len(measured.Costs) > 0 {
			disk.Measured = timestamppb.New(measured.At)
		}
		if device == nil { // its speed is unknown
			continue
		}
		disk.BytesPerSecond = device.Rate
		disk.Cores = uint32(device.CPU.Cores)
		disk.HashesPerSecond = device.CPU.HashRate
		disk.RemoteHashesPerSecond = device.CPU.RemoteHashRate
		disk.BytesReadPerYear = device.YearlyReads
		disk.Gaps = slicesx.Map(device.Gaps, describeGap)
		for _, gap := range device.Gaps {
			maps.Copy(proofEnds, gap.Ends)
		}
	}
	return proofEnds
}

// usableDisks returns the disks on which tasks can run, without their clones, in the order of the rows.
func (v *FarmView) usableDisks() (usable []*diskView) {
	for i := range v.rows.disks {
		row := &v.rows.disks[i]
		if disk := v.disks[row.Name]; disk.isUsable() && disk.row == row {
			usable = append(usable, disk)
		}
	}
	return usable
}

// isProofAtHome reports whether a task is an open proof on its identity's disk. Any worker can get a trial proof on
// another disk, and invent its progress.
func isProofAtHome(task *activation.Task) bool {
	return isOpen(task, contract.PostProve) && task.MovingTo == ""
}

// forecastInputs describes disks for package outlook: their measured speeds, and the identities that prove on them.
func (r *farmRows) forecastInputs(disks []*diskView) (inputs []outlook.Disk) {
	openProofs := make(map[wire.NodeID]*activation.Task)
	for _, task := range r.openTasks(contract.PostProve) {
		if isProofAtHome(task) {
			openProofs[task.Node] = task
		}
	}
	for _, disk := range disks {
		measured := r.measured[disk.row.Name]
		input := outlook.Disk{
			Name:    disk.Place,
			Worker:  disk.row.Worker,
			Device:  disk.row.Status.Device,
			Costs:   measured.Costs,
			Provers: measured.Provers,
		}
		for _, step := range disk.smeshing {
			input.Identities = append(input.Identities, r.nextProof(step, openProofs[step.Node]))
		}
		inputs = append(inputs, input)
	}
	return inputs
}

// nextProof describes for package outlook which proof an identity needs next, and how far that proof is. openProof may
// be nil.
func (r *farmRows) nextProof(step *activation.IdentityStep, openProof *activation.Task) outlook.Identity {
	identity := outlook.Identity{Node: step.Node, Units: step.Units, State: r.scheduled[step.Node].State}
	switch step.Step {
	case activation.StepWaitWindow, activation.StepRegister: // it is not registered for its publish epoch yet
		identity.Proved = saturatingSub(step.Publish, 1)
	case activation.StepWaitPoet, activation.StepProve: // it is registered, and has no proof yet
		identity.Pending = step.Publish
	default:
		identity.Proved = step.Publish
	}
	if openProof == nil || step.Step != activation.StepProve {
		return identity
	}
	dataBytes := float64(step.Units) * float64(r.unitBytes())
	identity.Task = openProof.ID
	identity.Read = min(float64(openProof.Done), dataBytes)
	if r.justHappened(openProof.Advanced) { // otherwise it waits for its turn, and its speed is outdated
		identity.Speed = openProof.PerSecond
	}
	return identity
}

func describeGap(gap *outlook.Gap) *pb.GapForecast {
	return &pb.GapForecast{
		Schedule: gap.Schedule,
		Gap:      cycleGap(gap.Opens, gap.Closes),
		Proofs:   uint32(gap.Proofs),
		Late:     uint32(gap.Late),
		Nonces:   gap.Nonces,
		Expected: timestamppb.New(gap.Expected),
		Margin:   durationpb.New(gap.Margin),
		Advice:   gap.Advice.Text(),
	}
}
