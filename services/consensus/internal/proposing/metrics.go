package proposing

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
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
		built: metric.Counter(r, prefix+"built_total",
			"Proposals published by this node's identities."),
		late: metric.Counter(r, prefix+"late_total",
			"Proposals published after hare's preround started, too late for a block."),
		invalid: metric.Counter(r, prefix+"invalid_total",
			"This node's proposals that failed its own validation."),
		delay: metric.Histogram(r, prefix+"delay_seconds",
			"Time from the start of a layer until its proposals are published.",
			prometheus.ExponentialBuckets(0.005, 2, 14)),
		// As in go-spacemesh (spec 09 §16).
		build: metric.Histogram(r, "spacemesh_miner_proposal_build_seconds",
			"Time to build and publish a layer's proposals.", prometheus.ExponentialBuckets(0.1, 2, 10)),
		unsigned: metric.CounterVec(r, prefix+"unsigned_total",
			"Proposal signatures and proofs that activation refused or did not return.", "what"),
	}
	for _, what := range []string{signing.Proposal.String(), signing.Ballot.String(), "eligibility"} {
		m.unsigned.WithLabelValues(what)
	}
	return m
}
