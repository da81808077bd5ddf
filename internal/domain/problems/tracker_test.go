package problems_test

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

func TestTracker_ExportsWhatHasLasted(t *testing.T) {
	tracker, registry := problems.NewTracker(problems.NodeMetric), prometheus.NewPedanticRegistry()
	registry.MustRegister(tracker)
	down := problems.Finding{Problem: problems.NoLeaseHeld, Place: problems.Place{Service: "state"}}
	exported := func(after time.Duration, found ...problems.Finding) (labels []string) {
		tracker.Update(time.Unix(0, 0).Add(after), found)
		families, err := registry.Gather()
		require.NoError(t, err)
		for _, f := range families {
			for _, l := range f.Metric[0].Label {
				labels = append(labels, l.GetName()+"="+l.GetValue())
			}
		}
		return labels
	}
	require.Empty(t, exported(0, down))
	require.Empty(t, exported(down.For-1, down))
	expected := []string{"component=state", "problem=NoLeaseHeld", "severity=critical", "subject="}
	require.Equal(t, expected, exported(down.For, down, down))
	require.Empty(t, exported(2*down.For))
	require.Empty(t, exported(3*down.For, down), "the delay restarts")
}
