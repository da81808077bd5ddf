package connlimit

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
)

// Reasons for closing a connection, as labels.
const (
	reasonFull       = "full"          // too many connections
	reasonFiles      = "open_files"    // too many connections of all listeners for the limit of open files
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
func NewMetrics(namespace string, r prometheus.Registerer) *Metrics {
	m := &Metrics{
		open: metric.GaugeVec(r, namespace+"_open_connections", "Open client connections.", "listener"),
		closed: metric.CounterVec(r, namespace+"_closed_connections_total",
			"Client connections closed because of a limit, by reason.", "listener", "reason"),
	}
	return m
}
