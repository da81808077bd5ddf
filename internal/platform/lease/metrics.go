package lease

import (
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
)

// metrics of a holder.
type metrics struct {
	changes *prometheus.CounterVec
	failed  prometheus.Counter
}

func (h *Holder) measure(r prometheus.Registerer) {
	prefix := "smeshery_" + strings.ReplaceAll(h.tables.db.Schema(), "-", "_") + "_lease_"
	h.metrics = metrics{
		changes: metric.CounterVec(r, prefix+"changes_total",
			"Lease acquisitions, losses and resignations.", "event"),
		failed: metric.Counter(r, prefix+"renewals_failed_total",
			"Lease renewals that failed, fully or partly."),
	}
	for _, event := range []Event{Acquired, Lost, Resigned} {
		h.metrics.changes.WithLabelValues(string(event))
	}
	metric.GaugeFunc(r, prefix+"held", "Leases currently held and known to be valid.",
		func() float64 { return float64(h.Held()) })
	metric.GaugeFunc(r, prefix+"requested", "Leases that this process is requesting.",
		func() float64 { return float64(h.countRequested()) })
}
