package outlook

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/farm/forecast"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/network"
)

// daily returns a network with epochs of a day, and schedules with gaps of 12 hours that close at some hours.
func daily(phases ...time.Duration) (_ *network.Params, schedules []schedule.Schedule) {
	params := network.Mainnet()
	params.LayersPerEpoch = 288
	for i, phase := range phases {
		s := schedule.Schedule{Name: fmt.Sprint("phase-", i), PoetParams: params.Poet, PoETs: []string{"any"}}
		s.PhaseShift = phase * time.Hour
		schedules = append(schedules, s)
	}
	return &params, schedules
}

func assumedServer(t *testing.T, diskSize uint64) *Hardware {
	h, err := AssumedServer(&mainnet.Post, diskSize)
	require.NoError(t, err)
	return h
}

func TestPlan_DoesNotDependOnWhereTheEpochBegins(t *testing.T) {
	h := assumedServer(t, 20e12)
	within := h.Earning(daily(13, 15))
	require.Less(t, within.Identities, 12, "the gaps cover only 14 hours")
	require.Equal(t, within.Identities, h.Earning(daily(23, 1)).Identities)

	h.Identities = 16
	params, schedules := daily(23, 1)
	plan := PlanWith(params, h, schedules)
	require.False(t, plan.Fits())
	for _, g := range plan.Gaps {
		require.Empty(t, g.Advice.To, "the other gap has no room")
	}
}

func TestCapacity_CountsGapsThatOverlapAcrossEpochs(t *testing.T) {
	capacity := func(phases ...time.Duration) []int {
		f := newFarm(288, 1, 0)
		f.Network, f.Schedules.All = daily(phases...)
		f.Schedules.Option = schedule.Auto
		return f.capacity(schedule.Auto)
	}
	require.Equal(t, capacity(13, 15), capacity(23, 1))
}

func TestEarning_OfADiskWithEpochsOfADay(t *testing.T) {
	h := assumedServer(t, 20e12)
	one := h.Earning(daily(18))
	require.InDelta(t, 0.44, one.Bytes/20e12, 0.005)
	require.InEpsilon(t, one.Bytes*0.83*365, one.YearlyReads, 0.03)
	require.Equal(t, 2*one.Identities, h.Earning(daily(6, 18)).Identities)
	overlapping := h.Earning(daily(6, 18, 23))
	require.Less(t, overlapping.Identities, h.Identities)
	require.Less(t, overlapping.YearlyReads, forecast.AssumedReadRate*forecast.Year.Seconds(), "a day has 24 hours")
}

func TestShortestTiming_FitsWithItsReserves(t *testing.T) {
	for _, size := range []uint64{300e9, 1e12, 4e12, 20e12, 36e12} {
		h := assumedServer(t, size)
		timing := h.ShortestTiming(&mainnet.Post)
		params := network.Mainnet()
		params.LayersPerEpoch = uint32(max(timing.Epoch, 2*timing.Gap)/params.LayerDuration) + 1
		params.Poet.PhaseShift, params.Poet.CycleGap = timing.Gap, timing.Gap
		plan := PlanWith(&params, h, schedule.Only(&params).All)
		require.Less(t, plan.YearlyReads, plannedLoad*forecast.RatedYearlyReads, size)

		h.DiskRate *= plannedLoad
		require.GreaterOrEqual(t, h.margin(&params, schedule.Only(&params).All), plannedOutage, size)
		params.Poet.CycleGap -= time.Hour
		require.Less(t, h.margin(&params, schedule.Only(&params).All), plannedOutage, size)
	}
}

func TestForecast_ReportsWearWhileAGapRuns(t *testing.T) {
	f := newFarm(288, 8, 8)
	before := f.Forecast(f.disks, opens.Add(-week))[0].YearlyReads
	require.InEpsilon(t, 16*(1<<40)*0.82*365/14, before, 0.03)
	for i := range 7 {
		f.disks[0].Identities[i] = Identity{Units: 16, Proved: 30}
	}
	require.InEpsilon(t, before, f.Forecast(f.disks, opens.Add(10*time.Hour))[0].YearlyReads, 0.03)
}
