package bootstrap

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
)

// Values of labels.
const (
	labelCheckpoint = "checkpoint"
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

func newMetrics(registry prometheus.Registerer) (*metrics, error) {
	const namespace = "smeshery_bootstrap"
	m := &metrics{
		overdue: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Namespace: namespace, Name: "overdue_seconds",
			Help: "Time since a document became due that could not be published; 0 if there is none.",
		}, []string{"document"}),
		published: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: namespace, Name: "published_total",
			Help: "Documents that this process published: as planned, or as a fallback for a protocol that failed.",
		}, []string{"document", "reason"}),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: namespace, Name: "requests_total",
			Help: "Requests, by document and HTTP status. Most are polls for documents that do not exist.",
		}, []string{"document", "status"}),
		sent: prometheus.NewCounter(prometheus.CounterOpts{
			Namespace: namespace, Name: "sent_bytes_total", Help: "Bytes of documents and checkpoints that were sent.",
		}),
	}
	for _, label := range labels {
		m.overdue.WithLabelValues(label)
		m.published.WithLabelValues(label, reasonPlanned)
		m.published.WithLabelValues(label, reasonFallback)
		m.requests.WithLabelValues(label, "500")
	}
	var err error
	m.connections, err = connlimit.NewMetrics(namespace, registry)
	for _, c := range []prometheus.Collector{m.overdue, m.published, m.requests, m.sent} {
		err = errors.Join(err, registry.Register(c))
	}
	return m, err
}
