package outlook

import (
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/pkg/network"
)

// MaxPlannedSchedules is the most schedules that a plan has.
const MaxPlannedSchedules = 8

// anyFutureEpoch stands for an ordinary epoch, in forecasts that are made for the time of genesis.
const anyFutureEpoch = 3

// Hardware is a farm of equal servers with equal disks. Its counts must be positive, and Nonces may be 0.
type Hardware struct {
	// Disks is counted per server, Identities per disk, and Units per identity.
	Servers, Disks, Identities int
	Units                      uint32
	// CPU describes one server, with its share of the k2pow workers.
	CPU forecast.CPU
	// Nonces is a fixed number; with 0 the storage workers choose.
	Nonces uint32
	// DiskRate is the bytes that a disk reads or writes in a second, and LabelRate those that the farm computes.
	DiskRate, LabelRate float64
}

// Plan is the outlook of some Hardware.
type Plan struct {
	// Bytes is the size of all data, and Initializing the time to compute it.
	Bytes        float64
	Initializing time.Duration
	// Schedules are the planned schedules. Gaps has a disk's gap for each of them that auto gives identities.
	Schedules []schedule.Schedule
	Gaps      []Gap
}

// Fits reports whether no margin is negative.
func (p *Plan) Fits() bool {
	return !slices.ContainsFunc(p.Gaps, func(g Gap) bool { return g.Margin < 0 })
}

// PlanWith returns the plan for one or more schedules with different names. It makes up the measurements of one server
// with this hardware, divides its identities among the schedules, and forecasts its gaps as for a real node.
func PlanWith(params *network.Params, h *Hardware, schedules []schedule.Schedule) Plan {
	node := &Node{Network: params, Schedules: schedule.Set{All: slices.Clone(schedules)}}
	node.Schedules.All[0].PoETs = []string{"any"} // otherwise it is not usable
	identities := slices.Repeat([]Identity{{Units: h.Units, Pending: anyFutureEpoch}}, h.Identities)
	rehearsal := contract.ProofCost{
		ReadRate: uint64(h.DiskRate), Nonces: h.Nonces,
		Cores: uint32(h.CPU.Cores), HashRate: uint64(h.CPU.HashRate), ScanRate: uint64(h.CPU.ScanRate),
	}
	// The rate of k2pow workers is taken only from proofs, so one proof is made up, too.
	earlierProof := contract.ProofCost{Passes: 1, RemoteHashRate: uint64(h.CPU.RemoteHashRate)}
	disk := Disk{Identities: identities, Costs: []contract.ProofCost{rehearsal, earlierProof}}
	disks := slices.Repeat([]Disk{disk}, h.Disks)
	model := forecast.New(params.Post)
	division := node.Division(node.Paces(disks)[0])
	unassigned := forecast.Identity{Units: h.Units, Schedule: forecast.Unassigned}
	division.Identities = slices.Repeat([]forecast.Identity{unassigned}, h.Identities)
	for i, s := range model.Divide(division).Schedules {
		identities[i].State.Option = schedules[s].Name // the disks share them
	}
	bytes := model.Bytes(h.Units) * float64(h.Identities) * float64(h.Disks) * float64(h.Servers)
	// A storage worker writes one identity at a time.
	seconds := bytes / min(h.LabelRate, float64(h.Servers)*h.DiskRate)
	return Plan{
		Bytes: bytes, Initializing: time.Duration(min(seconds, 10*forecast.Never.Seconds()) * float64(time.Second)),
		Schedules: schedules, Gaps: node.Forecast(disks, params.Clock().Genesis)[0].Gaps,
	}
}

// Plans tries the network's schedule, and then more and more with its gap, until one plan fits or no further gap has
// room. Their phases are spread over the rest of the epoch, since earlier ones lower the identities' tick height.
func Plans(n *network.Params, h *Hardware) (tried []Plan) {
	rest := (&Node{Network: n}).epoch() - n.Poet.PhaseShift
	most := min(MaxPlannedSchedules, h.Identities, int(rest/max(n.Poet.CycleGap, 1)))
	for count := 1; count <= max(most, 1); count++ {
		schedules := schedule.Only(n).All
		for i := 1; i < count; i++ {
			s := schedule.Schedule{Name: fmt.Sprint("phase-", i+1), PoetParams: n.Poet}
			s.PhaseShift += (rest * time.Duration(i) / time.Duration(count)).Truncate(time.Second)
			schedules = append(schedules, s)
		}
		plan := PlanWith(n, h, schedules)
		tried = append(tried, plan)
		if plan.Fits() {
			break
		}
	}
	return tried
}
