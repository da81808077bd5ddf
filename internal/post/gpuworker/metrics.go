package gpuworker

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
)

const namespace = "smeshery_gpu_worker"

type serverMetrics struct {
	labels, failures *prometheus.CounterVec
	waiting          prometheus.Gauge
}

func newServerMetrics(r prometheus.Registerer) *serverMetrics {
	return &serverMetrics{
		labels: metric.CounterVec(r, namespace+"_labels_total", "Labels computed, by device id.",
			"device"),
		failures: metric.CounterVec(r, namespace+"_device_failures_total",
			"Failed computations, by device id.", "device"),
		waiting: metric.Gauge(r, namespace+"_waiting_requests", "Requests waiting for a device."),
	}
}
