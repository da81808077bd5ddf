package gossip

import (
	"cmp"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/services/gossip/internal/syncing"
	"github.com/smeshery/smeshery/services/gossip/internal/topics"
)

// spacemeshMetrics have the names, labels and buckets of go-spacemesh (spec 09 §16).
type spacemeshMetrics struct {
	params  *network.Params
	names   map[contract.GossipTopic]string
	network Network
	// position is nil on a replica that does not sync.
	position atomic.Pointer[func() syncing.Position]

	latency, processed                                 *prometheus.HistogramVec
	received, receivedBytes, delivered, deliveredBytes *prometheus.CounterVec
}

func newSpacemeshMetrics(r prometheus.Registerer, params *network.Params, n Network) *spacemeshMetrics {
	counter := func(name, help string) *prometheus.CounterVec {
		return metric.CounterVec(r, "spacemesh_p2p_"+name, help, "protocol")
	}
	m := &spacemeshMetrics{
		params: params, names: topics.Names(params), network: n,
		latency: metric.HistogramVec(r, "spacemesh_message_latency_seconds",
			"Time from the start of a layer or round until a valid proposal, hare message or beacon message "+
				"for it was received or published. The sign is pos, or neg for a message that was early.",
			prometheus.ExponentialBuckets(0.1, 2, 12), "protocol", "type", "sign"),
		processed: metric.HistogramVec(r, "spacemesh_p2p_processed_messages_duration",
			"Time to validate a peer's message in nanoseconds, by topic and result: accept, ignore, reject.",
			prometheus.ExponentialBuckets(1e6, 4, 10), "protocol", "result"),
		received:       counter("received_messages_count", "Validated messages from peers, by topic."),
		receivedBytes:  counter("received_messages_bytes", "Bytes of validated messages from peers, by topic."),
		delivered:      counter("delivered_messages_count", "Accepted messages from peers, by topic."),
		deliveredBytes: counter("delivered_messages_bytes", "Bytes of accepted messages from peers, by topic."),
	}
	m.latency.WithLabelValues(peer.TopicProposal, peer.TopicProposal, "pos")
	for _, name := range m.names {
		m.processed.WithLabelValues(name, validation.Accept.String())
	}
	return m
}

// countValidated counts a message of a peer.
func (m *spacemeshMetrics) countValidated(
	topic contract.GossipTopic, body []byte, arrived time.Time, a validation.Action,
) {
	name := m.names[topic]
	m.processed.WithLabelValues(name, cmp.Or(a, validation.Ignore).String()).Observe(float64(time.Since(arrived)))
	m.received.WithLabelValues(name).Inc()
	m.receivedBytes.WithLabelValues(name).Add(float64(len(body)))
	if a == validation.Accept {
		m.delivered.WithLabelValues(name).Inc()
		m.deliveredBytes.WithLabelValues(name).Add(float64(len(body)))
		m.observeLatency(topic, body, arrived)
	}
}

// observeLatency is only for valid messages: others may claim any time.
func (m *spacemeshMetrics) observeLatency(topic contract.GossipTopic, body []byte, arrived time.Time) {
	due, round := topics.Due(m.params, topic, body)
	if due.IsZero() {
		return
	}
	protocol := m.names[topic]
	sign := "pos"
	// Only hare's messages have a named round, so what remains belongs to the beacon.
	if round == "" && topic != contract.TopicProposal {
		protocol = "b1" // for all topics of the beacon
	}
	if arrived.Before(due) {
		sign = "neg"
	}
	m.latency.WithLabelValues(protocol, cmp.Or(round, m.names[topic]), sign).Observe(arrived.Sub(due).Abs().Seconds())
}

var (
	totalPeers       = prometheus.NewDesc("spacemesh_p2p_total_peers", "Connected peers.", nil, nil)
	peersPerProtocol = prometheus.NewDesc("spacemesh_p2p_peers_per_protocol",
		"Peers by gossip protocol version, such as /meshsub/1.2.0.", []string{"protocol"}, nil)
	syncState = prometheus.NewDesc("spacemesh_syncer_sync_state",
		"1 for the node's state: not, gossip or synced. atx_synced is 1 once the node has the ATXs of past epochs.",
		[]string{"state"}, nil)
	syncedLayer  = prometheus.NewDesc("spacemesh_syncer_layer", "The highest processed layer.", nil, nil)
	syncedLayers = prometheus.NewDesc("spacemesh_syncer_layers",
		"The highest layer whose ballots were fetched (data), and that was processed (opinion).", []string{"data"}, nil)
)

// Describe implements prometheus.Collector.
func (*spacemeshMetrics) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{totalPeers, peersPerProtocol, syncState, syncedLayer, syncedLayers} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (m *spacemeshMetrics) Collect(to chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, value float64, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, value, labels...)
	}
	gauge(totalPeers, float64(len(m.network.Peers())))
	peers := m.network.PubSubPeers()
	for _, protocol := range peer.GossipProtocols() {
		gauge(peersPerProtocol, float64(peers[protocol]), protocol)
	}
	position := m.position.Load()
	if position == nil {
		return
	}
	p := (*position)()
	for state, is := range map[string]bool{
		"not": p.Sync == catchup.NotSynced, "gossip": p.Sync == catchup.GossipSync, "synced": p.Sync == catchup.Synced,
		"atx_synced": p.ATXSynced,
	} {
		value := 0.0
		if is {
			value = 1
		}
		gauge(syncState, value, state)
	}
	gauge(syncedLayer, float64(p.Processed))
	gauge(syncedLayers, float64(p.Processed), "opinion")
	gauge(syncedLayers, float64(p.Complete), "data")
}
