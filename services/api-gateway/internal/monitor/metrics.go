package monitor

import (
	"errors"
	"math"

	"github.com/prometheus/client_golang/prometheus"
)

// Register registers the problems that the gateway finds, and the age of the status, by which an
// alert detects that no gateway looks for them.
func (m *Monitor) Register(r prometheus.Registerer) error {
	age := prometheus.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "smeshery_api_gateway_status_age_seconds", Help: "Time since the node's status was computed.",
	}, func() float64 {
		if s := m.current.Load(); s != nil {
			return m.node.Now().Sub(s.Status.Time.AsTime()).Seconds()
		}
		return math.Inf(1)
	})
	return errors.Join(r.Register(m.tracker), r.Register(age))
}
