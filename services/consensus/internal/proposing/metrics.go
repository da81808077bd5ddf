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
			"Proposals of this node's identities that were published."),
		late: metric.Counter(r, prefix+"late_total",
			"Proposals that were published after the start of hare's preround, too late for a block."),
		invalid: metric.Counter(r, prefix+"invalid_total",
			"Proposals of this node's identities that failed its own validation."),
		delay: metric.Histogram(r, prefix+"delay_seconds",
			"From the start of a layer until its proposals are published.",
			prometheus.ExponentialBuckets(0.005, 2, 14)),
		// As in go-spacemesh (spec 09 §16).
		build: metric.Histogram(r, "spacemesh_miner_proposal_build_seconds",
			"Time to build and publish a layer's proposals.", prometheus.ExponentialBuckets(0.1, 2, 10)),
		unsigned: metric.CounterVec(r, prefix+"unsigned_total",
			"Signatures and proofs for proposals that activation refused or did not return.", "what"),
	}
	for _, what := range []string{signing.Proposal.String(), signing.Ballot.String(), "eligibility"} {
		m.unsigned.WithLabelValues(what)
	}
	return m
}
