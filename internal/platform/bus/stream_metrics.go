package bus

import (
	"context"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
)

// The state of the streams is cached for streamsTTL; a request for it takes at most
// streamsTimeout.
const (
	streamsTTL     = 5 * time.Second
	streamsTimeout = time.Second
)

// streamMetrics collects the size of the streams.
type streamMetrics struct {
	conn                              *Conn
	timeout                           time.Duration
	messages, bytes, oldest, watchers *prometheus.Desc

	mu      sync.Mutex
	read    time.Time
	streams []*jetstream.StreamInfo
}

// NewStreamMetrics returns a collector for the streams of the server. The metrics have the name
// of the connection's service; one service should register it.
func NewStreamMetrics(c *Conn) prometheus.Collector {
	desc := func(name, help string) *prometheus.Desc {
		prefix := "smeshery_" + strings.ReplaceAll(c.service, "-", "_") + "_stream_"
		return prometheus.NewDesc(prefix+name, help, []string{"stream"}, nil)
	}
	return &streamMetrics{
		conn:     c,
		timeout:  streamsTimeout,
		messages: desc("messages", "Messages in a stream; for GOSSIP_OUT, messages not yet published."),
		bytes:    desc("bytes", "Size of a stream."),
		oldest:   desc("oldest_seconds", "Age of the oldest message in a stream."),
		watchers: desc("consumers", "Consumers of a stream."),
	}
}

// Describe implements prometheus.Collector.
func (m *streamMetrics) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{m.messages, m.bytes, m.oldest, m.watchers} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (m *streamMetrics) Collect(ch chan<- prometheus.Metric) {
	for _, info := range m.info() {
		put := func(d *prometheus.Desc, v float64) {
			ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, info.Config.Name)
		}
		put(m.messages, float64(info.State.Msgs))
		put(m.bytes, float64(info.State.Bytes))
		put(m.watchers, float64(info.State.Consumers))
		age := 0.0
		if info.State.Msgs > 0 {
			age = max(0, time.Since(info.State.FirstTime).Seconds())
		}
		put(m.oldest, age)
	}
}

// info returns the cached state of the streams, or reads it again. Unavailable streams are
// omitted.
func (m *streamMetrics) info() []*jetstream.StreamInfo {
	m.mu.Lock()
	defer m.mu.Unlock()
	now := time.Now()
	if !m.read.IsZero() && now.Sub(m.read) < streamsTTL {
		return m.streams
	}
	ctx, cancel := context.WithTimeout(context.Background(), m.timeout)
	defer cancel()
	m.read = now
	m.streams = nil
	for _, cfg := range contract.Streams(1) {
		stream, err := m.conn.js.Stream(ctx, cfg.Name)
		if err != nil {
			continue
		}
		m.streams = append(m.streams, stream.CachedInfo())
	}
	return m.streams
}
