package monitor

import (
	"cmp"
	"fmt"
	"slices"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/post"
)

// diskState is a disk with what follows from the other rows.
type diskState struct {
	*pb.Disk
	row *activation.Disk
	// needed is set if an identity cannot prove without it. smeshing are those with complete data that work on ATXs.
	needed   bool
	smeshing []*activation.IdentityStep
}

func (f *facts) unitBytes() uint64 { return f.labels(1) * post.LabelSize }

// served reports whether the worker of a disk is running.
func (f *facts) served(d *activation.Disk) bool { return f.now.Sub(d.Seen) <= contract.WorkerTimeout }

func (v *Inventory) describeDisks() {
	f := v.facts
	v.work = new(pb.Work)
	v.disks = make(map[string]*diskState, len(f.disks))
	for i := range f.disks {
		d := f.disk(&f.disks[i])
		v.work.Disks = append(v.work.Disks, d)
		if twin := v.disks[f.disks[i].Name]; f.disks[i].Name != "" && (twin == nil || twin.Identities < d.Identities) {
			v.disks[f.disks[i].Name] = &diskState{Disk: d, row: &f.disks[i]}
		}
	}
}

func (f *facts) disk(d *activation.Disk) *pb.Disk {
	s, worker := &d.Status, workerName(d.Place.Worker)
	out := &pb.Disk{
		Place: placeOf(d), StorageWorker: worker, Name: d.Place.Disk, Path: s.Path, Device: s.Device,
		Size: s.Size, Free: s.Free, Room: d.Room(f.unitBytes()), ReadOnly: s.ReadOnly, Error: s.Error,
		Warning: cmp.Or(f.twinOf(d), s.Warning), Identities: d.Identities, Bytes: d.Units * f.unitBytes(),
		UnusedBytes: d.UnusedBytes,
	}
	switch {
	case !d.Mounted && s.Error == "":
		out.Error = "another disk is mounted in its place"
	case !f.served(d):
		out.Error = "its storage worker is not running, or was started without it"
		out.Room = 0
	}
	return out
}

// twinOf describes another place at which a disk with the same name is mounted; empty if there is none.
func (f *facts) twinOf(d *activation.Disk) string {
	for i := range f.disks {
		if o := &f.disks[i]; o.Name == d.Name && o.Place != d.Place && o.Mounted && f.served(o) {
			return fmt.Sprintf(`%s has the same file "disk" as %s; if one of them is a copy, delete that file there`,
				placeOf(d), placeOf(o))
		}
	}
	return ""
}

// locate adds the disk of an identity's data.
func (v *Inventory) locate(data *pb.Storage, s *activation.IdentityStep, details *activation.LocalDetails) {
	if d := v.disks[details.Disk]; d != nil {
		at := contract.ParsePlace(cmp.Or(details.Place, d.row.Place.String()))
		data.StorageWorker = workerName(at.Worker)
		data.Disk = at.Disk
		data.Directory = details.Dir
		if !s.Step.Silent() && s.Step != activation.StepNoKey && !s.Connected {
			d.needed = true
			if s.Units > 0 && s.Step != activation.StepStopped {
				d.smeshing = append(d.smeshing, s)
			}
		}
	}
}

// usableDisks returns a copy of the disks, in which those without a running worker have no room.
func (f *facts) usableDisks() []activation.Disk {
	disks := slices.Clone(f.disks)
	for i := range disks {
		if !f.served(&disks[i]) {
			disks[i].Capacity = 0
		}
	}
	return disks
}

// CheckPlacement returns an error for a placement that names no disk, not even a missing one.
func (v *Inventory) CheckPlacement(text string) error {
	if text == "" || slices.ContainsFunc(v.facts.disks, func(d activation.Disk) bool { return d.Place.Matches(text) }) {
		return nil
	}
	return fmt.Errorf(`the placement %.80q names no storage worker or disk that "smeshery node disks" lists`, text)
}

// placeData places all waiting data as the queue would. It counts the labels that can be initialized, and finds the
// data that has no room months before its turn.
func (v *Inventory) placeData() {
	f := v.facts
	v.planned = f.usableDisks()
	v.homeless = make(map[int64]bool)
	// Otherwise workers are missing, not disks.
	served := slices.ContainsFunc(f.disks, func(d activation.Disk) bool { return f.served(&d) })
	for _, moves := range []bool{true, false} {
		for i := range f.tasks {
			t := &f.tasks[i]
			drained := v.disks[t.Disk] != nil && v.disks[t.Disk].row.Draining
			if t.Kind == contract.PostInit && t.Ended == nil && moves == drained {
				v.homeless[t.ID] = !v.placeTask(t, moves) && served
			}
		}
	}
	// GPU workers are stopped at 0, but the search for a VRF nonce needs them after the last label, and a copy for a
	// file that cannot be read. So does a large repair.
	if slices.ContainsFunc(f.tasks, func(t activation.Task) bool {
		return (t.Kind == contract.PostInit || t.Kind == contract.PostRepair) && f.stateOf(&t) == running
	}) {
		v.work.LabelsToInitialize = max(1, v.work.LabelsToInitialize)
	}
}

// placeTask adds an initialization to the planned disks. It returns false if that lacks room.
func (v *Inventory) placeTask(t *activation.Task, moves bool) bool {
	f, identity, at := v.facts, v.Identity(t.Node), v.disks[t.Disk]
	waits := at == nil || at.Error != "" || identity.GetStorage().GetError() != ""
	if t.Disk != "" && !moves && waits && f.stateOf(t) != running { // damaged data has its error until it is complete
		return true // it waits for its disk
	}
	demand := activation.Demand{
		Units: t.Units, Dir: t.Dir, Placement: identity.GetOptions().GetPlacement(),
		At: activation.Location{Disk: t.Disk}, MovingTo: activation.Location{Disk: t.MovingTo}, Reserved: t.Reserved,
	}
	to := demand.Target(v.planned, v.planned, f.unitBytes(), f.now)
	if to == nil {
		return false
	}
	labels := f.labels(uint64(t.Units))
	done := t.Done
	switch complete := identity.GetStorage().GetComplete(); {
	case t.Disk == "":
		to.Units = to.Units + uint64(t.Units)
		done = 0
	case !moves:
		to.Units += uint64(t.Units - min(t.Units, t.Reserved))
		if complete {
			done = max(done, f.labels(uint64(identity.Units)))
		}
	case complete && at.row.CopiesTo(to, f.now):
		done = labels
		fallthrough
	default:
		if t.MovingTo != to.Name { // otherwise its room allows for the copy
			to.Units += uint64(t.Units)
		}
	}
	if !to.Status.ReadOnly {
		v.work.LabelsToInitialize += labels - min(labels, done)
	}
	return true
}

// unavailableDisks describes the disks that cannot be used. One that no worker reports matters only for its identities.
func (v *Inventory) unavailableDisks() (texts []string) {
	for i, d := range v.work.Disks {
		row := &v.facts.disks[i]
		state := v.disks[row.Name]
		needed := state != nil && state.needed && (state.row == row || row.Identities > 0)
		if d.Error != "" && (row.Status.Error != "" && v.facts.served(row) || needed) {
			texts = append(texts, d.Place+" ("+d.Error+")")
		}
	}
	return texts
}

// workerName leaves out the name that a node in one process has for its machine.
func workerName(name string) string {
	if name == "sole" {
		return ""
	}
	return name
}

// place returns the name of a disk or a directory, with that of its storage worker if it has one.
func place(worker, name string) string {
	if worker == "" {
		return name
	}
	return contract.Place{Worker: worker, Disk: name}.String()
}

func placeOf(d *activation.Disk) string { return place(workerName(d.Place.Worker), d.Place.Disk) }
