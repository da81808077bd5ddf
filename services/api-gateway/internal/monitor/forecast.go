package monitor

import (
	"cmp"
	"maps"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// forecastGaps has package outlook forecast the disks that can be used, and returns when their open proofs end.
func (v *Inventory) forecastGaps() (ends map[int64]time.Time) {
	f := v.facts
	open := make(map[wire.NodeID]*activation.Task)
	for i := range f.tasks {
		if t := &f.tasks[i]; t.Kind == contract.PostProve && t.Ended == nil {
			open[t.Node] = t
		}
	}
	var disks []outlook.Disk
	var shown []*pb.Disk
	for i := range f.disks {
		row := &f.disks[i]
		d := v.disks[row.Name]
		measured := f.measured[row.Name]
		if d == nil || d.row != row || d.Error != "" {
			continue
		}
		if len(measured.Costs) > 0 {
			d.Measured = timestamppb.New(measured.At)
		}
		disk := outlook.Disk{
			Name: d.Place, Worker: row.Worker, Device: row.Status.Device, Costs: measured.Costs,
			Provers: measured.Provers,
		}
		for _, s := range d.smeshing {
			disk.Identities = append(disk.Identities, f.nextProof(s, open[s.Node]))
		}
		disks = append(disks, disk)
		shown = append(shown, d.Disk)
	}
	node := &outlook.Node{Network: f.network, Schedules: f.schedules}
	v.devices = node.Forecast(disks, f.now)
	ends = make(map[int64]time.Time)
	for i, d := range v.devices {
		if d == nil {
			continue
		}
		out := shown[i]
		out.BytesPerSecond, out.Gaps = d.Rate, store.Column(d.Gaps, gapForecast)
		out.Cores = uint32(d.CPU.Cores)
		out.HashesPerSecond = d.CPU.HashRate
		out.RemoteHashesPerSecond = d.CPU.RemoteHashRate
		for _, g := range d.Gaps {
			maps.Copy(ends, g.Ends)
		}
	}
	return ends
}

// nextProof describes an identity on its way to its next proof. t is its open proof, or nil.
func (f *facts) nextProof(s *activation.IdentityStep, t *activation.Task) outlook.Identity {
	id := outlook.Identity{Node: s.Node, Units: s.Units, State: f.scheduled[s.Node].State}
	switch s.Step {
	case activation.StepWaitWindow, activation.StepRegister:
		id.Proved = max(s.Publish, 1) - 1
	case activation.StepWaitPoet, activation.StepProve:
		id.Pending = s.Publish
	default:
		id.Proved = s.Publish
	}
	if t != nil && s.Step == activation.StepProve {
		id.Task, id.Read = t.ID, min(float64(t.Done), float64(s.Units)*float64(f.unitBytes()))
		if t.Advanced != nil && f.now.Sub(*t.Advanced) < contract.WorkerTimeout { // others wait for their turn
			id.Speed = t.PerSecond
		}
	}
	return id
}

func gapForecast(g *outlook.Gap) *pb.GapForecast {
	return &pb.GapForecast{
		Schedule: g.Schedule, Gap: &pb.CycleGap{Opens: timestamppb.New(g.Opens), Closes: timestamppb.New(g.Closes)},
		Proofs: uint32(g.Proofs), Late: uint32(g.Late), Nonces: g.Nonces, Expected: timestamppb.New(g.Expected),
		Margin: durationpb.New(g.Margin), Advice: g.Advice.Text(),
	}
}

// forecastTasks sets ETA and Late of the tasks, which are in the order of facts.tasks. A proof for an ATX without a
// forecast, such as that of a post-service, is late when its gap has closed.
func (v *Inventory) forecastTasks(all []*pb.Task) {
	f, proofs := v.facts, v.forecastGaps()
	for i, end := range outlook.Ends(f.lanes(all), f.now) {
		t := all[i]
		row := &f.tasks[i]
		t.Late = t.Deadline != nil && end.After(t.Deadline.AsTime())
		at, ok := v.index[row.Node]
		if ok && row.Kind == contract.PostProve && row.Ended == nil && f.steps[at].Step == activation.StepProve {
			st := f.scheduled[row.Node].State
			end = proofs[row.ID]
			t.Late = cmp.Or(end, f.now).After(f.schedules.Window(f.network, &st, f.steps[at].Publish).Closes)
		}
		if !end.IsZero() {
			t.Progress.Eta = timestamppb.New(end)
		}
	}
}

// lanes lets the open tasks of a kind and a disk wait for each other. All initializations share the GPU workers.
func (f *facts) lanes(all []*pb.Task) []outlook.Task {
	queue := make([]outlook.Task, len(all))
	for i, t := range all {
		if p := t.Progress; t.Ended == nil {
			queue[i] = outlook.Task{Lane: t.Kind, Left: float64(p.Total - min(p.Done, p.Total)), Speed: p.PerSecond}
			if f.tasks[i].Kind != contract.PostInit {
				queue[i].Lane += " " + f.tasks[i].Disk
			}
		}
	}
	return queue
}

// checkGaps finds negative margins. Those of gaps with late tasks complete the problem of these tasks.
func (v *Inventory) checkGaps() {
	lateTasks := func(g *outlook.Gap) bool { return g.Late > 0 && len(g.Ends) > 0 }
	for i := range v.problems {
		if p := &v.problems[i]; p.Problem == problems.ProofsLate {
			if short := outlook.Short(v.devices, lateTasks); short.Devices > 0 {
				p.detail = short.Detail
				p.advice = short.Advice + " Move those whose proofs are late: `smeshery node work` lists them first."
			}
		}
	}
	short := outlook.Short(v.devices, func(g *outlook.Gap) bool {
		// A gap that has opened without a task waits for its PoETs, and that is no fault of the disk.
		return !lateTasks(g) && (len(g.Ends) > 0 || g.Opens.After(v.facts.now))
	})
	if short.Devices > 0 {
		p := problemAt(problems.DiskTooSlow, "", short.Detail)
		p.Value = float64(short.Devices)
		p.advice = short.Advice
		p.page = "/work"
		p.size = short.Devices
		v.problems = append(v.problems, p)
	}
}
