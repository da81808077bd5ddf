package smeshing

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// gathered returns the values of counters and gauges, and the sums of histograms, by name and labels.
func gathered(t *testing.T, r *prometheus.Registry) map[string]float64 {
	families, err := r.Gather()
	require.NoError(t, err)
	out := make(map[string]float64)
	for _, f := range families {
		for _, m := range f.GetMetric() {
			key := f.GetName()
			for _, l := range m.GetLabel() {
				key += " " + l.GetValue()
			}
			out[key] = m.GetCounter().GetValue() + m.GetGauge().GetValue() + m.GetHistogram().GetSampleSum()
		}
	}
	return out
}

func TestMetrics_OfAnEpoch(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 2, 300)
	w := p.start(t, newDB(t), nil, nil)
	registry := w.deps.Registry.(*prometheus.Registry)
	w.drive(t, func() bool { return w.published(t) == 4 })
	const prefix = "smeshery_activation_"
	now := gathered(t, registry)
	require.GreaterOrEqual(t, now[prefix+"atxs_published_total"], 2.0) // each is counted after its row
	require.GreaterOrEqual(t, now[prefix+"poet_requests_total register ok"], 4.0)
	require.Zero(t, now[prefix+"poet_requests_total register failed"])
	require.Positive(t, now[prefix+"registration_closes_seconds"])
	require.Positive(t, now["spacemesh_activation_publish_window_seconds ontime"])
	workers := 0.0
	for _, step := range read.WorkerSteps {
		workers += now[prefix+"identity_steps "+string(step)]
	}
	require.InDelta(t, 2, workers, 0)
	w.stop()
	require.Empty(t, w.currentSteps())
}

// go-spacemesh counts an identity that is late twice: for the round that it has missed, and for the next one.
func TestMetrics_PublishWindow(t *testing.T) {
	const day = 24 * time.Hour
	c := atx.CalendarOf(new(network.Mainnet()))
	for _, expected := range []struct {
		previous           wire.EpochID
		into, onTime, late time.Duration
	}{
		{30, 10*day - time.Hour, time.Hour, 0},
		{30, 11 * day, 13 * day, day},
	} {
		m, registry := newMetrics(nil, nil), prometheus.NewPedanticRegistry()
		registry.MustRegister(m.window)
		now := c.EpochStart(30).Add(expected.into)
		m.observeWindow(c, c.PlanChallenge(now, &expected.previous), now)
		require.Equal(t, map[string]float64{
			"spacemesh_activation_publish_window_seconds ontime": expected.onTime.Seconds(),
			"spacemesh_activation_publish_window_seconds late":   expected.late.Seconds(),
		}, gathered(t, registry))
	}
}
