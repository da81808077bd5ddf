package connlimit

import (
	"fmt"

	"github.com/prometheus/client_golang/prometheus"
)

// Reasons for closing a connection, as labels.
const (
	reasonFull       = "full"          // too many connections
	reasonAddress    = "address_full"  // too many connections of its address
	reasonSilent     = "no_request"    // no complete request in time
	reasonIncomplete = "half_sent"     // too many bytes of incomplete requests
	reasonFlood      = "control_flood" // too many HTTP/2 frames without a request
)

// Metrics of the listeners of one service.
type Metrics struct {
	open   *prometheus.GaugeVec
	closed *prometheus.CounterVec
}

// NewMetrics registers the metrics. namespace is "smeshery_<service>"; registry is optional.
func NewMetrics(namespace string, registry prometheus.Registerer) (*Metrics, error) {
	m := &Metrics{
		open: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Namespace: namespace, Name: "open_connections", Help: "Open connections of clients.",
		}, []string{"listener"}),
		closed: prometheus.NewCounterVec(prometheus.CounterOpts{
			Namespace: namespace, Name: "closed_connections_total",
			Help: "Connections of clients closed because of a limit, by reason.",
		}, []string{"listener", "reason"}),
	}
	if registry == nil {
		return m, nil
	}
	for _, c := range []prometheus.Collector{m.open, m.closed} {
		if err := registry.Register(c); err != nil {
			return nil, fmt.Errorf("connection metrics: %w", err)
		}
	}
	return m, nil
}
