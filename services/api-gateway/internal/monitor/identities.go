package monitor

import (
	"cmp"
	"encoding/hex"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// stateOf returns the value that the API has for a stored state.
func stateOf(step activation.Step) pb.IdentityState { return pb.IdentityStateOf(string(step)) }

// worksHere reports whether an identity in this state may work on this node: it is not halted or retired, and the node
// has its key.
func worksHere(step activation.Step) bool { return !step.Silent() && step != activation.StepNoKey }

// addIdentities describes each identity from its step, its details and its open tasks.
func (v *FarmView) addIdentities() {
	rows := v.rows
	v.identities = make([]*pb.Identity, len(rows.steps))
	v.index = make(map[wire.NodeID]int, len(rows.steps))
	for i := range rows.steps {
		step := &rows.steps[i]
		rows.markIfKeyMissing(step)
		v.index[step.Node] = i
		v.identities[i] = rows.describeIdentity(step)
	}
	for i := range rows.details {
		details := &rows.details[i]
		if step := v.stepOf(details.Node); step != nil {
			v.addDetails(step, details)
			v.addToDisk(step, details.Disk)
		}
	}
	for id, task := range rows.mainTasks() {
		if storage := v.Identity(id).GetStorage(); storage != nil {
			storage.Task = rows.describeOpenTask(task)
		}
	}
}

// markIfKeyMissing replaces the step of an identity whose key has gone, because no worker updates that step any more.
func (r *farmRows) markIfKeyMissing(step *activation.IdentityStep) {
	needsKey := !step.Step.Silent() && step.Step != activation.StepPending
	if needsKey && r.isKeyMissing(step.Node) {
		step.Step = activation.StepNoKey
		step.Message = ""
		step.Unavailable = false
	}
}

// describeIdentity returns the fields of an identity that follow from its step and from the earnings.
func (r *farmRows) describeIdentity(step *activation.IdentityStep) *pb.Identity {
	id := step.Node
	labels := r.labels(step.Units)
	return &pb.Identity{
		Id:            hex.EncodeToString(id[:]),
		Name:          step.Name,
		Tags:          r.tags[id],
		State:         stateOf(step.Step),
		Since:         timestamppb.New(step.Since),
		NextDeadline:  deadlineOf(r.calendarOf(id), step, r.now),
		Units:         step.Units,
		Data:          &pb.Progress{Done: labels, Total: labels},
		Weight:        r.earnings.weights[id],
		Eligibilities: r.earnings.eligibilities[r.earnings.epoch].byIdentity[id],
		Income:        r.earnings.income.byIdentity[id],
		LastReward:    r.earnings.lastRewards[id],
	}
}

// addDetails completes an identity with the fields that a client needs to manage its key and its data.
func (v *FarmView) addDetails(step *activation.IdentityStep, details *activation.LocalDetails) {
	rows := v.rows
	identity := v.Identity(step.Node)
	identity.Options = node.OptionsToAPI(&details.Options, rows.network.HRP)
	identity.ReplicasWithoutKey = rows.keyCopies.Replicas - rows.keyCopies.Loaded[step.Node]
	identity.Storage = v.describeStorage(step, details)
	identity.Failure = failureOf(step, details.Signing)
	identity.CycleGap = rows.cycleGapOf(step)
	identity.Signing = &pb.Signing{
		State:   pb.SigningStateOf(string(details.Signing.State())),
		Reason:  details.Signing.String(),
		Message: details.Signing.Message(),
	}
	if details.Weight > 0 {
		identity.LastAtx = &pb.PublishedATX{Epoch: uint32(details.Published), Weight: details.Weight}
	}
	if step.Since.IsZero() { // the step is not stored
		identity.Since = nil
	}
}

// describeStorage returns the state of an identity's data, with its location if its disk is known.
func (v *FarmView) describeStorage(step *activation.IdentityStep, details *activation.LocalDetails) *pb.Storage {
	storage := &pb.Storage{
		Begun:    details.Disk != "",
		Complete: details.DataComplete,
		Error:    details.DataError,
		Checked:  optionalTimestamp(details.Checked),
	}
	if disk := v.disks[details.Disk]; disk != nil {
		place := contract.ParsePlace(cmp.Or(details.Place, disk.row.Place.String()))
		storage.StorageWorker = workerName(place.Worker)
		storage.Disk = place.Disk
		storage.Directory = details.Dir
		if !disk.isUsable() && !step.Connected {
			storage.Error = cmp.Or(storage.Error, "its disk "+disk.Place+" is unavailable: "+disk.Error)
		}
	}
	return storage
}

// failureOf returns why an identity's last attempt at its step failed. It returns nothing if the step's message is
// about signing or about missing data, because those have fields of their own.
func failureOf(step *activation.IdentityStep, reason signing.Reason) string {
	haltedByBrokenChain := step.Step == activation.StepHalted && reason.State().Works()
	if haltedByBrokenChain {
		return step.Message
	}
	if step.Step.Silent() || step.Unavailable {
		return ""
	}
	return step.Message
}

// cycleGapOf returns the gap in which an identity has to prove; nil unless it is registered and has no proof yet.
func (r *farmRows) cycleGapOf(step *activation.IdentityStep) *pb.CycleGap {
	if step.Step != activation.StepWaitPoet && step.Step != activation.StepProve {
		return nil
	}
	calendar := r.calendarOf(step.Node)
	return cycleGap(calendar.RoundEnds(step.Publish), calendar.RoundStart(step.Publish+1))
}

// mainTasks returns one open task on the data of each identity. Among several it selects the lowest kind, so that an
// initialization goes before a proof, and a proof before maintenance.
func (r *farmRows) mainTasks() map[wire.NodeID]*activation.Task {
	selected := make(map[wire.NodeID]*activation.Task)
	for i := range r.tasks {
		task := &r.tasks[i]
		if task.Ended != nil || !task.Kind.OnDisk() {
			continue
		}
		if other := selected[task.Node]; other == nil || task.Kind < other.Kind {
			selected[task.Node] = task
		}
	}
	return selected
}

func (r *farmRows) describeOpenTask(task *activation.Task) *pb.OpenTask {
	out := &pb.OpenTask{Kind: task.Kind.String(), Running: r.isRunning(task)}
	if task.Delayed { // otherwise the error only says that its worker was stopped, which is no failure
		out.Error = task.Error
	}
	return out
}
