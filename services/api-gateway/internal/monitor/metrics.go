package monitor

import (
	"math"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// Register registers the income, the problems that the gateway finds, and the age of the status, by which an
// alert detects that no gateway looks for them.
func (m *Monitor) Register(r prometheus.Registerer) {
	metric.GaugeFunc(r, "smeshery_api_gateway_status_age_seconds",
		"Time since the node's status was computed.", func() float64 {
			if s := m.current.Load(); s != nil {
				return m.node.Now().Sub(s.Status.Time.AsTime()).Seconds()
			}
			return math.Inf(1)
		})
	metric.Register(r, m.tracker, newIncomeMetrics(m))
}

// incomeMetrics exports the income of the last status.
type incomeMetrics struct {
	m                      *Monitor
	income, lost           *prometheus.Desc
	poetTicks, poetDeficit *prometheus.Desc
}

func newIncomeMetrics(m *Monitor) *incomeMetrics {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("smeshery_api_gateway_"+name, help, labels, nil)
	}
	return &incomeMetrics{
		m: m,
		income: desc("income_smh",
			"What the last, present, next and after_next epoch pay: expected, paid and lost.", "epoch", "part"),
		lost:        desc("income_lost_smh", "What was lost of these epochs, by cause.", "epoch", "cause"),
		poetTicks:   desc("poet_ticks", "The ticks of a PoET's last proof.", "poet"),
		poetDeficit: desc("poet_deficit_ratio", "The share of the best ticks that a PoET's last proof lacks.", "poet"),
	}
}

// Describe implements prometheus.Collector.
func (c *incomeMetrics) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.income, c.lost, c.poetTicks, c.poetDeficit} {
		ch <- d
	}
}

var epochLabels = map[int64]string{-1: "last", 0: "present", 1: "next", 2: "after_next"}

// Collect implements prometheus.Collector.
func (c *incomeMetrics) Collect(ch chan<- prometheus.Metric) {
	s := c.m.Last()
	if s == nil {
		return
	}
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	for _, i := range s.Status.Income {
		epoch, ok := epochLabels[int64(i.Epoch)-int64(s.Status.Epoch)]
		if !ok { // Postgres is unavailable, so the income is old
			continue
		}
		for part, amount := range map[string]uint64{"expected": i.Expected, "paid": i.Paid, "lost": i.Lost} {
			gauge(c.income, float64(amount)/rewards.SMH, epoch, part)
		}
		for _, l := range i.Losses {
			gauge(c.lost, float64(l.Amount)/rewards.SMH, epoch, l.Cause)
		}
	}
	for _, p := range s.Status.Poets {
		gauge(c.poetTicks, float64(p.Ticks), p.Poet)
		gauge(c.poetDeficit, float64(p.BestTicks-p.Ticks)/float64(max(p.BestTicks, 1)), p.Poet)
	}
}
