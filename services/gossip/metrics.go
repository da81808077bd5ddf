package gossip

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Outcomes of local messages, as labels.
const (
	published = "published"
	// retried: the network did not accept it; it is redelivered.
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

func newMetrics(cfg *Config, registry prometheus.Registerer, conn *bus.Conn, network Network) (*metrics, error) {
	const prefix = "smeshery_gossip_"
	m := &metrics{
		outgoing: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "local_messages_total", Help: "Local messages, by topic and outcome.",
		}, []string{"topic", "outcome"}),
		served: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "requests_served_total", Help: "Requests of peers, by protocol and outcome.",
		}, []string{"protocol", "outcome"}),
		fetched: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "fetched_objects_total",
			Help: "Objects that were requested from peers, by kind and outcome.",
		}, []string{"kind", "outcome"}),
		sets: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    prefix + "active_set_seconds",
			Help:    "Time from the first request for an active set until it is stored.",
			Buckets: prometheus.ExponentialBuckets(0.25, 4, 6),
		}),
		spacemesh: newSpacemeshMetrics(&cfg.Network, network),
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
	if registry == nil {
		return m, nil
	}
	peers := prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: prefix + "peers", Help: "Connected peers."},
		func() float64 { return float64(len(network.Peers())) })
	for _, c := range append(m.spacemesh.collectors(),
		m.outgoing, m.served, m.fetched, m.sets, peers, bus.NewStreamMetrics(conn),
	) {
		if err := registry.Register(c); err != nil {
			return nil, err
		}
	}
	return m, nil
}

func (m *metrics) count(topic contract.GossipTopic, outcome string) {
	m.outgoing.WithLabelValues(string(topic), outcome).Inc()
}

func (m *metrics) fetchFinished(kind wire.Hint, outcome contract.FetchOutcome, took time.Duration) {
	if kind == wire.HintActiveSet && outcome == contract.FetchStored {
		m.sets.Observe(took.Seconds())
	}
	m.fetched.WithLabelValues(string(kind), outcome.String()).Inc()
}
