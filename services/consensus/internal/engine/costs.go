package engine

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/domain/attacks"
	"github.com/smeshery/smeshery/internal/platform/metric"
)

// Costs measures expensive checks, so that a replay can report its speed without them.
type Costs struct {
	VRF     *Cost
	Ballots prometheus.Counter
	Layers  prometheus.Counter
	// LayersLost counts layers that state had lost and applied again.
	LayersLost prometheus.Counter
	// Bootstrap times the documents of the bootstrap server, and FailedPolls counts its polls.
	Bootstrap   prometheus.Histogram
	FailedPolls prometheus.Gauge
	work        *prometheus.HistogramVec
	attacks     *attacks.Reporter
}

// Work that takes seconds in a large network: the values of the label of work_seconds.
const (
	workRecover     = "recover"
	workLoadATXs    = "load_atxs"
	workWeighSet    = "weigh_set"
	workPrepareSet  = "prepare_set"
	workBuildOracle = "build_oracle"
)

// startTimer starts a measurement of work; calling the result ends it.
func (c *Costs) startTimer(work string) func() {
	began := time.Now()
	return func() { c.work.WithLabelValues(work).Observe(time.Since(began).Seconds()) }
}

// PrepareSet returns the histogram for preparing the local active set.
func (c *Costs) PrepareSet() prometheus.Observer { return c.work.WithLabelValues(workPrepareSet) }

// Cost counts and times one kind of check.
type Cost struct {
	count, seconds prometheus.Counter
}

// Start starts a measurement; calling the result ends it.
func (c *Cost) Start() func() {
	began := time.Now()
	return func() {
		c.count.Inc()
		c.seconds.Add(time.Since(began).Seconds())
	}
}

// NewCosts registers the counters.
func NewCosts(r prometheus.Registerer) *Costs {
	counter := func(name, help string) prometheus.Counter {
		return metric.Counter(r, "smeshery_consensus_"+name, help)
	}
	bootstrap := metric.Histogram(r, "smeshery_consensus_bootstrap_seconds",
		"Time from requesting a bootstrap document until it is stored.",
		prometheus.ExponentialBuckets(0.25, 4, 6))
	work := metric.HistogramVec(r, "smeshery_consensus_work_seconds",
		"Duration of work that grows with the number of ATXs.", prometheus.ExponentialBuckets(0.01, 4, 8),
		"work")
	for _, name := range []string{workRecover, workLoadATXs, workWeighSet, workPrepareSet, workBuildOracle} {
		work.WithLabelValues(name)
	}
	return &Costs{
		Bootstrap: bootstrap, work: work, attacks: attacks.NewReporter(r, "consensus"),
		FailedPolls: metric.Gauge(r, "smeshery_consensus_bootstrap_failed_polls",
			"Consecutive failed polls of the bootstrap server."),
		VRF: &Cost{
			count:   counter("vrf_verifications_total", "Ballot and certificate VRF proofs verified."),
			seconds: counter("vrf_verification_seconds_total", "Time spent verifying VRF proofs."),
		},
		Ballots:    counter("ballots_total", "Ballots validated."),
		Layers:     counter("layers_processed_total", "Layers processed."),
		LayersLost: counter("layers_lost_total", "Layers that the state service lost and reapplied."),
	}
}
