package proposing

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/pkg/signing"
)

// Metrics of proposing.
type Metrics struct {
	built, late, invalid prometheus.Counter
	delay, build         prometheus.Histogram
	unsigned             *prometheus.CounterVec
}

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	const prefix = "smeshery_consensus_proposals_"
	m := &Metrics{
		built: prometheus.NewCounter(prometheus.CounterOpts{
			Name: prefix + "built_total", Help: "Proposals of this node's identities that were published.",
		}),
		late: prometheus.NewCounter(prometheus.CounterOpts{
			Name: prefix + "late_total",
			Help: "Proposals that were published after the start of hare's preround, too late for a block.",
		}),
		invalid: prometheus.NewCounter(prometheus.CounterOpts{
			Name: prefix + "invalid_total", Help: "Proposals of this node's identities that failed its own validation.",
		}),
		delay: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name: prefix + "delay_seconds", Help: "From the start of a layer until its proposals are published.",
			Buckets: prometheus.ExponentialBuckets(0.005, 2, 14),
		}),
		build: prometheus.NewHistogram(prometheus.HistogramOpts{ // as in go-spacemesh (spec 09 §16)
			Name: "spacemesh_miner_proposal_build_seconds", Help: "Time to build and publish a layer's proposals.",
			Buckets: prometheus.ExponentialBuckets(0.1, 2, 10),
		}),
		unsigned: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "unsigned_total",
			Help: "Signatures and proofs for proposals that activation refused or did not return.",
		}, []string{"what"}),
	}
	for _, what := range []string{signing.Proposal.String(), signing.Ballot.String(), "eligibility"} {
		m.unsigned.WithLabelValues(what)
	}
	r.MustRegister(m.built, m.late, m.invalid, m.delay, m.build, m.unsigned)
	return m
}
