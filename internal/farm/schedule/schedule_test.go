package schedule

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

func mainnetSet() (*network.Params, Set) {
	n := network.Mainnet()
	set := Only(&n, "https://default.example")
	for name, phase := range map[string]time.Duration{"early": 96, "close": 236, "late": 288} {
		s := Schedule{Name: name, PoetParams: n.Poet, PoETs: []string{"https://" + name + ".example"}}
		s.PhaseShift = phase * time.Hour
		set.All = append(set.All, s)
	}
	return &n, set
}

func TestSet_FollowsRenamedAndRemovedSchedules(t *testing.T) {
	_, set := mainnetSet()
	last := func(name string, hours time.Duration) Challenge {
		return Challenge{Publish: 7, Schedule: name, PhaseShift: hours * time.Hour, CycleGap: 24 * time.Hour}
	}
	for _, c := range []struct {
		state         State
		current, next string
		poets         int
	}{
		{State{}, Default, Default, 1},
		{State{Option: "late", Last: last(Default, 240)}, Default, "late", 1},
		{State{Option: Auto, Assigned: "late", Last: last("early", 96)}, "early", "late", 1},
		{State{Option: "old", Assigned: "old", Last: last("old", 288)}, "late", "late", 1},
		{State{Option: "old", Assigned: "old", Last: last("old", 100)}, "old", Default, 0},
		{State{Option: PhaseName(288 * time.Hour)}, "late", "late", 1},
		{State{Last: last(Default, 100)}, Default, Default, 0},
	} {
		current := set.Current(&c.state, c.state.Last.Publish)
		require.Equal(t, c.current, current.Name, c.state)
		require.Len(t, current.PoETs, c.poets, c.state)
		require.Equal(t, c.next, set.Next(&c.state).Name, c.state)
		if c.state.Last.Publish > 0 {
			require.Equal(t, c.state.Last.PhaseShift, current.PhaseShift, c.state)
			require.Equal(t, c.state.Last.CycleGap, current.CycleGap, c.state)
		}
	}
}

func TestOutlook_CostOfAChange(t *testing.T) {
	n, set := mainnetSet()
	st := &State{Last: Challenge{Publish: 7, Schedule: Default, PhaseShift: 240 * time.Hour, CycleGap: 12 * time.Hour}}
	for _, c := range []struct {
		hour    time.Duration // of epoch 7
		pending wire.EpochID
		to      string
		publish wire.EpochID
		cost    Cost
	}{
		{-50, 7, "late", 8, Free},
		{-50, 7, "close", 8, Tight},
		{-50, 7, "early", 9, LosesEpoch},
		{230, 0, "close", 8, Free},
		{237, 0, "close", 9, LosesEpoch},
		{237, 7, "close", 9, LosesEpoch},
		{250, 7, "late", 8, Free}, // it saves the epoch that a late proof would cost
		{250, 0, "early", 9, Free},
	} {
		to, _ := set.Named(c.to)
		calendar := to.Calendar(n)
		require.Equal(t, Outlook{c.publish, calendar.RoundStart(c.publish), c.cost},
			set.Outlook(n, st, c.pending, to, calendar.EpochStart(7).Add(c.hour*time.Hour)), c)
	}
}

func TestPlan_NeverGoesBack(t *testing.T) {
	n, set := mainnetSet()
	c, st := set.All[0].Calendar(n), &State{Last: Challenge{Publish: 9}}
	require.EqualValues(t, 9, st.Plan(c, c.EpochStart(7), 7).Publish)
}
