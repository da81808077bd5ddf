package gossip

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Outcomes of local messages, as labels.
const (
	published = "published"
	// retried: the network did not accept it; its service sends it again.
	retried = "retried"
	// expired: a vote that was too old.
	expired = "expired"
)

// Outcomes of peers' requests, as labels.
const (
	answered = "answered"
	// refused: the peer gets an error text, because an object is missing or the request is invalid.
	refused = "refused"
	// dropped: the stream was closed, because the request is malformed or the peer left.
	dropped = "dropped"
	// failed: the database returned an error.
	failed = "failed"
)

// metrics of one service instance.
type metrics struct {
	outgoing *prometheus.CounterVec
	served   *prometheus.CounterVec
	fetched  *prometheus.CounterVec
	sets     prometheus.Histogram

	spacemesh *spacemeshMetrics
}

func newMetrics(cfg *Config, r prometheus.Registerer, network Network) *metrics {
	const prefix = "smeshery_gossip_"
	m := &metrics{
		outgoing: metric.CounterVec(r, prefix+"local_messages_total",
			"Local messages, by topic and outcome.", "topic", "outcome"),
		served: metric.CounterVec(r, prefix+"requests_served_total",
			"Requests from peers, by protocol and outcome.", "protocol", "outcome"),
		fetched: metric.CounterVec(r, prefix+"fetched_objects_total",
			"Objects requested from peers, by kind and outcome.", "kind", "outcome"),
		sets: metric.Histogram(r, prefix+"active_set_seconds",
			"Time from the first request for an active set until it is stored.",
			prometheus.ExponentialBuckets(0.25, 4, 6)),
		spacemesh: newSpacemeshMetrics(r, &cfg.Network, network),
	}
	for _, topic := range contract.GossipTopics() {
		for _, outcome := range []string{published, retried, expired} {
			m.outgoing.WithLabelValues(string(topic), outcome)
		}
	}
	for _, protocol := range fetch.Protocols() {
		for _, outcome := range []string{answered, refused, dropped, failed} {
			m.served.WithLabelValues(protocol, outcome)
		}
	}
	for _, kind := range contract.Hints() {
		for _, outcome := range contract.FetchOutcomes() {
			m.fetched.WithLabelValues(string(kind), outcome.String())
		}
	}
	metric.GaugeFunc(r, prefix+"peers", "Connected peers.",
		func() float64 { return float64(len(network.Peers())) })
	metric.Register(r, m.spacemesh)
	return m
}

func (m *metrics) count(topic contract.GossipTopic, outcome string, messages int) {
	m.outgoing.WithLabelValues(string(topic), outcome).Add(float64(messages))
}

func (m *metrics) fetchFinished(kind wire.Hint, outcome contract.FetchOutcome, took time.Duration) {
	if kind == wire.HintActiveSet && outcome == contract.FetchStored {
		m.sets.Observe(took.Seconds())
	}
	m.fetched.WithLabelValues(string(kind), outcome.String()).Inc()
}
