package lease

import (
	"fmt"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
)

// metrics of a holder.
type metrics struct {
	changes *prometheus.CounterVec
	failed  prometheus.Counter
}

func (h *Holder) measure() error {
	prefix := "smeshery_" + strings.ReplaceAll(h.db.Schema(), "-", "_") + "_lease_"
	h.metrics = metrics{
		changes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "changes_total", Help: "Times that leases were acquired, lost and resigned.",
		}, []string{"event"}),
		failed: prometheus.NewCounter(prometheus.CounterOpts{
			Name: prefix + "renewals_failed_total", Help: "Renewals that failed, in whole or in part.",
		}),
	}
	for _, event := range []Event{Acquired, Lost, Resigned} {
		h.metrics.changes.WithLabelValues(string(event))
	}
	if h.cfg.Registry == nil {
		return nil
	}
	gauge := func(name, help string, f func() int) prometheus.Collector {
		return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: prefix + name, Help: help}, func() float64 {
			return float64(f())
		})
	}
	for _, c := range []prometheus.Collector{
		h.metrics.changes, h.metrics.failed,
		gauge("held", "Leases that are held, within their trust windows.", func() int { return len(h.Held()) }),
		gauge("requested", "Leases that this process requests.", h.countRequested),
	} {
		if err := h.cfg.Registry.Register(c); err != nil {
			return fmt.Errorf("lease metrics: %w", err)
		}
	}
	return nil
}

func (h *Holder) countRequested() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.requested)
}
