package p2p

import (
	"cmp"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/libp2p/go-libp2p/core/network"
	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/multiformats/go-multiaddr"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/services/gossip/internal/topics"
)

const metricPrefix = "smeshery_gossip_"

// Outcomes of messages of peers, as labels.
const (
	accepted  = "accepted"
	duplicate = "duplicate"
	ignored   = "ignored"
	rejected  = "rejected"
	// throttled: too many messages were in validation, or waited for it.
	throttled = "throttled"
)

// outcome is the label of dials and pings.
func outcome(ok bool) string {
	if ok {
		return "succeeded"
	}
	return "failed"
}

// hostMetrics are the host's metrics. The metrics of connections are read from libp2p.
type hostMetrics struct {
	host     *Host
	messages *prometheus.CounterVec
	validate *prometheus.HistogramVec
	dropped  *prometheus.CounterVec
	bans     prometheus.Counter
	unsent   prometheus.Counter
	dials    *prometheus.CounterVec
	pings    *prometheus.CounterVec
	scores   *prometheus.GaugeVec
	clock    prometheus.Gauge
	// peersOffset is clock under the name of go-spacemesh.
	peersOffset prometheus.Gauge

	connections, streams, traffic, mesh *prometheus.Desc
}

// totalConnections has the name of go-spacemesh (spec 09 §16).
var totalConnections = prometheus.NewDesc("spacemesh_p2p_total_connections", "Peer connections.", nil, nil)

func newMetrics(r prometheus.Registerer, h *Host) *hostMetrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return metric.CounterVec(r, metricPrefix+name, help, labels...)
	}
	read := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(metricPrefix+name, help, labels, nil)
	}
	m := &hostMetrics{
		host:     h,
		messages: counter("peer_messages_total", "Messages from peers, by topic and outcome.", "topic", "outcome"),
		validate: metric.HistogramVec(r, metricPrefix+"validation_seconds",
			"Time for the service that owns a topic to validate a peer's message.",
			prometheus.ExponentialBuckets(0.0005, 2, 16), "topic"),
		dropped: counter("dropped_requests_total", "Peer requests that exceeded the peer's quota or were abandoned.",
			"protocol"),
		bans: metric.Counter(r, metricPrefix+"banned_peers_total",
			"Peers banned for sending false data or withholding data."),
		unsent: metric.Counter(r, metricPrefix+"unsent_messages_total",
			"Messages not sent to a peer because its queue was full."),
		dials: counter("dials_total", "Dialled peers, by outcome.", "outcome"),
		pings: counter("pings_total", "Pings to the configured peers, by outcome.", "outcome"),
		scores: metric.GaugeVec(r, metricPrefix+"penalised_peers",
			"Peers whose gossip score is below a threshold.", "threshold"),
		clock: metric.Gauge(r, metricPrefix+"clock_offset_seconds",
			"Median offset of the peers' clocks from the local clock; positive if they are ahead."),
		peersOffset: metric.Gauge(r, "spacemesh_clock_peers_offset",
			"Offset between the peers' clocks and the local clock, in seconds."),
		connections: read("connections", "Peer connections, by direction.", "direction"),
		streams:     read("streams", "Open streams, by protocol.", "protocol"),
		traffic: read("traffic_bytes_total", "Transferred bytes, by protocol and direction.",
			"protocol", "direction"),
		mesh: read("mesh_peers", "Peers that relay a topic.", "topic"),
	}
	for topic := range topics.Names(&h.cfg.Network) {
		for _, o := range []string{accepted, duplicate, ignored, rejected, throttled} {
			m.messages.WithLabelValues(string(topic), o)
		}
	}
	for _, ok := range []bool{true, false} {
		m.dials.WithLabelValues(outcome(ok))
		m.pings.WithLabelValues(outcome(ok))
	}
	m.countScores(nil)
	return m
}

// Describe implements prometheus.Collector.
func (m *hostMetrics) Describe(to chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{m.connections, m.streams, m.traffic, m.mesh, totalConnections} {
		to <- d
	}
}

// Collect implements prometheus.Collector.
func (m *hostMetrics) Collect(to chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, value int, labels ...string) {
		to <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, float64(value), labels...)
	}
	directions := map[string]int{"inbound": 0, "outbound": 0}
	streams := make(map[string]int)
	for _, c := range m.host.libp2p.Network().Conns() {
		directions[strings.ToLower(c.Stat().Direction.String())]++
		for _, s := range c.GetStreams() {
			streams[cmp.Or(string(s.Protocol()), contract.OtherTraffic)]++
		}
	}
	for direction, n := range directions {
		gauge(m.connections, n, direction)
	}
	gauge(totalConnections, directions["inbound"]+directions["outbound"])
	for protocol, n := range streams {
		gauge(m.streams, n, protocol)
	}
	for protocol, t := range m.host.activity.protocolTraffic() {
		if protocol != contract.TotalTraffic {
			to <- prometheus.MustNewConstMetric(m.traffic, prometheus.CounterValue, float64(t.Sent), protocol, "sent")
			to <- prometheus.MustNewConstMetric(m.traffic, prometheus.CounterValue, float64(t.Received), protocol,
				"received")
		}
	}
	if p := m.host.pubsub.Load(); p != nil {
		for topic, joined := range p.topics {
			gauge(m.mesh, p.mesh.size(joined.String()), string(topic))
		}
	}
}

// countScores counts the peers with low scores (spec 08 §4.4).
func (m *hostMetrics) countScores(scores map[libpeer.ID]float64) {
	limits := scoreThresholds()
	for name, limit := range map[string]float64{
		"gossip": limits.GossipThreshold, "publish": limits.PublishThreshold, "graylist": limits.GraylistThreshold,
	} {
		n := 0
		for _, score := range scores {
			if score < limit {
				n++
			}
		}
		m.scores.WithLabelValues(name).Set(float64(n))
	}
}

// dials counts dialled peers. It is a swarm.MetricsTracer.
type dials struct{ *hostMetrics }

// DialCompleted implements swarm.MetricsTracer.
func (d dials) DialCompleted(success bool, _ int, _ time.Duration) {
	d.hostMetrics.dials.WithLabelValues(outcome(success)).Inc()
}

func (dials) OpenedConnection(network.Direction, crypto.PubKey, network.ConnectionState, multiaddr.Multiaddr) {
}
func (dials) ClosedConnection(network.Direction, time.Duration, network.ConnectionState, multiaddr.Multiaddr) {
}
func (dials) CompletedHandshake(time.Duration, network.ConnectionState, multiaddr.Multiaddr) {}
func (dials) FailedDialing(multiaddr.Multiaddr, error, error)                                {}
func (dials) DialRankingDelay(time.Duration)                                                 {}
func (dials) UpdatedBlackHoleSuccessCounter(string, swarm.BlackHoleState, int, float64)      {}

// register adds the metrics that are read from the open host.
func (m *hostMetrics) register(r prometheus.Registerer) {
	metric.Register(r, m)
	if m.host.cfg.TransportMetrics {
		metric.Register(r, transportMetrics{prometheus.DefaultGatherer})
	}
}
