package outlook

import (
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
)

// Limits of a plan.
const (
	MaxPlannedSchedules = 8
	// MaxPlannedProofs is what a storage worker can hold.
	MaxPlannedProofs = 8000
)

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
	// YearlyReads is the bytes that the proofs of a disk read in a year.
	YearlyReads float64
}

// Fits reports whether no margin is negative.
func (p *Plan) Fits() bool {
	return !slices.ContainsFunc(p.Gaps, func(g Gap) bool { return g.Margin < 0 })
}

// PlanWith returns the plan for one or more schedules with different names.
func PlanWith(params *network.Params, h *Hardware, schedules []schedule.Schedule) Plan {
	s := h.server(params, schedules)
	s.forecast()
	bytes := s.model.Bytes(h.Units) * float64(h.Identities) * float64(h.Disks) * float64(h.Servers)
	// A storage worker writes one identity at a time.
	seconds := bytes / min(h.LabelRate, float64(h.Servers)*h.DiskRate)
	return Plan{
		Bytes: bytes, Initializing: time.Duration(min(seconds, 10*forecast.Never.Seconds()) * float64(time.Second)),
		Schedules: schedules, Gaps: s.devices[0].Gaps, YearlyReads: s.devices[0].YearlyReads,
	}
}

// Earning is the part of a disk whose proofs fit their gaps.
type Earning struct {
	Identities         int
	Bytes, YearlyReads float64
}

// Earning returns how much of each disk can earn with the schedules.
func (h *Hardware) Earning(params *network.Params, schedules []schedule.Schedule) Earning {
	fewer := *h
	if h.margin(params, schedules) < 0 {
		fewer.Identities = sort.Search(h.Identities-1, func(count int) bool {
			fewer.Identities = count + 1
			return fewer.margin(params, schedules) < 0
		})
	}
	if fewer.Identities == 0 {
		return Earning{}
	}
	plan := PlanWith(params, &fewer, schedules)
	return Earning{
		Identities: fewer.Identities, Bytes: plan.Bytes / float64(h.Disks*h.Servers), YearlyReads: plan.YearlyReads,
	}
}

// margin returns the margin of a disk's worst gap.
func (h *Hardware) margin(params *network.Params, schedules []schedule.Schedule) time.Duration {
	return h.server(params, schedules).leastMargins()[0]
}

// server makes up the measurements of one server with this hardware, and divides its identities among the schedules.
// Its gaps can then be forecast like those of a real node.
func (h *Hardware) server(params *network.Params, schedules []schedule.Schedule) *server {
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
	s := node.servers(disks)[0]
	s.now = params.Clock().Genesis
	s.repeats = true
	return s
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
