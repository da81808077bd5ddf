package farm

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// unit is the size of a unit on mainnet.
const unit = 64 << 30

// stateWith returns a farm with empty disks at some places, each with room for some units.
func stateWith(units uint64, places ...string) *State {
	s := &State{Now: time.Unix(1e9, 0), Unit: unit, Measured: make(map[string]Measured)}
	for _, name := range places {
		place := contract.ParsePlace(name)
		s.Disks = append(s.Disks, Disk{
			Name: name, Place: place, Worker: place.Worker, Mounted: true, Seen: s.Now, Capacity: units * unit,
		})
		s.Measured[name] = Measured{
			Costs: []contract.ProofCost{{ReadRate: 2e8, HashRate: 500, ScanRate: 4e9, Cores: 32}},
		}
	}
	return s
}

func racks(workers, disks int) (places []string) {
	for i := range workers * disks {
		places = append(places, fmt.Sprintf("rack%d:d%d", i/disks, i%disks))
	}
	return places
}

func (s *State) withForecast(gap time.Duration) *State {
	params := network.Mainnet()
	params.Poet.CycleGap = gap
	s.Outlook = &outlook.Node{Network: &params, Schedules: schedule.Only(&params)}
	return s
}

func (s *State) disk(name string) *Disk { return DiskAt(s.Disks, Location{Disk: name}) }

func (s *State) request(count int, r Request) {
	for range count {
		n := len(s.Requests) + 1
		r.Node = wire.NodeID{byte(n), byte(n >> 8)}
		s.Requests = append(s.Requests, r)
	}
}

// drain adds the moves of some identities of one unit.
func (s *State) drain(name string, count int) {
	from := s.disk(name)
	from.Draining = true
	s.request(count, Request{
		Units: 1, At: from.Location(), SourceDisk: name, DataUnits: 1, Complete: true, Finished: true,
	})
}

// places returns the place or the obstacle of each request.
func (s *State) places() (places []string) {
	for _, placement := range Place(s).Placements {
		if placement.HasDisk() {
			places = append(places, placement.Place)
		} else {
			places = append(places, string(placement.Obstacle)+" "+placement.Place)
		}
	}
	return places
}

func count(places []string) map[string]int {
	counts := make(map[string]int)
	for _, place := range places {
		counts[place]++
	}
	return counts
}

func TestPlace_KeepsEveryWorkerBusy(t *testing.T) {
	s := stateWith(9, "a:1", "a:2", "a:3", "b:1")
	s.disk("b:1").Units = 6
	s.request(4, Request{Units: 1})
	before := slices.Clone(s.Disks)
	require.Equal(t, []string{"a:1", "b:1", "a:2", "b:1"}, s.places())
	require.Equal(t, before, s.Disks)

	slow := s.disk("a:1").Location()
	s.Requests = []Request{{Units: 1}, {Units: 1, Reserved: 1, At: slow, Target: slow}}
	require.Equal(t, []string{"b:1", "a:1"}, s.places(), "the idle worker gets the last task")

	s.disk("b:1").Seen = s.Now.Add(-contract.WorkerTimeout)
	require.Equal(t, "a", contract.ParsePlace(s.places()[0]).Worker, "a lost worker gets nothing")
}

func TestPlace_GivesFreeSpaceByPriority(t *testing.T) {
	s := stateWith(2, "a:old", "a:new")
	s.request(1, Request{Units: 1})
	s.drain("a:old", 1)
	s.request(1, Request{Units: 1, Finished: true, IsRecovery: true, Placement: "a:old"})
	require.Equal(t, []string{"no_space ", "a:new", "a:new"}, s.places())
}

func TestPlace_CountsSharedFreeSpaceOnce(t *testing.T) {
	s := stateWith(3, "a:1", "b:1")
	for i := range s.Disks {
		s.Disks[i].Status.FileSystem = "shared"
		s.Disks[i].Served = true
	}
	ShareSpace(s.Disks)
	s.request(4, Request{Units: 1})
	require.Equal(t, []string{"a:1", "b:1", "a:1", "no_space "}, s.places())
}

func TestPlace_CountsACopyThatNoScanHasFound(t *testing.T) {
	s := stateWith(1, "a:old", "a:new")
	s.drain("a:old", 2)
	s.Requests[1].Target = s.disk("a:new").Location()
	require.Equal(t, []string{"no_space ", "a:new"}, s.places())
}

func TestPlace_PairsTheDisksOfADrain(t *testing.T) {
	s := stateWith(9, "old:1", "old:2", "new:1", "new:2")
	s.disk("new:2").Units = 5
	s.drain("old:1", 2)
	s.drain("old:2", 2)
	require.Equal(t, []string{"new:1", "new:1", "new:2", "new:2"}, s.places())
}

func TestPlace_PrefersAnotherWorkerAfterAFailure(t *testing.T) {
	s := stateWith(9, "a:1", "b:1", "c:1")
	s.disk("c:1").Units = 8
	s.request(2, Request{Units: 1, ReturnedBy: []string{"b", "a"}})
	require.Equal(t, []string{"c:1", "b:1"}, s.places())
}

func TestPlace_UsesTheInnermostDiskOfADirectory(t *testing.T) {
	s := stateWith(9, "a:outer", "a:inner")
	s.disk("a:outer").Status.Path = "/mnt"
	s.disk("a:inner").Status = contract.DiskStatus{Path: "/mnt/inner", System: true}
	for _, dir := range []string{"/mnt/inner/x", "/mnt/x", "/srv"} {
		s.request(1, Request{Units: 1, Dir: dir})
	}
	require.Equal(t, []string{"a:inner", "a:outer", "no_space "}, s.places())
}

func TestPlace_NamesTheObstacle(t *testing.T) {
	partition := contract.DiskStatus{Machine: "m", Device: "sda"}
	for expected, status := range map[string]contract.DiskStatus{
		"read_only a:new":   {ReadOnly: true},
		"system_disk a:new": {System: true},
		"same_device a:new": partition,
		"no_space ":         {ReadOnly: true, System: true},
	} {
		s := stateWith(9, "a:old", "a:new")
		s.disk("a:old").Status = partition
		s.disk("a:new").Status = status
		s.drain("a:old", 1)
		require.Equal(t, []string{expected}, s.places())
	}
}

func TestPlace_AcceptsLateProofsOnlyAsALastResort(t *testing.T) {
	s := stateWith(18*16, "fast:1", "slow:1").withForecast(12 * time.Hour)
	s.Measured["slow:1"].Costs[0].ReadRate = 5e7
	s.request(12, Request{Units: 16})
	result := Place(s)
	require.Equal(t, append(make([]bool, 11), true), result.Late)
	require.Equal(t, map[string]int{"fast:1": 9, "slow:1": 2}, count(s.places()[:11]))
}

func TestPlace_GivesALiarFewCopies(t *testing.T) {
	s := stateWith(99, append(racks(1, 50), "old:1", "honest:1")...)
	s.disk("honest:1").Units = 50
	s.drain("old:1", 2*MaxLead)
	onHonest := count(s.places())["honest:1"]
	require.LessOrEqual(t, (2*MaxLead-onHonest)-onHonest, MaxLead)
}

func TestMayStart_ChecksThePresentState(t *testing.T) {
	for name, c := range map[string]struct {
		change   func(*State)
		mayStart bool
	}{
		"unchanged":     {func(*State) {}, true},
		"full":          {func(s *State) { s.disk("a:1").Units = 16 }, false},
		"drained":       {func(s *State) { s.disk("a:1").Draining = true }, false},
		"other option":  {func(s *State) { s.Requests[0].Placement = "b" }, false},
		"within a lead": {func(s *State) { s.Owed = map[string]int{"a": MaxLead - 1} }, true},
		"too far ahead": {func(s *State) { s.Owed = map[string]int{"a": MaxLead} }, false},
		"ahead of a full worker": {func(s *State) {
			s.Owed = map[string]int{"a": MaxLead}
			s.disk("b:1").Units = 16
		}, true},
		"ahead of a slow disk": {func(s *State) {
			s.Owed = map[string]int{"a": MaxLead}
			s.withForecast(12 * time.Hour).Measured["b:1"].Costs[0].ReadRate = 1e6
		}, true},
	} {
		s := stateWith(16, "a:1", "b:1")
		s.request(1, Request{Units: 16})
		c.change(s)
		require.Equal(t, c.mayStart, MayStart(s, &s.Requests[0], s.disk("a:1").Location()), name)
	}
}

// 10,000 identities fill 20 TB disks. With a gap of 12 hours, half of them are late.
func BenchmarkPlace(b *testing.B) {
	for _, c := range []struct{ workers, disks int }{{12, 12}, {2, 72}} {
		for _, gap := range []time.Duration{12 * time.Hour, 60 * time.Hour} {
			s := stateWith(288, racks(c.workers, c.disks)...).withForecast(gap)
			s.request(10_000, Request{Units: 4})
			b.Run(fmt.Sprintf("%d workers, gap %v", c.workers, gap), func(b *testing.B) {
				for b.Loop() {
					Place(s)
				}
			})
		}
	}
}
