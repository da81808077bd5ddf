package poet

import (
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/metric"
)

// metrics of one service instance.
type metrics struct {
	requests *prometheus.HistogramVec
	proved   prometheus.Counter
	// connections counts the connections of all listeners.
	connections *connlimit.Metrics
}

func newMetrics(r prometheus.Registerer, s *Service) *metrics {
	const prefix = "smeshery_poet_"
	m := &metrics{
		requests: metric.HistogramVec(r, prefix+"request_seconds",
			"Request duration, by operation and HTTP status.", prometheus.ExponentialBuckets(0.001, 4, 8),
			"operation", "status"),
		proved: metric.Counter(r, prefix+"rounds_proved_total", "Rounds proved by this process."),
	}
	m.connections = connlimit.NewMetrics("smeshery_poet", r)
	metric.GaugeFunc(r, prefix+"members", "Registrations in the open round that this process knows about.",
		func() float64 {
			if r := s.registry.Load(); r != nil {
				return float64(r.Members())
			}
			return 0
		})
	metric.GaugeFunc(r, prefix+"newcomer_extra_bits",
		"Extra proof-of-work bits required of a key that has neither an ATX nor a certificate.",
		func() float64 {
			if r := s.registry.Load(); r != nil {
				return float64(r.ExtraBits())
			}
			return 0
		})
	metric.GaugeFunc(r, prefix+"leaves", "Leaves in the current round.", func() float64 {
		if w := s.worker.Load(); w != nil {
			_, leaves := w.Leaves()
			return float64(leaves)
		}
		return 0
	})
	metric.GaugeFunc(r, prefix+"work_round", "The round in progress; also 0 if there is none.", func() float64 {
		if w := s.worker.Load(); w != nil {
			round, _ := w.Leaves()
			return float64(round)
		}
		return 0
	})
	metric.GaugeFunc(r, prefix+"proof_delay_ratio",
		"Fraction of the cycle gap that has passed since a round ended without a proof.", func() float64 {
			if w := s.worker.Load(); w != nil {
				return w.ProofDelay()
			}
			return 0
		})
	metric.GaugeFunc(r, prefix+"registration_closes_seconds", "Time until the open round begins.",
		func() float64 {
			now := s.deps.Now()
			return s.schedule.RoundStart(s.schedule.OpenRound(now)).Sub(now).Seconds()
		})
	metric.GaugeFunc(r, prefix+"open_round", "The round that is open for registration.", func() float64 {
		return float64(s.schedule.OpenRound(s.deps.Now()))
	})
	return m
}

// observeRequest records a request. Unknown paths share one label.
func (m *metrics) observeRequest(path string, status int, took time.Duration) {
	operation := "other"
	switch path {
	case "/v1/info", "/v1/pow_params", "/v1/submit":
		operation = path[len("/v1/"):]
	default:
		if strings.HasPrefix(path, "/v1/proofs/") {
			operation = "proof"
		}
	}
	m.requests.WithLabelValues(operation, strconv.Itoa(status)).Observe(took.Seconds())
}
