package farm

import (
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/pkg/wire"
)

// forecast tells whether proofs would be late with a request's data on a disk. With a nil forecast, none would.
type forecast struct{ placement *outlook.Placement }

// newForecast leaves out the identities that have a request, because those are added where they are placed.
func newForecast(state *State) *forecast {
	if state.Outlook == nil {
		return nil
	}
	hasRequest := make(map[wire.NodeID]bool, len(state.Requests))
	for i := range state.Requests {
		hasRequest[state.Requests[i].Node] = true
	}
	disksOf := func(worker string) (disks []outlook.Disk) {
		for i := range state.Disks {
			if disk := &state.Disks[i]; disk.Worker == worker && disk.Available() {
				disks = append(disks, state.describe(disk, hasRequest))
			}
		}
		return disks
	}
	return &forecast{state.Outlook.NewPlacement(disksOf)}
}

func (s *State) describe(disk *Disk, omitted map[wire.NodeID]bool) outlook.Disk {
	measured := s.Measured[disk.Name]
	described := outlook.Disk{
		Name: disk.Name, Worker: disk.Worker, Device: disk.Status.Device,
		Costs: measured.Costs, Provers: measured.Provers,
	}
	for _, prover := range s.Provers[disk.Name] {
		if !omitted[prover.Node] {
			described.Identities = append(described.Identities, prover)
		}
	}
	return described
}

func (f *forecast) isLate(r *Request, disk *Disk) bool {
	return f != nil && f.placement.IsLate(additionOf(r, disk))
}

func (f *forecast) isKnownLate(r *Request, disk *Disk) bool {
	return f != nil && f.placement.IsKnownLate(additionOf(r, disk))
}

func (f *forecast) add(r *Request, disk *Disk) {
	if f != nil {
		f.placement.Add(additionOf(r, disk))
	}
}

func additionOf(r *Request, disk *Disk) outlook.Addition {
	return outlook.Addition{Worker: disk.Worker, Disk: disk.Name, Units: r.Units, Schedule: r.Schedule}
}
