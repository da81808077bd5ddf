package hare

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/pkg/validation"
)

// Metrics of hare. Nil disables them.
type Metrics struct {
	messages, layers    *prometheus.CounterVec
	published, unsigned prometheus.Counter
	late                prometheus.Counter
	publishDelay        prometheus.Histogram
	sessions            *prometheus.CounterVec
}

// Stages of a session, as go-spacemesh names them (spec 09 §16).
const stageStarted, stageCoin, stageResult, stageTerminated = "started", "weakcoin", "result", "terminated"

// NewMetrics registers the metrics.
func NewMetrics(r prometheus.Registerer) *Metrics {
	const prefix = "smeshery_consensus_hare_"
	m := &Metrics{
		messages: metric.CounterVec(r, prefix+"messages_total",
			"Hare messages from peers, by validation result.", "result"),
		layers: metric.CounterVec(r, prefix+"layers_total",
			"Hare sessions that ended, with or without agreement.", "outcome"),
		published: metric.Counter(r, prefix+"published_total",
			"Hare messages published by this node's identities."),
		unsigned: metric.Counter(r, prefix+"unsigned_total",
			"Hare messages from this node's identities that were not signed."),
		late: metric.Counter(r, prefix+"late_total",
			"Hare messages from this node's identities that were dropped because their session had ended."),
		publishDelay: metric.Histogram(r, prefix+"publish_delay_seconds",
			"Time from the start of a round until this node's messages are published.",
			prometheus.ExponentialBuckets(0.002, 2, 14)),
		sessions: metric.CounterVec(r, "spacemesh_hare_session",
			"Hare 3 and hare 4 sessions that reached a stage: started, weakcoin, result, terminated.", "stage"),
	}
	for _, stage := range []string{stageStarted, stageCoin, stageResult, stageTerminated} {
		m.sessions.WithLabelValues(stage)
	}
	for _, outcome := range []string{"agreed", "failed"} {
		m.layers.WithLabelValues(outcome)
	}
	return m
}

func (m *Metrics) reached(stage string) {
	if m != nil {
		m.sessions.WithLabelValues(stage).Inc()
	}
}

func (m *Metrics) validated(v validation.Action) {
	if m != nil {
		m.messages.WithLabelValues(v.String()).Inc()
	}
}

func (m *Metrics) ended(err error) {
	if m == nil {
		return
	}
	outcome := "agreed"
	if err != nil {
		outcome = "failed"
	}
	m.layers.WithLabelValues(outcome).Inc()
	m.reached(stageTerminated)
}

func (m *Metrics) sent(messages int, after time.Duration) {
	if m != nil && messages > 0 {
		m.published.Add(float64(messages))
		m.publishDelay.Observe(after.Seconds())
	}
}

func (m *Metrics) dropped(unsigned, late int) {
	if m != nil {
		m.unsigned.Add(float64(unsigned))
		m.late.Add(float64(late))
	}
}
