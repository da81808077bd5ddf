package postservice

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/metric"
)

type metrics struct {
	connected prometheus.Gauge
	unknown   prometheus.Gauge
	proofs    *prometheus.CounterVec
	fallbacks *prometheus.CounterVec
	// connections has the metrics of the listeners.
	connections *connlimit.Metrics
}

func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		connected: metric.Gauge(r, "smeshery_activation_post_services",
			"Post-services connected to this process."),
		unknown: metric.Gauge(r, "smeshery_activation_unknown_post_services",
			"Post-services seen in the last minute for identities whose key no running activation process has."),
		proofs: metric.CounterVec(r, "smeshery_activation_post_service_proofs_total",
			"Proofs requested from post-services: done, wrong (or refused), gone (disconnected), "+
				"dropped (not in time).", "outcome"),
		fallbacks: metric.CounterVec(r, "smeshery_activation_post_service_fallbacks_total",
			"Post-services that failed to prove, by fallback used: disk, post_service.", "to"),
	}
	m.connections = connlimit.NewMetrics("smeshery_activation", r)
	for _, to := range []string{"disk", "post_service"} {
		m.fallbacks.WithLabelValues(to)
	}
	return m
}
