package state

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// metrics of one service instance.
type metrics struct {
	phases      *prometheus.HistogramVec
	validations *prometheus.CounterVec
	reverts     prometheus.Counter
	txs         *prometheus.CounterVec
	vm          vmMetrics
}

// vmMetrics have the names of go-spacemesh (spec 09 §16).
type vmMetrics struct{ txs, invalid, fees, subsidy, rewards, burnt prometheus.Counter }

func newVMMetrics(r prometheus.Registerer) vmMetrics {
	counter := func(name, help string) prometheus.Counter {
		return metric.Counter(r, "spacemesh_vm_"+name, help)
	}
	return vmMetrics{
		txs:     counter("txs", "Transactions in applied blocks."),
		invalid: counter("invalid_txs", "Transactions in applied blocks that had no effect."),
		fees:    counter("fees", "Fees in applied blocks, in smidge."),
		subsidy: counter("subsidy", "Subsidies in applied blocks, in smidge."),
		rewards: counter("rewards", "Rewards paid by applied blocks to all identities on the network, in smidge."),
		burnt:   counter("rewards_burn", "Unpaid fees and subsidies in applied blocks, in smidge."),
	}
}

func newMetrics(s *Service, r prometheus.Registerer) *metrics {
	const prefix = "smeshery_state_"
	m := &metrics{
		phases: metric.HistogramVec(r, prefix+"layer_seconds",
			"Duration of each phase of applying a block.", prometheus.ExponentialBuckets(0.001, 3, 10), "phase"),
		validations: metric.CounterVec(r, prefix+"validations_total",
			"Validated objects, by kind, result and broken rule.", "kind", "result", "reason"),
		reverts: metric.Counter(r, prefix+"reverts_total", "Successful requests to revert layers."),
		txs: metric.CounterVec(r, prefix+"transactions_total",
			"Transactions in applied blocks, by outcome.", "outcome"),
		vm: newVMMetrics(r),
	}
	applied := func() float64 { return float64(s.ledger.Tip().ID) }
	metric.GaugeFunc(r, "spacemesh_vm_applied_layer", "The highest applied layer.", applied)
	metric.GaugeFunc(r, prefix+"applied_layer", "The highest applied layer.", applied)
	metric.GaugeFunc(r, prefix+"mempool_transactions", "Transactions in the mempool.",
		func() float64 { return float64(s.pool.Len()) })
	metric.GaugeFunc(r, prefix+"cached_accounts", "Account cache entries.", func() float64 {
		n, _, _ := s.ledger.CacheStats()
		return float64(n)
	})
	metric.CounterFunc(r, prefix+"cache_hits_total", "Account cache hits.", func() float64 {
		_, n, _ := s.ledger.CacheStats()
		return float64(n)
	})
	metric.CounterFunc(r, prefix+"cache_misses_total", "Accounts read from the database.", func() float64 {
		_, _, n := s.ledger.CacheStats()
		return float64(n)
	})
	metric.GaugeFunc(r, prefix+"serving", "1 while this replica is the leader and serves requests.", func() float64 {
		if s.Serving() {
			return 1
		}
		return 0
	})
	return m
}

func (m *metrics) countBlock(e *vm.Effects) {
	m.txs.WithLabelValues("executed").Add(float64(len(e.Executed)))
	m.txs.WithLabelValues("ineffective").Add(float64(len(e.Ineffective)))
	var paid uint64
	for i := range e.Rewards {
		paid += e.Rewards[i].TotalReward
	}
	m.vm.txs.Add(float64(len(e.Executed) + len(e.Ineffective)))
	m.vm.invalid.Add(float64(len(e.Ineffective)))
	m.vm.fees.Add(float64(e.Fees))
	m.vm.subsidy.Add(float64(e.Subsidy))
	m.vm.rewards.Add(float64(paid))
	m.vm.burnt.Add(float64(e.Subsidy + e.Fees - paid))
}

func (m *metrics) observe(phase string, took time.Duration) {
	m.phases.WithLabelValues(phase).Observe(took.Seconds())
}

func (m *metrics) countValidation(kind wire.Hint, j validation.Result) {
	m.validations.WithLabelValues(string(kind), j.Action.String(), j.Rule).Inc()
}
