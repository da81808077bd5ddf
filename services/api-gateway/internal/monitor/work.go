package monitor

import (
	"cmp"
	"encoding/hex"
	"slices"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
)

// States of tasks.
const (
	waiting = "waiting"
	running = "running"
)

// Work returns the node's work with a page of its queue, and of its copies.
func (v *Inventory) Work(offset uint32) *pb.Work {
	w := v.work
	return &pb.Work{
		Queue: Window(v.queue, offset, PageSize), Running: w.Running, Waiting: w.Waiting, Late: w.Late,
		Ended: w.Ended, Workers: w.Workers, Disks: w.Disks,
		LabelsToInitialize: w.LabelsToInitialize, K2Pow: w.K2Pow,
		Copies: Window(v.copies, offset, PageSize), TotalCopies: uint32(len(v.copies)),
	}
}

// planWork describes tasks, workers and disks.
func (v *Inventory) planWork() {
	f := v.facts
	all := store.Column(f.tasks, v.task)
	v.forecastTasks(all)
	late := make(map[string]uint32)
	for i, t := range all {
		if t.Ended != nil {
			v.work.Ended = append(v.work.Ended, t)
			continue
		}
		v.queue = append(v.queue, t)
		if t.State == running {
			v.work.Running++
		}
		if t.Late {
			v.work.Late++
			if f.tasks[i].Kind == contract.PostProve {
				late[f.tasks[i].Disk]++
			}
		}
		if identity := v.Identity(f.tasks[i].Node); identity != nil && f.tasks[i].Kind == contract.PostInit {
			if !identity.GetStorage().GetComplete() {
				identity.Units = f.tasks[i].Units
				identity.Data = t.Progress
			} else if t.State == running {
				identity.Data = t.Progress
			}
		}
	}
	for i, d := range f.disks {
		v.work.Disks[i].Late = late[d.Name]
	}
	v.placeData()
	v.work.Waiting = uint32(len(v.queue)) - v.work.Running
	slices.SortStableFunc(v.queue, func(a, b *pb.Task) int {
		return cmp.Or(trueFirst(atRisk(a), atRisk(b)), trueFirst(a.State == running, b.State == running))
	})
	v.work.Workers = store.Column(f.workers, v.worker)
	v.work.K2Pow = f.k2powWork()
}

// k2powWork returns nil if k2pow workers would get no task.
func (f *facts) k2powWork() *pb.K2PowWork {
	if !slices.ContainsFunc(f.workers, func(w activation.Worker) bool {
		return w.Delegates && f.now.Sub(w.Seen) <= contract.WorkerTimeout
	}) {
		return nil
	}
	out := new(pb.K2PowWork)
	for i := range f.tasks {
		if t := &f.tasks[i]; t.Kind == contract.K2Pow && t.Ended == nil {
			out.Open++
		}
	}
	for i := range f.steps {
		s := &f.steps[i]
		if s.Step == activation.StepWaitPoet && s.Units > 0 && !s.Connected && !s.Until.IsZero() &&
			(out.Expected == nil || s.Until.Before(out.Expected.AsTime())) {
			out.Expected = timestamppb.New(s.Until)
		}
	}
	return out
}

// atRisk reports whether a late task costs rewards. New data that is late only joins a later round.
func atRisk(t *pb.Task) bool { return t.Late && t.Kind != contract.PostInit.String() }

func (v *Inventory) task(t *activation.Task) *pb.Task {
	f := v.facts
	out := &pb.Task{
		Id: t.ID, Kind: t.Kind.String(), State: f.stateOf(t),
		Identity: hex.EncodeToString(t.Node[:]), IdentityName: v.Identity(t.Node).GetName(),
		Progress: &pb.Progress{Done: t.Done, Total: t.Total}, Deadline: stamp(t.Deadline), Ended: stamp(t.Ended),
	}
	if !t.Cancelled() {
		out.Error = t.Error
	}
	if out.State == running {
		out.Worker = t.Worker
		out.Progress.PerSecond = t.PerSecond
	} else if out.State == waiting {
		out.WaitsFor = v.activity.waitsFor(t)
	}
	switch labels := f.labels(uint64(t.Units)); t.Kind {
	case contract.PostInit:
		out.Progress.Total = cmp.Or(t.Total, labels)
		if t.Ended == nil && !v.Identity(t.Node).GetStorage().GetComplete() {
			out.Deadline = nextRegistration(f.calendarOf(t.Node), f.now).Time
		}
	case contract.PostCheck:
		out.Progress.Total = cmp.Or(t.Total, labels)
	case contract.PostProve:
		out.Progress.Total = cmp.Or(t.Total, labels*post.LabelSize)
		if i, ok := v.index[t.Node]; ok && t.Deadline != nil && t.Ended == nil && f.steps[i].Publish > 0 {
			out.Deadline = timestamppb.New(atxDue(f.calendarOf(t.Node), f.steps[i].Publish, f.now))
		}
	}
	if t.State == contract.TaskStateCompleted { // it may have ended before its first heartbeat
		out.Progress.Done = out.Progress.Total
	}
	return out
}

// stateOf returns the state of a task. That of a lost worker stays assigned, but waits.
func (f *facts) stateOf(t *activation.Task) string {
	switch {
	case t.State == contract.TaskStateCompleted:
		return "done"
	case t.Cancelled():
		return "cancelled"
	case t.State == contract.TaskStateFailed:
		return "failed"
	case t.Heartbeat != nil && f.now.Sub(*t.Heartbeat) < contract.WorkerTimeout:
		return running
	}
	return waiting
}

func (v *Inventory) worker(w *activation.Worker) *pb.Worker {
	out := &pb.Worker{Name: w.Name, Place: workerName(w.Place), Devices: w.Devices, Temperatures: w.Temperatures}
	if v.facts.now.Sub(w.Seen) > contract.WorkerTimeout {
		out.UnavailableSince = timestamppb.New(w.Seen)
		out.Temperatures = nil
	}
	for _, t := range v.queue {
		if t.Worker != w.Name {
			continue
		}
		out.Running++
		switch t.Kind {
		case contract.PostInit.String():
			out.LabelsPerSecond += t.Progress.PerSecond
		case contract.PostProve.String():
			out.BytesPerSecond += t.Progress.PerSecond
		}
	}
	return out
}
