package postservice

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
)

type metrics struct {
	connected prometheus.Gauge
	unknown   prometheus.Gauge
	proofs    *prometheus.CounterVec
	fallbacks *prometheus.CounterVec
	// connections are those of the listeners.
	connections *connlimit.Metrics
}

func newMetrics(registry prometheus.Registerer) (*metrics, error) {
	m := &metrics{
		connected: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "smeshery_activation_post_services", Help: "Post-services connected to this process.",
		}),
		unknown: prometheus.NewGauge(prometheus.GaugeOpts{
			Name: "smeshery_activation_unknown_post_services",
			Help: "Post-services of the last minute for identities whose key no running activation has.",
		}),
		proofs: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "smeshery_activation_post_service_proofs_total",
			Help: "Proofs requested from post-services: done, wrong (or refused), gone (disconnected), " +
				"dropped (not in time).",
		}, []string{"outcome"}),
		fallbacks: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "smeshery_activation_post_service_fallbacks_total",
			Help: "Post-services that did not prove, by what is used instead: disk, post_service.",
		}, []string{"to"}),
	}
	var err error
	if m.connections, err = connlimit.NewMetrics("smeshery_activation", registry); err != nil {
		return nil, err
	}
	for _, to := range []string{"disk", "post_service"} {
		m.fallbacks.WithLabelValues(to)
	}
	if registry == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.connected, m.unknown, m.proofs, m.fallbacks} {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("post service metrics: %w", err)
		}
	}
	return m, nil
}
