package bootstrap

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
)

// Values of labels.
const (
	labelCheckpoint = "checkpoint"
	labelTrusted    = "trusted_layer"
	labelHistory    = "history"
	labelNone       = "none"
	reasonPlanned   = "planned"
	reasonFallback  = "fallback"
)

// labels has the label "document" of each kind.
var labels = map[bootstrap.Suffix]string{bootstrap.BeaconOnly: "beacon", bootstrap.ActiveSetOnly: "active_set"}

// metrics of one service instance.
type metrics struct {
	overdue             *prometheus.GaugeVec
	published, requests *prometheus.CounterVec
	sent                prometheus.Counter
	connections         *connlimit.Metrics
}

func newMetrics(r prometheus.Registerer) *metrics {
	const namespace = "smeshery_bootstrap"
	m := &metrics{
		overdue: metric.GaugeVec(r, namespace+"_overdue_seconds",
			"How long an unpublished document has been overdue; 0 if there is none.", "document"),
		published: metric.CounterVec(r, namespace+"_published_total",
			"Documents published by this process, either as planned or as a fallback for a failed protocol.",
			"document", "reason"),
		requests: metric.CounterVec(r, namespace+"_requests_total",
			"Requests, by document and HTTP status. Most are polls for documents that do not exist.",
			"document", "status"),
		sent: metric.Counter(r, namespace+"_sent_bytes_total",
			"Bytes of documents and checkpoints sent."),
	}
	for _, label := range labels {
		m.overdue.WithLabelValues(label)
		m.published.WithLabelValues(label, reasonPlanned)
		m.published.WithLabelValues(label, reasonFallback)
		m.requests.WithLabelValues(label, "500")
	}
	m.connections = connlimit.NewMetrics(namespace, r)
	return m
}
