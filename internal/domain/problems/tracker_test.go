package problems_test

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

var down = problems.Finding{Problem: problems.ServiceDown, Place: problems.Place{Service: "state"}}

func TestTracker_FindingIsDueAfterItsDelay(t *testing.T) {
	tracker := problems.NewTracker(problems.NodeMetric)
	isDue := func(after time.Duration, found ...problems.Finding) bool {
		tracker.Update(time.Unix(0, 0).Add(after), found)
		return tracker.IsDue(down)
	}
	require.False(t, isDue(0, down))
	require.False(t, isDue(down.For-1, down))
	require.True(t, isDue(down.For, down, down))
	require.False(t, isDue(2*down.For))
	require.False(t, isDue(3*down.For, down), "the delay restarts")
}

func TestTracker_FaultThatComesAndGoesIsDueIfItMostlyLasts(t *testing.T) {
	for secondsInTen, expected := range map[int]bool{3: false, 8: true} {
		tracker := problems.NewTracker(problems.NodeMetric)
		wasDue := false
		for second := range 3600 {
			var found []problems.Finding
			if second%10 < secondsInTen {
				found = append(found, down)
			}
			tracker.Update(time.Unix(int64(second), 0), found)
			wasDue = wasDue || tracker.IsDue(down)
		}
		require.Equal(t, expected, wasDue)
	}
}

func TestTracker_ExportsEachSeriesOnce(t *testing.T) {
	tracker, registry := problems.NewTracker(problems.NodeMetric), prometheus.NewPedanticRegistry()
	registry.MustRegister(tracker)
	tracker.Export([]problems.Finding{down, down})
	families, err := registry.Gather()
	require.NoError(t, err)
	var labels []string
	for _, l := range families[0].Metric[0].Label {
		labels = append(labels, l.GetName()+"="+l.GetValue())
	}
	expected := []string{"cause=", "component=state", "problem=ServiceDown", "severity=critical", "subject="}
	require.Equal(t, expected, labels)
}
