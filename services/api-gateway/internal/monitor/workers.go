package monitor

import (
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

// describeWorker converts a worker's last report, and adds the number and the speeds of the tasks that it runs.
func (v *FarmView) describeWorker(row *activation.Worker) *pb.Worker {
	worker := &pb.Worker{Name: row.Name, Place: workerName(row.Place), Devices: row.Devices}
	if v.rows.isWorkerUp(row.Seen) {
		worker.Temperatures = row.Temperatures
	} else {
		worker.UnavailableSince = timestamppb.New(row.Seen)
	}
	for _, task := range v.queue {
		if task.Worker != row.Name {
			continue
		}
		worker.Running++
		switch task.Kind {
		case contract.PostInit.String():
			worker.LabelsPerSecond += task.Progress.PerSecond
		case contract.PostProve.String():
			worker.BytesPerSecond += task.Progress.PerSecond
		}
	}
	return worker
}

// k2powWork returns the demand for k2pow workers, which solve the proof of work of a PoST proof: how many tasks are
// open, and when the next PoET round ends and brings more. It returns nil if no running worker delegates that work.
func (r *farmRows) k2powWork() *pb.K2PowWork {
	delegates := func(w activation.Worker) bool { return w.Delegates && r.isWorkerUp(w.Seen) }
	if !slices.ContainsFunc(r.workers, delegates) {
		return nil
	}
	work := &pb.K2PowWork{Open: uint32(len(r.openTasks(contract.K2Pow)))}
	for i := range r.steps {
		step := &r.steps[i]
		awaitsRoundEnd := step.Step == activation.StepWaitPoet && !step.Until.IsZero()
		onStorageWorker := step.Units > 0 && !step.Connected
		if !awaitsRoundEnd || !onStorageWorker {
			continue
		}
		if work.Expected == nil || step.Until.Before(work.Expected.AsTime()) {
			work.Expected = timestamppb.New(step.Until)
		}
	}
	return work
}
