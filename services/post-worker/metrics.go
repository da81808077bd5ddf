package postworker

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
)

type metrics struct {
	tasks    *prometheus.CounterVec
	seconds  *prometheus.HistogramVec
	running  *prometheus.GaugeVec
	spaces   *prometheus.GaugeVec
	labels   prometheus.Counter
	scanned  prometheus.Counter
	repaired prometheus.Counter

	providerUnavailable prometheus.Gauge
}

const prefix = "smeshery_post_worker_"

func newMetrics(r prometheus.Registerer) *metrics {
	m := &metrics{
		tasks: metric.CounterVec(r, prefix+"tasks_total",
			"Task attempts, by kind and outcome: done, failed, retry, dropped.", "kind", "outcome"),
		seconds: metric.HistogramVec(r, prefix+"task_seconds", "Duration of task attempts.",
			prometheus.ExponentialBuckets(0.01, 6, 9), "kind"),
		running: metric.GaugeVec(r, prefix+"tasks_running", "Task attempts in progress.", "kind"),
		spaces: metric.GaugeVec(r, prefix+"spaces", "Identities with PoST data on disk, by state.",
			"state"),
		labels:   metric.Counter(r, prefix+"labels_total", "Labels written."),
		scanned:  metric.Counter(r, prefix+"scanned_bytes_total", "Bytes of labels read for proofs."),
		repaired: metric.Counter(r, prefix+"repaired_labels_total", "Corrupt labels rewritten."),
		providerUnavailable: metric.Gauge(r, prefix+"provider_unavailable",
			"1 while the OpenCL device set in smeshing-opts-provider is missing or failing."),
	}
	m.spaces.WithLabelValues("complete")
	m.spaces.WithLabelValues("partial")
	return m
}
