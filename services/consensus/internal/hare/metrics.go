package hare

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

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
		messages: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "messages_total", Help: "Hare messages from peers by the action of their validation.",
		}, []string{"result"}),
		layers: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: prefix + "layers_total", Help: "Sessions of hare that ended, with an agreement or without.",
		}, []string{"outcome"}),
		published: prometheus.NewCounter(prometheus.CounterOpts{
			Name: prefix + "published_total", Help: "Hare messages of this node's identities that were published.",
		}),
		unsigned: prometheus.NewCounter(prometheus.CounterOpts{
			Name: prefix + "unsigned_total", Help: "Hare messages of this node's identities that were not signed.",
		}),
		late: prometheus.NewCounter(prometheus.CounterOpts{
			Name: prefix + "late_total",
			Help: "Hare messages of this node's identities that were dropped, since their session was over.",
		}),
		publishDelay: prometheus.NewHistogram(prometheus.HistogramOpts{
			Name:    prefix + "publish_delay_seconds",
			Help:    "From the start of a round until the messages of this node's identities are published.",
			Buckets: prometheus.ExponentialBuckets(0.002, 2, 14),
		}),
		sessions: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "spacemesh_hare_session",
			Help: "Sessions of hare 3 and hare 4 that reached a stage: started, weakcoin, result, terminated.",
		}, []string{"stage"}),
	}
	for _, stage := range []string{stageStarted, stageCoin, stageResult, stageTerminated} {
		m.sessions.WithLabelValues(stage)
	}
	for _, outcome := range []string{"agreed", "failed"} {
		m.layers.WithLabelValues(outcome)
	}
	r.MustRegister(m.messages, m.layers, m.published, m.unsigned, m.late, m.publishDelay, m.sessions)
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
