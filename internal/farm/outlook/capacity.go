package outlook

import (
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
)

// Capacity returns for each disk how many identities like added it can get, so that no gap of an ordinary epoch becomes
// too short. limits has the most for each disk. Hardware that was not measured counts with assumed speeds. A result
// above 15 may be up to an eighth too low, which keeps the search short.
func (n *Node) Capacity(disks []Disk, added Identity, limits []int) []int {
	counts := slices.Clone(limits)
	added.slowness = 1
	for _, s := range n.servers(disks) {
		if s.isGrowing(counts) {
			s.fit(added, counts, s.with(added, make([]int, len(disks))).lateDevices())
		}
	}
	return counts
}

// fit lowers the counts of new identities until they make no device late.
func (s *server) fit(added Identity, counts []int, wasLate []bool) {
	for reduced := true; reduced; {
		reduced = s.isGrowing(counts) && s.reduce(counts, wasLate, s.with(added, counts).lateDevices())
	}
}

// isGrowing reports whether any disk of the server gets identities.
func (s *server) isGrowing(counts []int) bool {
	return slices.ContainsFunc(s.devices, func(d *device) bool {
		return slices.ContainsFunc(d.disks, func(disk int) bool { return counts[disk] > 0 })
	})
}

// reduce takes new identities from the devices that are late, and reports whether it has taken any. If such a device
// has none, and was in time before, the other devices have taken its cores.
func (s *server) reduce(counts []int, wasLate, isLate []bool) (reduced bool) {
	lacksCores := false
	for i, d := range s.devices {
		if isLate[i] {
			reduced = d.reduce(counts) || reduced
			lacksCores = lacksCores || !wasLate[i]
		}
	}
	if reduced || !lacksCores {
		return reduced
	}
	for _, d := range s.devices {
		reduced = d.reduce(counts) || reduced
	}
	return reduced
}

// reduce lowers the highest count of the device's disks, unless that is 0.
func (d *device) reduce(counts []int) bool {
	const steps = 8
	disk := slices.MaxFunc(d.disks, func(a, b int) int { return counts[a] - counts[b] })
	if counts[disk] == 0 {
		return false
	}
	counts[disk] -= max(1, counts[disk]/steps)
	return true
}

// with returns the server before an ordinary epoch, with further identities on each disk.
func (s *server) with(added Identity, counts []int) *server {
	grown := &server{
		Node: s.Node, model: s.model, now: s.Network.Clock().Genesis, cpu: s.cpu, nonces: s.nonces, repeats: true,
	}
	for _, d := range s.devices {
		identities := slices.Clone(d.identities)
		for _, disk := range d.disks {
			identities = append(identities, slices.Repeat([]Identity{added}, counts[disk])...)
		}
		for i, name := range s.schedulesOf(identities, d.Rate) {
			id := &identities[i]
			*id = Identity{Units: id.Units, Pending: anyFutureEpoch, slowness: id.slowness}
			id.State.Option = name
		}
		grown.devices = append(grown.devices, &device{Device: d.Device, identities: identities})
	}
	return grown
}

// schedulesOf returns the names of the schedules that the identities of a device have, or would get. It moves none,
// because that can cost an epoch.
func (s *server) schedulesOf(identities []Identity, rate float64) []string {
	usable := s.Schedules.Usable()
	division := s.Division(Pace{Rate: rate})
	for i := range identities {
		id := &identities[i]
		current, isChosen := s.Schedules.Chosen(&id.State)
		if !isChosen {
			current, _ = s.Schedules.Settled(&id.State) // a new identity has none, and so is unassigned
		}
		division.Identities = append(division.Identities, forecast.Identity{
			Units: id.Units, Slowness: id.slowness, Fixed: true,
			Schedule: slices.IndexFunc(usable, func(u schedule.Schedule) bool { return u.Name == current.Name }),
		})
	}
	names := make([]string, len(identities))
	for i, assigned := range s.model.Divide(division).Schedules {
		if assigned != forecast.Unassigned {
			names[i] = usable[assigned].Name
		}
	}
	return names
}

// lateDevices reports for each device whether one of its gaps has a negative margin.
func (s *server) lateDevices() (late []bool) {
	for _, margin := range s.leastMargins() {
		late = append(late, margin < 0)
	}
	return late
}

// leastMargins returns for each device the margin of its worst gap.
func (s *server) leastMargins() []time.Duration {
	least := slices.Repeat([]time.Duration{forecast.Never}, len(s.devices))
	proofs, windows := s.nextProofs()
	ordered := s.inGapOrder(proofs)
	for _, w := range windows {
		for i, margin := range s.newGap(ordered, w).estimate(s.cpu, s.nonces).margins {
			least[i] = min(least[i], margin)
		}
	}
	return least
}
