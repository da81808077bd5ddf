package schedules

import (
	"context"
	"flag"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/farmsim"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	hardDisk, perDisk = 200e6, 16
	day               = 24 * time.Hour
)

// secondGap is the gap of a community PoET. With 12 hours, the margins are less than a second pass over the data
// takes, so an identity loses an epoch once or twice a year (docs/operations/planning.md).
var secondGap = flag.Duration("second-gap", 24*time.Hour, "cycle gap of the second schedule in the run of 26 epochs")

var cores32 = forecast.CPU{Cores: 32, HashRate: 500, ScanRate: 4e9}

// simulation is a server of mainnet with 12 disks, auto and a second phase at 288 hours, in virtual time. The scheduler
// of proofs, the division, the calendar and the forecast are real. The hardware, the rehearsals, the rows and the steps
// between two proofs are simulated; PoETs are punctual.
type simulation struct {
	Store
	atx.Calendar
	server *farmsim.Server
	disks  []*simulatedDisk

	mu       sync.Mutex
	all      []identity
	measured map[string]farm.Measured
	divided  time.Time
	// published has the epochs of each identity's ATXs; least is the least time from a proof to the end of its gap.
	published [][]wire.EpochID
	least     time.Duration
	// warned is the first shortage before a gap, at the time warnedAt. late is set if late proofs were ever expected.
	warned   outlook.Shortage
	warnedAt time.Time
	late     bool
}

type simulatedDisk struct {
	*farmsim.Disk
	rate float64
	// read is the time of reading at the end of its last proof.
	read time.Duration
}

func newSimulation(lateGap time.Duration) *simulation {
	n := network.Mainnet()
	n.Genesis.Time = time.Now()
	s := &simulation{
		Store:    Store{Network: &n, Set: schedule.Only(&n, "https://default.example"), Now: time.Now},
		Calendar: atx.CalendarOf(&n), server: farmsim.NewServer(n.Post, cores32),
		measured: make(map[string]farm.Measured), least: forecast.Never,
	}
	late := schedule.Schedule{Name: "late", PoetParams: n.Poet, PoETs: []string{"https://late.example"}}
	late.PhaseShift, late.CycleGap = 288*time.Hour, lateGap
	s.Set.All, s.Set.Option = append(s.Set.All, late), schedule.Auto
	for range 12 {
		d := &simulatedDisk{Disk: s.server.AddDisk(hardDisk), rate: hardDisk}
		s.disks = append(s.disks, d)
		s.all = append(s.all, slices.Repeat([]identity{{device: d.Name, disk: d.Name, units: 16}}, perDisk)...)
	}
	s.published = make([][]wire.EpochID, len(s.all))
	return s
}

func (s *simulation) locked(f func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// setRate changes the first disk at a time.
func (s *simulation) setRate(at time.Time, rate float64) {
	time.AfterFunc(time.Until(at), func() { s.locked(func() { s.disks[0].rate = rate; s.disks[0].SetRate(rate) }) })
}

// run returns at the end of an epoch. The first ATXs are published in epoch 1.
func (s *simulation) run(t *testing.T, last wire.EpochID) {
	ctx, cancel := context.WithDeadline(t.Context(), s.PublishEnds(last))
	defer cancel()
	var running sync.WaitGroup
	running.Go(func() { s.watch(ctx) })
	for n := range s.all {
		running.Go(func() {
			for previous := wire.EpochID(0); ctx.Err() == nil; {
				previous = s.smesh(ctx, n, previous)
			}
		})
	}
	running.Wait()
}

// smesh leads an identity through a publish epoch, and returns that. Identities act at different milliseconds, so
// that each run is the same.
func (s *simulation) smesh(ctx context.Context, n int, previous wire.EpochID) wire.EpochID {
	i := &s.all[n]
	await := func(at time.Time) bool {
		return actor.Sleep(ctx, max(time.Until(at), 0)+time.Duration(n+1)*time.Millisecond) == nil
	}
	var plan atx.Plan
	var window schedule.Window
	for plan.Wait = true; plan.Wait; {
		if !await(plan.WaitUntil) {
			return previous
		}
		s.locked(func() {
			s.divide(i)
			next := s.Set.Next(&i.state)
			if plan = i.state.Plan(next.Calendar(s.Network), time.Now(), previous); !plan.Wait {
				i.stored.Pending, i.state.Assigned, i.state.Last = plan.Publish, next.Name, schedule.Challenge{
					Publish: plan.Publish, Schedule: next.Name, PhaseShift: next.PhaseShift, CycleGap: next.CycleGap,
				}
				window = s.Set.Window(s.Network, &i.state, plan.Publish)
			}
		})
	}
	if await(window.Opens.Add(5 * time.Minute)) { // for the PoET's proof
		s.prove(ctx, n, plan.Publish, window.Closes)
	}
	s.locked(func() { i.stored.Pending = 0 })
	return plan.Publish
}

// divide divides the disks for an identity that would skip an epoch, and otherwise less often than a node does.
func (s *simulation) divide(i *identity) {
	plan := i.state.Plan(s.Set.Next(&i.state).Calendar(s.Network), time.Now(), 0)
	skips := plan.Registration > s.EpochAt(time.Now())
	if age := time.Since(s.divided); age < time.Second || !skips && age < 6*time.Hour {
		return
	}
	s.divided = time.Now()
	d := s.newDivider(s.all, s.measured)
	for _, ids := range byDevice(s.all) {
		d.divide(ids)
	}
}

// prove retries until the epoch ends.
func (s *simulation) prove(ctx context.Context, n int, publish wire.EpochID, due time.Time) {
	ctx, cancel := context.WithDeadline(ctx, s.PublishEnds(publish))
	defer cancel()
	disk, proof := s.disks[n/perDisk], farmsim.Proof{Seed: uint64(publish)<<16 | uint64(n), Units: 16, Deadline: due}
	cost, err := disk.Prove(ctx, proof)
	for ; err != nil; cost, err = disk.Prove(ctx, proof) {
		if actor.Sleep(ctx, 6*time.Hour) != nil {
			return
		}
	}
	s.locked(func() { s.record(disk, &cost); disk.read = disk.Stats().Reading })
	_ = actor.Sleep(ctx, 5*time.Minute) // for the ATX
	s.locked(func() { s.published[n], s.least = append(s.published[n], publish), min(s.least, time.Until(due)) })
}

// record keeps what read.Measurements returns.
func (s *simulation) record(d *simulatedDisk, c *postdata.Cost) {
	cpu := &c.Rates.CPU
	costs := []contract.ProofCost{{
		Bytes: c.Bytes, Passes: c.Passes, Nonces: c.Nonces, ReadRate: uint64(c.Rates.Read),
		Cores: uint32(cpu.Cores), HashRate: uint64(cpu.HashRate), ScanRate: uint64(cpu.ScanRate),
	}}
	room := map[bool]int{true: 2, false: 8}
	room[costs[0].IsRehearsal()]--
	for _, c := range s.measured[d.Name].Costs {
		room[c.IsRehearsal()]--
		if room[c.IsRehearsal()] >= 0 {
			costs = append(costs, c)
		}
	}
	s.measured[d.Name] = farm.Measured{Costs: costs}
}

// watch rehearses between gaps, and forecasts after each rehearsal and every third hour of a gap.
func (s *simulation) watch(ctx context.Context) {
	var rehearsed time.Time
	for ok := true; ok; ok = actor.Sleep(ctx, 3*time.Hour) == nil {
		proving := s.server.Scheduler.Proving()
		if !proving && time.Since(rehearsed) < outlook.RehearsalInterval(14*day) {
			continue
		}
		s.locked(func() {
			for _, d := range s.disks {
				if !proving && d.rate > 0 {
					rehearsed = time.Now()
					s.record(d, &postdata.Cost{Rates: postdata.Rates{CPU: cores32, Read: d.rate}})
				}
			}
			s.forecast()
		})
	}
}

func (s *simulation) forecast() {
	var disks []outlook.Disk
	for n, d := range s.disks {
		disk := outlook.Disk{Name: d.Name, Costs: s.measured[d.Name].Costs}
		progress := (d.Stats().Reading - d.read).Seconds() * d.rate
		for _, i := range s.all[n*perDisk:][:perDisk] {
			id := outlook.Identity{Units: i.units, State: i.state, Pending: i.stored.Pending}
			if id.Pending > 0 && time.Now().After(s.Set.Window(s.Network, &i.state, id.Pending).Opens) {
				id.Read, progress = progress, 0 // they are equal, so any of them may be the one that reads
			}
			disk.Identities = append(disk.Identities, id)
		}
		if d.rate > 0 && !s.divided.IsZero() {
			disks = append(disks, disk)
		}
	}
	devices := (&outlook.Node{Network: s.Network, Schedules: s.Set}).Forecast(disks, time.Now())
	s.late = s.late || outlook.Short(devices, func(g *outlook.Gap) bool { return g.Late > 0 }).Devices > 0
	if s.warned.Devices == 0 {
		s.warned = outlook.Short(devices, func(g *outlook.Gap) bool { return g.Opens.After(time.Now()) })
		s.warnedAt = time.Now()
	}
}

// requirePublished requires that the identities from one on have an ATX in each epoch.
func (s *simulation) requirePublished(t *testing.T, from int, last wire.EpochID) {
	t.Helper()
	var each []wire.EpochID
	for epoch := range last {
		each = append(each, epoch+1)
	}
	for n := from; n < len(s.all); n++ {
		require.Equal(t, each, s.published[n], "identity %d", n)
	}
}

func TestEpochs_AllIdentitiesPublishInEach(t *testing.T) {
	needs.Time(t)
	synctest.Test(t, func(t *testing.T) {
		s := newSimulation(*secondGap)
		s.run(t, 26)
		t.Logf("%d ATXs; the last one of any gap came %v before its end", len(slices.Concat(s.published...)), s.least)
		s.requirePublished(t, 0, 26)
		require.Zero(t, s.warned)
		require.False(t, s.late)
	})
}

func TestEpochs_SlowDiskIsReportedThreeDaysAhead(t *testing.T) {
	needs.Time(t)
	synctest.Test(t, func(t *testing.T) {
		s := newSimulation(12 * time.Hour)
		s.setRate(s.RoundEnds(2).Add(-4*day), hardDisk/2)
		s.run(t, 3)
		require.Equal(t, 1, s.warned.Devices)
		require.Regexp(t, "^disk1 is .* short for .* schedule default .* 100 MB/s", s.warned.Detail)
		require.Contains(t, s.warned.Advice, "Move 4 identities of the disk to another disk")
		require.GreaterOrEqual(t, s.RoundEnds(2).Sub(s.warnedAt), 3*day)
		require.True(t, slices.ContainsFunc(s.published[:perDisk], func(e []wire.EpochID) bool { return len(e) < 3 }),
			"the warning was true")
		s.requirePublished(t, perDisk, 3)
		t.Logf("%v before the gap: %s. %s", s.RoundEnds(2).Sub(s.warnedAt), s.warned.Detail, s.warned.Advice)
	})
}

func TestEpochs_DeadDiskHarmsOnlyItsIdentities(t *testing.T) {
	needs.Time(t)
	synctest.Test(t, func(t *testing.T) {
		s := newSimulation(12 * time.Hour)
		s.setRate(s.RoundEnds(1).Add(3*time.Hour), 0)
		s.run(t, 3)
		require.Len(t, slices.Concat(s.published[:perDisk]...), 2)
		s.requirePublished(t, perDisk, 3)
		require.Zero(t, s.warned)
	})
}
