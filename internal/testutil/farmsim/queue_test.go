package farmsim

import (
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// placementTTL is how long a placement is used. Activation renews it for each task, which would take minutes here.
const placementTTL = 48 * time.Hour

// tryToTake is take without the wait; nil if no copy can begin.
func (d *drain) tryToTake(from *source) *identity {
	d.mu.Lock()
	defer d.mu.Unlock()
	if time.Since(d.placedAt) >= placementTTL {
		d.place()
	}
	for _, id := range from.identities {
		if id.target == nil && id.placed != nil && id.placed.copies == 0 {
			id.target = id.placed
			id.target.copies++
			return id
		}
	}
	return nil
}

// place has farm.Place choose the disks of the identities that are not copied yet. The caller holds the mutex.
func (d *drain) place() {
	d.placedAt = time.Now()
	state := &farm.State{
		Now: d.placedAt, Unit: uint64(d.bytes) / uint64(d.units), Outlook: d.outlook(),
		Measured: make(map[string]farm.Measured), Provers: make(map[string][]outlook.Identity),
	}
	targets := make(map[string]*target)
	for _, to := range d.targets {
		targets[addDisk(state, "new", to.Disk).Name] = to
	}
	var moving []*identity
	for _, from := range d.sources {
		home := addDisk(state, "old", from.Disk)
		home.Draining = true
		for _, id := range from.identities {
			if d.describe(state, id, home.Location()) {
				moving = append(moving, id)
			}
		}
	}
	for i, placement := range farm.Place(state).Placements {
		moving[i].placed = targets[placement.Disk]
	}
}

// describe adds an identity to a state, and reports whether it has a request there.
func (d *drain) describe(state *farm.State, id *identity, home farm.Location) (isMoving bool) {
	node := wire.NodeID{1, byte(id.seed >> 8), byte(id.seed >> 16)}
	request := farm.Request{
		Node: node, Units: d.units, Schedule: scheduleName(id.schedule), At: home, SourceDisk: home.Disk,
		DataUnits: d.units, Complete: true, Finished: true,
	}
	if id.target != nil {
		to := farm.DiskAt(state.Disks, farm.Location{Disk: "new:" + id.target.Name})
		to.UnusedUnits += uint64(d.units)
		request.Target = to.Location()
		request.Target.Dir = node.String()
		prover := outlook.Identity{Node: node, Units: d.units, State: schedule.State{Option: request.Schedule}}
		state.Provers[to.Name] = append(state.Provers[to.Name], prover)
	}
	if !id.isCopied {
		state.Requests = append(state.Requests, request)
	}
	return !id.isCopied
}

// addDisk adds an empty disk, whose speeds have been measured. The result is valid until the next call.
func addDisk(state *farm.State, worker string, disk *Disk) *farm.Disk {
	place := contract.Place{Worker: worker, Disk: disk.Name}
	state.Disks = append(state.Disks, farm.Disk{
		Name: place.String(), Place: place, Worker: worker, Mounted: true, Seen: state.Now,
		Capacity: unitsPerDisk * state.Unit,
	})
	state.Measured[place.String()] = farm.Measured{Costs: []contract.ProofCost{{
		ReadRate: hardDisk, Cores: uint32(cores32.Cores),
		HashRate: uint64(cores32.HashRate), ScanRate: uint64(cores32.ScanRate),
	}}}
	return &state.Disks[len(state.Disks)-1]
}

func (d *drain) outlook() *outlook.Node {
	params := network.Mainnet()
	node := &outlook.Node{Network: &params}
	for i := range schedules {
		next := schedule.Schedule{Name: scheduleName(i), PoetParams: params.Poet, PoETs: []string{"https://poet"}}
		next.PhaseShift = epoch - time.Duration(schedules-1-i)*epoch/schedules
		next.CycleGap = d.gap
		node.Schedules.All = append(node.Schedules.All, next)
	}
	return node
}

func scheduleName(i int) string { return fmt.Sprint("phase", i) }
