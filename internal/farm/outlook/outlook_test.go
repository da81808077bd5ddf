package outlook

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	mainnet   = network.Mainnet()
	opens     = atx.CalendarOf(&mainnet).RoundEnds(30)
	rehearsal = contract.ProofCost{ReadRate: 2e8, HashRate: 500, ScanRate: 4e9, Cores: 32}
)

// farm is a node whose second schedule has a phase in hours.
type farm struct {
	Node
	disks []Disk
}

// newFarm returns 12 disks with identities of 1 TiB that are registered for epoch 30: some on each schedule.
func newFarm(phase time.Duration, first, second int) *farm {
	f := &farm{Node: Node{&mainnet, schedule.Only(&mainnet, "a")}}
	other := schedule.Schedule{Name: "other", PoetParams: mainnet.Poet, PoETs: []string{"b"}}
	other.PhaseShift = phase * time.Hour
	f.Schedules.All = append(f.Schedules.All, other)
	for range 12 {
		ids := slices.Repeat([]Identity{{Units: 16, Pending: 30}}, first+second)
		for i := range second {
			ids[first+i].State.Option = other.Name
		}
		f.disks = append(f.disks, Disk{Costs: []contract.ProofCost{rehearsal}, Identities: ids})
	}
	return f
}

// gaps returns the gaps of the first disk, at a time from the start of the default gap.
func (f *farm) gaps(at time.Duration) []Gap { return f.Forecast(f.disks, opens.Add(at))[0].Gaps }

func (f *farm) rehearse(change func(*contract.ProofCost)) {
	for i := range f.disks {
		change(&f.disks[i].Costs[0])
	}
}

const week = 7 * 24 * time.Hour

func TestForecast_TwoPhasesFit(t *testing.T) {
	gaps := newFarm(288, 8, 8).gaps(-week)
	require.Len(t, gaps, 2)
	for _, g := range gaps {
		require.Positive(t, g.Margin)
		require.Less(t, g.Margin, g.Closes.Sub(g.Expected))
		require.Zero(t, g.Advice)
		t.Log(g.Expected.Sub(g.Opens), g.Margin, g.Nonces)
	}
}

func TestForecast_OverlappingGapsShareTheDisk(t *testing.T) {
	gaps := newFarm(246, 8, 8).gaps(-week)
	require.Positive(t, gaps[0].Margin)
	require.Negative(t, gaps[1].Margin)
	require.Positive(t, newFarm(288, 40, 8).gaps(-week)[1].Margin, "proofs that have missed their gap come last")
}

func TestForecast_FollowsARunningGap(t *testing.T) {
	f := newFarm(288, 8, 8)
	first := &f.disks[0].Identities[0]
	first.Task, first.Read, first.Speed = 1, 3600*2e8, 2e8
	g := f.gaps(80 * time.Minute)[0]
	require.Positive(t, g.Margin)
	require.WithinDuration(t, opens.Add(95*time.Minute), g.Ends[1], 20*time.Minute)

	first.Read, first.Speed = 3600*1e8, 1e8
	require.Positive(t, f.gaps(80 * time.Minute)[0].Late, "half the speed shows within an hour")
	require.Equal(t, 8, f.gaps(13 * time.Hour)[0].Late)
	require.Equal(t, opens.Add(4*week), f.gaps(week)[0].Opens, "the ATX and the next registration are lost")
}

func TestForecast_ByDeviceAndWorker(t *testing.T) {
	f := newFarm(288, 8, 0)
	f.disks[0].Device, f.disks[1].Device, f.disks[2].Device = "sda", "sda", "sda"
	f.disks[2].Worker, f.disks[2].Costs[0].HashRate = "another", 1
	f.disks[3].Costs = nil
	devices := f.Forecast(f.disks, opens)
	require.Same(t, devices[0], devices[1])
	require.Equal(t, 16, devices[0].Gaps[0].Proofs)
	require.Nil(t, devices[3])
	require.Positive(t, devices[4].Gaps[0].Margin)
	require.Equal(t, 2, Short(devices, func(*Gap) bool { return true }).Devices)
}

func TestSpeeds_NeedTwoSlowRehearsals(t *testing.T) {
	f, slow := newFarm(288, 8, 8), rehearsal
	slow.ReadRate /= 2
	pace := f.Paces(f.disks)[0]
	require.InEpsilon(t, 2e8, pace.Rate, 0.05)
	for _, c := range []contract.ProofCost{slow, {Passes: 1, Bytes: 1e12, ReadRate: 1e8}} {
		f.disks[0].Costs = []contract.ProofCost{c, rehearsal}
		require.Equal(t, pace, f.Paces(f.disks)[0])
	}
	f.disks[0].Costs = []contract.ProofCost{slow, slow, rehearsal}
	require.InEpsilon(t, 1e8, f.Paces(f.disks)[0].Rate, 0.05)
}

func TestSpeeds_OfK2PowWorkersOutliveRehearsals(t *testing.T) {
	f := newFarm(288, 8, 8)
	f.rehearse(func(c *contract.ProofCost) { c.HashRate = 100 })
	require.Negative(t, f.gaps(-week)[0].Margin)
	f.disks[5].Costs = append(f.disks[5].Costs, contract.ProofCost{Passes: 1, RemoteHashRate: 20_000})
	require.Positive(t, f.gaps(-week)[0].Margin)
}

func TestSpeeds_IgnoreEmptyDisks(t *testing.T) {
	f := newFarm(288, 8, 8)
	f.rehearse(func(c *contract.ProofCost) { c.Cores = 4 })
	before := f.gaps(-week)
	f.disks = append(f.disks, Disk{Costs: []contract.ProofCost{rehearsal}})
	require.Equal(t, before, f.gaps(-week))
}

func TestAdvice_MovesTheFewestIdentities(t *testing.T) {
	require.Equal(t, Advice{Move: 8, To: "other"}, newFarm(288, 16, 0).gaps(-week)[0].Advice)
	require.Equal(t, Advice{Move: 8, To: "other"}, newFarm(288, 16, 0).gaps(0)[0].Advice)
	require.Equal(t, Advice{Move: 8}, newFarm(288, 16, 1).gaps(-week)[0].Advice)
	require.Equal(t, Advice{Move: 4, To: "other", CostsEpoch: true}, newFarm(100, 12, 0).gaps(-week)[0].Advice)
}

func TestAdvice_NamesNoncesAndCores(t *testing.T) {
	f := newFarm(288, 8, 8)
	f.rehearse(func(c *contract.ProofCost) { c.Nonces = 64 })
	advice := f.gaps(-week)[0].Advice
	require.Greater(t, advice.Nonces, uint32(128))
	require.Zero(t, advice.Cores)
	f.rehearse(func(c *contract.ProofCost) { c.Nonces = advice.Nonces })
	require.Positive(t, f.gaps(-week)[0].Margin)

	f.rehearse(func(c *contract.ProofCost) { c.Nonces, c.Cores = 0, 8 })
	advice = f.gaps(-week)[0].Advice
	require.Regexp(t, `^Move \d identit.* Or give the storage worker \d+ more cores`, advice.Text())
	f.rehearse(func(c *contract.ProofCost) { c.Cores += uint32(advice.Cores) })
	require.Positive(t, f.gaps(-week)[0].Margin)
}

// BenchmarkForecast measures one server. If no disk fits, it also searches for advice.
func BenchmarkForecast(b *testing.B) {
	for name, f := range map[string]*farm{"fits": newFarm(288, 8, 8), "late": newFarm(288, 16, 0)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				f.gaps(-week)
			}
		})
	}
}

// zoned gives the identities of the first disk rates from a half to the whole of the outermost one, with the mean
// of the rehearsal.
func (f *farm) zoned() (d *Disk, rates []float64) {
	d = &f.disks[0]
	d.Provers = []wire.NodeID{{}}
	for i := range d.Identities {
		rates = append(rates, 2e8*math.Ln2*(1+(float64(i)+0.5)/16))
		d.Identities[i].Node = wire.NodeID{byte(i + 1)}
		d.Provers = append(d.Provers, d.Identities[i].Node)
		d.Costs = append(d.Costs, contract.ProofCost{Passes: 1, Bytes: 9e11, ReadRate: uint64(rates[i])})
	}
	d.Provers, d.Costs = append(d.Provers, d.Provers[1:]...), append(d.Costs, d.Costs[1:]...)
	return d, rates
}

func TestForecast_UsesTheRateOfEachIdentity(t *testing.T) {
	f, model := newFarm(288, 8, 8), forecast.New(mainnet.Post)
	even := f.gaps(-week)
	d, rates := f.zoned()
	for s, g := range f.gaps(-week) {
		var longer float64
		for _, rate := range rates[8*s:][:8] {
			longer += model.Bytes(16) * model.Proof(g.Nonces).Share * (1/rate - 1/2e8)
		}
		require.InDelta(t, longer, g.Expected.Sub(even[s].Expected).Seconds(), 120)
		require.Equal(t, s == 0, g.Margin < 0, "the inner identities do not fit")
	}

	d.Costs, d.Provers = slices.Insert(d.Costs, 0, d.Costs[1]), slices.Insert(d.Provers, 0, d.Provers[1])
	d.Identities[1].Read, d.Identities[1].Speed = 5e11, rates[1]
	require.InEpsilon(t, 2e8, f.Forecast(f.disks, opens)[0].Rate, 0.01, "inner proofs show no slow disk")

	before := d.Slowness()
	d.Costs[0].ReadRate /= 3
	require.Equal(t, before, d.Slowness(), "one proof may have met a backup")
}

func TestDivision_UsesTheRateOfEachIdentity(t *testing.T) {
	f := newFarm(288, 8, 8)
	d, _ := f.zoned()
	in := f.Division(f.Paces(f.disks)[0])
	for i, id := range d.Identities {
		in.Identities = append(in.Identities, forecast.Identity{
			Units: 16, Schedule: i / 8, Slowness: d.Slowness()[id.Node],
		})
	}
	for i, s := range forecast.New(mainnet.Post).Divide(in).Schedules {
		d.Identities[i].State.Option = f.Schedules.All[s].Name
	}
	gaps := f.gaps(-week)
	require.Equal(t, 7, gaps[0].Proofs)
	require.Positive(t, min(gaps[0].Margin, gaps[1].Margin))
}

func TestSlowness_OfFewProofs(t *testing.T) {
	d, rates := newFarm(288, 8, 8).zoned()
	d.Provers, d.Costs = d.Provers[:17], d.Costs[:17]
	d.Costs[12].ReadRate /= 10
	for _, slowness := range d.Slowness() {
		require.GreaterOrEqual(t, slowness, 1.0, "a scrub makes no other identity fast")
	}
	d.Provers, d.Costs = d.Provers[:9], d.Costs[:9]
	require.InDelta(t, 2e8/rates[3], d.Slowness()[d.Identities[3].Node], 0.01, "only the inner half has proved")
}
