package monitor

import (
	"cmp"
	"context"
	"encoding/hex"
	"sync"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// facts are the rows from which an Inventory follows.
type facts struct {
	network   *network.Params
	schedules schedule.Set
	now       time.Time
	earnings  *earnings

	// actions is how many had ended before the other rows were read.
	actions   int64
	steps     []activation.IdentityStep
	details   []activation.LocalDetails
	scheduled map[wire.NodeID]activation.IdentitySchedule
	copies    activation.KeyCopies
	keys      map[wire.NodeID]bool
	tasks     []activation.Task
	workers   []activation.Worker
	disks     []activation.Disk
	datasets  []activation.Dataset
	measured  map[string]activation.Measured
	incidents []activation.Incident
	refused   []activation.UnknownPostService
}

func (f *facts) read(ctx context.Context, q store.Querier) error {
	var errs [11]error
	f.actions, errs[10] = activation.EndedActions(ctx, q)
	f.steps, errs[0] = activation.Steps(ctx, q)
	f.copies, errs[1] = activation.CountKeys(ctx, q)
	f.tasks, errs[2] = activation.RecentTasks(ctx, q)
	f.workers, errs[3] = activation.Workers(ctx, q)
	f.incidents, errs[4] = activation.Incidents(ctx, q, f.network.Epoch(f.network.EffectiveGenesis()+1))
	f.details, errs[5] = activation.AllLocalDetails(ctx, q)
	f.keys = f.copies.Any()
	f.addStepless()
	f.refused, errs[6] = activation.UnknownPostServices(ctx, q)
	errs[7] = f.readCopies(ctx, q)
	f.scheduled, errs[8] = activation.Schedules(ctx, q)
	f.measured, errs[9] = activation.Measurements(ctx, q)
	return cmp.Or(errs[:]...)
}

func (f *facts) labels(units uint64) uint64 { return units * f.network.Post.LabelsPerUnit }

// Inventory has the node's identities and their work.
type Inventory struct {
	facts *facts
	// identities are in the order of facts.steps; index has their positions.
	identities []*pb.Identity
	index      map[wire.NodeID]int
	sorted     sync.Map // []*pb.Identity by order
	totals     *pb.Totals
	// steps are those of all identities, if they are few.
	steps []*pb.IdentityStep
	// followers counts the smeshing identities by the name of their schedule; inUse is for SchedulesInUse.
	followers map[string]uint32
	inUse     []schedule.Schedule
	// work has neither Queue nor Copies; their pages are from queue and copies.
	work     *pb.Work
	queue    []*pb.Task
	copies   []*pb.Copy
	problems []problem
	// disks are by their names in the queue. homeless are the initializations for which no disk has room.
	disks    map[string]*diskState
	homeless map[int64]bool
	// planned are the disks when all open initializations are done.
	planned []activation.Disk
	// devices have the forecasts of the disks.
	devices  []*outlook.Device
	activity activity
}

// newInventory does no I/O.
func newInventory(f *facts) *Inventory {
	v := &Inventory{
		facts: f, identities: make([]*pb.Identity, len(f.steps)), index: make(map[wire.NodeID]int, len(f.steps)),
	}
	for i := range f.steps {
		s := &f.steps[i]
		// Without any key, activation is unavailable.
		if len(f.keys) > 0 && !f.keys[s.Node] && !s.Step.Silent() && s.Step != activation.StepPending {
			s.Step = activation.StepNoKey
			s.Message = ""
			s.Unavailable = false
		}
		labels := f.labels(uint64(s.Units))
		v.index[s.Node], v.identities[i] = i, &pb.Identity{
			Id: hex.EncodeToString(s.Node[:]), Name: s.Name, State: stateOf(s.Step),
			Since: timestamppb.New(s.Since), Units: s.Units,
			Data:   &pb.Progress{Done: labels, Total: labels},
			Weight: f.earnings.weights[s.Node], Eligibilities: f.earnings.slots[f.earnings.epoch].of[s.Node],
			Income:     f.earnings.income.identities[s.Node],
			LastReward: f.earnings.lastRewards[s.Node], NextDeadline: deadlineOf(f.calendarOf(s.Node), s, f.now),
		}
	}
	v.describeDisks()
	v.activity = v.observe()
	v.addDetails()
	v.addSchedules()
	v.planWork()
	v.describeCopies()
	v.findProblems()
	v.sum()
	return v
}

// Identity returns a local identity; nil for others.
func (v *Inventory) Identity(id wire.NodeID) *pb.Identity {
	if i, ok := v.index[id]; ok {
		return v.identities[i]
	}
	return nil
}
