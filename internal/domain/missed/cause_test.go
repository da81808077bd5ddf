package missed

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
)

func TestCause_OfAMissedRegistration(t *testing.T) {
	n := network.Mainnet()
	c := atx.CalendarOf(&n)
	opens, closes := c.RoundEnds(30), c.RoundStart(31)
	proving := func(began time.Time) activation.ReachedStep {
		return activation.ReachedStep{Step: activation.StepProve, Began: began}
	}
	waiting := activation.ReachedStep{Step: activation.StepWaitPoet, Began: c.RoundStart(30)}
	failed := activation.ReachedStep{Step: activation.StepWaitPoet, Began: c.RoundStart(30), Failed: true}
	const minute = time.Minute
	for name, test := range map[string]struct {
		earlier         activation.ReachedStep
		started, newest time.Time
		expected        activation.Cause
	}{
		"slow disk":          {earlier: proving(opens), expected: activation.LateProof},
		"dead PoET":          {earlier: failed, expected: activation.NoPoetProof},
		"down at the end":    {proving(opens), closes.Add(minute), opens, activation.NodeDown},
		"down all the time":  {waiting, closes.Add(minute), waiting.Began, activation.NodeDown},
		"back too late":      {proving(closes.Add(-minute)), closes.Add(-2 * minute), opens, activation.NodeDown},
		"restart while slow": {proving(opens), closes.Add(-minute), opens, activation.LateProof},
		"restart afterwards": {proving(opens), closes.Add(time.Hour), closes.Add(minute), activation.LateProof},
	} {
		h := &activation.UnexplainedATX{Publish: 31, Earlier: test.earlier, Newest: test.newest}
		require.Equal(t, test.expected, causeOf(h, nil, c, test.started), name)
	}
}

func TestCause_IsAnInterruptionOnlyBeforeTheDeadline(t *testing.T) {
	n := network.Mainnet()
	c := atx.CalendarOf(&n)
	closes := c.RoundStart(31)
	stoppedAt := func(began time.Time) activation.Cause {
		stop := activation.Interruption{Cause: activation.Stopped, Began: began, Ended: began.Add(time.Hour)}
		return causeOf(&activation.UnexplainedATX{Publish: 31}, []activation.Interruption{stop}, c, time.Time{})
	}
	require.Equal(t, activation.Stopped, stoppedAt(closes.Add(-time.Minute)))
	require.Equal(t, activation.RegistrationMissed, stoppedAt(closes.Add(time.Minute)))
	require.Equal(t, activation.RegistrationMissed, stoppedAt(closes.Add(-48*time.Hour)))
}

func TestNextDeadline_VisitsEachScheduleAndTheEndOfTheEpoch(t *testing.T) {
	n := network.Mainnet()
	c := atx.CalendarOf(&n)
	early := schedule.Schedule{Name: "early", PoetParams: n.Poet}
	early.PhaseShift = 48 * time.Hour
	node := Node{Network: &n, Schedules: schedule.Only(&n)}
	node.Schedules.All = append(node.Schedules.All, early)

	now := c.EpochStart(30)
	for _, expected := range []time.Time{early.Calendar(&n).RoundStart(31), c.RoundStart(31), c.EpochStart(31)} {
		now = node.NextDeadline(now)
		require.Equal(t, expected, now)
	}
}
