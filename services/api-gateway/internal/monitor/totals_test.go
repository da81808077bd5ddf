package monitor

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
)

func TestTotals_SummarizeSteps(t *testing.T) {
	now := time.Unix(1000, 0)
	v := &FarmView{rows: &farmRows{now: now}}
	add := func(step activation.Step, until time.Time, i *pb.Identity) {
		s := activation.IdentityStep{Step: step, Since: now.Add(-time.Minute), Until: until, Publish: 4}
		i.State = stateOf(step)
		v.rows.steps, v.identities = append(v.rows.steps, s), append(v.identities, i)
	}
	add(activation.StepWaitPoet, now.Add(3*time.Minute), &pb.Identity{Data: new(pb.Progress)})
	add(activation.StepWaitPoet, now.Add(-time.Second), &pb.Identity{Data: new(pb.Progress), Note: "late"})
	add(activation.StepWaitPoet, time.Time{}, &pb.Identity{Data: new(pb.Progress), LastReward: &pb.Reward{Layer: 7}})
	add(activation.StepInit, time.Time{}, &pb.Identity{Data: &pb.Progress{Done: 1, Total: 8}})
	v.addTotals()

	require.EqualValues(t, 7, v.totals.LastRewardLayer)
	require.Len(t, v.totals.States, 2)
	initializing, waiting := v.totals.States[0], v.totals.States[1]
	require.InDelta(t, 0.125, initializing.GetStepDone(), 1e-9)
	require.InDelta(t, (0.25+1)/2, waiting.GetStepDone(), 1e-9, "an identity without an estimate does not count")
	require.WithinDuration(t, now.Add(3*time.Minute), waiting.Until.AsTime(), 0)
	require.Equal(t, []any{uint32(3), uint32(4), "late"}, []any{waiting.Identities, waiting.PublishEpoch, waiting.Note})
}
