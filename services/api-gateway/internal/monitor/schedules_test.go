package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/wire"
)

// twoPhases is healthy, but the second identity has a pending ATX on a schedule that is two days later.
func twoPhases(option string) *farmRows {
	f := healthy()
	late := schedule.Schedule{Name: "late", PoetParams: f.network.Poet, PoETs: []string{"https://late.example"}}
	late.PhaseShift, late.CycleGap = 288*time.Hour, 24*time.Hour
	f.schedules.All = append(f.schedules.All, late)
	last := schedule.Challenge{Publish: 30, Schedule: "late", PhaseShift: late.PhaseShift, CycleGap: late.CycleGap}
	f.scheduled = map[wire.NodeID]activation.IdentitySchedule{
		{1}: {State: schedule.State{Option: option, Assigned: "late", Last: last}, Pending: 30},
	}
	f.steps[1].Step, f.tasks = activation.StepWaitPoet, f.tasks[:1]
	f.details = []activation.LocalDetails{{Node: wire.NodeID{0}}, {Node: wire.NodeID{1}}}
	return f
}

func TestSchedules_EachIdentityHasItsDeadlines(t *testing.T) {
	f := twoPhases(schedule.Default)
	v := newFarmView(f)
	require.Empty(t, v.problems)
	first, second := v.identities[0], v.identities[1]
	require.Equal(t, []string{"default", "late, then default"}, []string{first.ScheduleText(), second.ScheduleText()})
	require.Equal(t, 10*time.Hour, first.NextDeadline.Time.AsTime().Sub(f.now))
	require.Equal(t, 58*time.Hour, second.NextDeadline.Time.AsTime().Sub(f.now))
	require.Equal(t, 34*time.Hour, second.CycleGap.Opens.AsTime().Sub(f.now))

	late := v.describeSchedules(f.now)[1]
	require.EqualValues(t, 1, late.Identities)
	require.Equal(t, second.CycleGap.Opens.AsTime(), late.NextGap.Opens.AsTime())
	require.Equal(t, "ATX of default due", v.nextDeadline(f.now).Name)
	require.Equal(t, "ATX of late due", v.nextDeadline(f.now.Add(11*time.Hour)).Name)
}

func TestSchedules_UnknownOneIsAProblem(t *testing.T) {
	found := newFarmView(twoPhases("old")).problems
	require.Len(t, found, 1)
	require.Equal(t, "1.key: its schedule old is not configured, so it is using late", found[0].Detail)
}

func TestFindAll(t *testing.T) {
	v := newFarmView(healthy())
	for count, texts := range map[int][]string{1: {"1", "1.key", v.identities[1].Id, "[1-9]*"}, 2: {"*"}} {
		found, err := v.FindAll(texts)
		require.NoError(t, err)
		require.Len(t, found, count)
	}
	for _, text := range []string{"", "2*", "["} {
		_, err := v.FindAll([]string{"0", text})
		require.Equal(t, codes.NotFound, status.Code(err), text)
	}
	_, err := v.FindAll(nil)
	require.Equal(t, codes.InvalidArgument, status.Code(err))
}
