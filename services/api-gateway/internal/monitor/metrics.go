package monitor

import (
	"math"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/pkg/rewards"
)

// Register registers the status with its income and its disks, the problems that the gateway finds, and the age of the
// status, by which an alert detects that no gateway looks for them.
func (m *Monitor) Register(r prometheus.Registerer) {
	metric.GaugeFunc(r, "smeshery_api_gateway_status_age_seconds",
		"Time since the node's status was computed.", func() float64 {
			if s := m.current.Load(); s != nil {
				return m.node.Now().Sub(s.Status.Time.AsTime()).Seconds()
			}
			return math.Inf(1)
		})
	metric.Register(r, m.triage, newIncomeMetrics(m), newDiskMetrics(m), statusMetrics{m}, &nodeInfo{monitor: m})
}

// incomeMetrics exports the income of the last status.
type incomeMetrics struct {
	monitor                *Monitor
	income, lost           *prometheus.Desc
	poetTicks, poetDeficit *prometheus.Desc
}

func newIncomeMetrics(m *Monitor) *incomeMetrics {
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("smeshery_api_gateway_"+name, help, labels, nil)
	}
	return &incomeMetrics{
		monitor: m,
		income: desc("income_smh",
			"Income of the last, current, next and after_next epoch: expected, paid and lost.", "epoch", "part"),
		lost:      desc("income_lost_smh", "Income lost in these epochs, by cause.", "epoch", "cause"),
		poetTicks: desc("poet_ticks", "Ticks in a PoET's last proof.", "poet"),
		poetDeficit: desc("poet_deficit_ratio", "Fraction by which a PoET's last proof falls short of the best tick "+
			"count.", "poet"),
	}
}

// Describe implements prometheus.Collector.
func (c *incomeMetrics) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{c.income, c.lost, c.poetTicks, c.poetDeficit} {
		ch <- d
	}
}

// epochLabels names epochs by their distance from the current epoch.
var epochLabels = map[int64]string{-1: "last", 0: "current", 1: "next", 2: "after_next"}

// Collect implements prometheus.Collector.
func (c *incomeMetrics) Collect(ch chan<- prometheus.Metric) {
	snapshot := c.monitor.Last()
	if snapshot == nil {
		return
	}
	gauge := func(desc *prometheus.Desc, value float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
	}
	for _, amounts := range snapshot.Status.Income {
		epoch, ok := epochLabels[int64(amounts.Epoch)-int64(snapshot.Status.Epoch)]
		if !ok { // Postgres is unavailable, so the income is old
			continue
		}
		gauge(c.income, inSMH(amounts.Expected), epoch, "expected")
		gauge(c.income, inSMH(amounts.Paid), epoch, "paid")
		gauge(c.income, inSMH(amounts.Lost), epoch, "lost")
		for _, lost := range amounts.Losses {
			gauge(c.lost, inSMH(lost.Amount), epoch, lost.Cause)
		}
	}
	for _, round := range snapshot.Status.Poets {
		gauge(c.poetTicks, float64(round.Ticks), round.Poet)
		gauge(c.poetDeficit, float64(round.BestTicks-round.Ticks)/float64(max(round.BestTicks, 1)), round.Poet)
	}
}

func inSMH(smidge uint64) float64 { return float64(smidge) / rewards.SMH }
