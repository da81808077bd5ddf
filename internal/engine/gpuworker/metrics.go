package gpuworker

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
)

const namespace = "smeshery_gpu_worker"

type serverMetrics struct {
	labels, failures *prometheus.CounterVec
	waiting          prometheus.Gauge
}

func newServerMetrics() *serverMetrics {
	return &serverMetrics{
		labels: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: namespace, Name: "labels_total", Help: "Labels computed, by the id of the device.",
		}, []string{"device"}),
		failures: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: namespace, Name: "device_failures_total", Help: "Failed computations, by the id of the device.",
		}, []string{"device"}),
		waiting: prometheus.NewGauge(prometheus.GaugeOpts{
			Namespace: namespace, Name: "waiting_requests", Help: "Requests that wait for a device.",
		}),
	}
}

func (m *serverMetrics) register(registry prometheus.Registerer) error {
	if registry == nil {
		return nil
	}
	for _, c := range []prometheus.Collector{m.labels, m.failures, m.waiting} {
		if err := registry.Register(c); err != nil {
			return fmt.Errorf("gpu-worker metrics: %w", err)
		}
	}
	return nil
}
