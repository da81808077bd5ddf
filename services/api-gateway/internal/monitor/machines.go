package monitor

import (
	"cmp"
	"maps"
	"slices"

	"github.com/fvbommel/sortorder"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

// Machine is all workers and disks that report under one name.
type Machine struct {
	// Name is valid in placements and actions, also for a node in one process.
	Name string
	// State is as in pb.StorageWorker.
	State   string
	Workers []*pb.Worker
	Disks   []*Disk
	Space   Space
	// Storage has the sums over its disks; nil without disks.
	Storage *pb.StorageWorker
	// Refusal is why the node does not accept one of its disks; empty if it accepts all.
	Refusal string
}

// Disk is a disk with what is on it.
type Disk struct {
	*pb.Disk
	// Residents are the identities whose data is placed on it, and Tasks are their open tasks.
	Residents []*pb.Identity
	Tasks     []*pb.Task
	// Copies are its directories that are unused or damaged.
	Copies []*pb.Copy
}

// Machines returns all machines in the natural order of their names.
func (v *FarmView) Machines() []*Machine { return v.machines }

// addMachines groups the disks and the workers by machine, and sums up the disks of each.
func (v *FarmView) addMachines() {
	byName := make(map[string]*Machine)
	machineNamed := func(name string) *Machine {
		if byName[name] == nil {
			byName[name] = &Machine{Name: name}
		}
		return byName[name]
	}
	for i, disk := range v.disksWithContents() {
		row := &v.rows.disks[i]
		v.addToMachine(machineNamed(row.Place.Worker), disk, row)
		v.space.add(disk.Disk, row.Status.FileSystem)
	}
	for i, worker := range v.work.Workers {
		row := &v.rows.workers[i]
		machine := machineNamed(cmp.Or(row.Place, row.Name))
		machine.Workers = append(machine.Workers, worker)
		machine.Refusal = cmp.Or(machine.Refusal, row.Refusal)
	}
	for name, server := range v.rows.servers {
		if server.IsExpected {
			machineNamed(name)
		}
	}
	for _, machine := range byName {
		machine.State = v.stateOf(machine)
		if machine.Storage != nil {
			machine.Storage.State = machine.State
		}
	}
	v.machines = slices.SortedFunc(maps.Values(byName), func(a, b *Machine) int {
		return sortorder.NaturalCompare(a.Name, b.Name)
	})
}

// MachineState returns the state of any machine, also of one that is not listed.
func (v *FarmView) MachineState(name string) string {
	if i := slices.IndexFunc(v.machines, func(m *Machine) bool { return m.Name == name }); i >= 0 {
		return v.machines[i].State
	}
	return v.stateOf(&Machine{Name: name})
}

func (v *FarmView) stateOf(machine *Machine) string {
	isUp := slices.ContainsFunc(machine.Workers, func(w *pb.Worker) bool { return w.UnavailableSince == nil })
	if machine.Storage != nil {
		isUp = machine.Storage.Running
	}
	barred, isBarred := v.rows.lockout(machine.Name)
	switch {
	case isBarred && (!isUp || barred.state == pb.WorkerRevoked):
		return barred.state
	case !isUp:
		return pb.WorkerSilent
	case machine.Storage.GetUnavailableDisks() > 0:
		return pb.WorkerDegraded
	default:
		return pb.WorkerRunning
	}
}

// lockout is why the node accepts no worker of a machine. Starting the worker does not help then.
type lockout struct {
	state, text string
	class       errclass.Class
}

var lockouts = map[enrollment.Access]lockout{
	enrollment.Revoked:         {pb.WorkerRevoked, "is revoked", errclass.WorkerRevoked},
	enrollment.NeedsInvitation: {pb.WorkerNeedsInvitation, "needs a new invitation", errclass.WorkerNotInvited},
	enrollment.Invited:         {pb.WorkerInvited, "has not used its invitation", errclass.WorkerNotJoined},
}

func (r *farmRows) lockout(machine string) (_ lockout, isBarred bool) {
	found, isBarred := lockouts[r.servers[machine].Access]
	return found, isBarred
}

// addToMachine also gives the disk the income of its identities in the current epoch.
func (v *FarmView) addToMachine(machine *Machine, disk *Disk, row *farm.Disk) {
	epoch := v.rows.earnings.epoch
	if machine.Storage == nil {
		machine.Storage = &pb.StorageWorker{Name: disk.StorageWorker, Income: sumIncomes(epoch, nil)}
		machine.Storage.Running = v.IsWorkerRunning(machine.Name)
		v.work.StorageWorkers = append(v.work.StorageWorkers, machine.Storage)
	}
	machine.Disks = append(machine.Disks, disk)
	machine.Space.add(disk.Disk, row.Status.FileSystem)

	sums := machine.Storage
	if disk.Identities > 0 {
		disk.Income = sumIncomes(epoch, disk.incomesIn(uint32(epoch)))
		sums.Income = sumIncomes(epoch, []*pb.Income{sums.Income, disk.Income})
	}
	v.addDueProofs(sums, row)
	sums.Disks++
	if disk.Error != "" && !disk.Replaced {
		sums.UnavailableDisks++
	}
	sums.Identities += disk.Identities
	sums.Bytes += disk.Bytes
	sums.FreeForData = machine.Space.Free
}

func (d *Disk) incomesIn(epoch uint32) (incomes []*pb.Income) {
	for _, identity := range d.Residents {
		if income := pb.IncomeOf(identity.Income, epoch); income != nil {
			incomes = append(incomes, income)
		}
	}
	return incomes
}

// disksWithContents returns the disks in the order of their rows.
func (v *FarmView) disksWithContents() (disks []*Disk) {
	copiesAt := make(map[string][]*pb.Copy)
	for _, dataCopy := range v.copies {
		copiesAt[dataCopy.Place] = append(copiesAt[dataCopy.Place], dataCopy)
	}
	byKey := make(map[diskKey]*Disk)
	for i, described := range v.work.Disks {
		row := &v.rows.disks[i]
		disk := &Disk{Disk: described, Copies: copiesAt[described.Place]}
		byKey[diskKey{row.Name, row.Place}] = disk
		disks = append(disks, disk)
	}
	v.addResidents(byKey)
	return disks
}

// addResidents gives each disk its identities and their tasks, in the order of the whole lists.
func (v *FarmView) addResidents(disks map[diskKey]*Disk) {
	homes := make(map[string]*Disk, len(v.identities)) // by the id of the identity
	for i := range v.rows.details {
		details := &v.rows.details[i]
		homes[v.Identity(details.Node).GetId()] = disks[v.diskWithData(details)]
	}
	for _, identity := range v.identities {
		home := homes[identity.Id]
		if home == nil {
			continue
		}
		home.Residents = append(home.Residents, identity)
		if identity.Storage.GetError() != "" && home.Error == "" {
			home.Unusable++
		}
	}
	for _, task := range v.queue {
		if home := homes[task.Identity]; home != nil {
			home.Tasks = append(home.Tasks, task)
		}
	}
}

// diskKey identifies a disk. Clones have the same name, and a missing disk has the same place as its replacement.
type diskKey struct {
	name  string
	place contract.Place
}

func (v *FarmView) diskWithData(details *activation.LocalDetails) diskKey {
	if disk := v.disks[details.Disk]; disk != nil && details.Place == "" { // an empty place stands for any
		return diskKey{details.Disk, disk.row.Place}
	}
	return diskKey{details.Disk, contract.ParsePlace(details.Place)}
}
