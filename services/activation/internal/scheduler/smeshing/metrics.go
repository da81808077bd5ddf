package smeshing

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
)

// metrics of a Smesher. Gauges of workers are computed when they are collected.
type metrics struct {
	smesher   *Smesher
	published prometheus.Counter
	requests  *prometheus.CounterVec
	failures  *prometheus.CounterVec
	restarts  prometheus.Counter
	searches  prometheus.Histogram
	// These have the names of go-spacemesh (spec 09 §16).
	window *prometheus.HistogramVec
	post   prometheus.Gauge

	steps, registrationCloses, publishEnds, failing, mismatch *prometheus.Desc
}

// Labels of requests to PoETs.
const (
	opRegister = "register"
	opProof    = "proof"

	outcomeOK     = "ok"
	outcomeFailed = "failed"
)

func newMetrics(r prometheus.Registerer, s *Smesher) *metrics {
	const prefix = "smeshery_activation_"
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(prefix+name, help, labels, nil)
	}
	m := &metrics{
		smesher: s,
		published: metric.Counter(r, prefix+"atxs_published_total",
			"Local identities' ATXs submitted to gossip."),
		requests: metric.CounterVec(r, prefix+"poet_requests_total",
			"Attempts to register with PoETs and fetch their proofs.", "operation", "outcome"),
		failures: metric.CounterVec(r, prefix+"rounds_failed_total",
			"Failed attempts to publish an ATX, by reason: poet, expired, refused, initial_post, awaited, other.",
			"reason"),
		restarts: metric.Counter(r, prefix+"worker_restarts_total",
			"Identity workers that panicked and were restarted."),
		searches: metric.Histogram(r, prefix+"positioning_seconds",
			"Duration of the search for a positioning or commitment ATX, which all identities share.",
			prometheus.ExponentialBuckets(0.01, 4, 8)),
		steps: desc("identity_steps", "Identities by step toward their next ATX.", "step"),
		failing: desc("poet_failing_identities",
			"Identities whose last PoET registration or proof request failed.", "poet", "reason"),
		mismatch: desc("poet_mismatch", "1 for a PoET that reports a setting that differs from its schedule.",
			"poet", "setting"),
		registrationCloses: desc("registration_closes_seconds",
			"Time until the next PoET round of any schedule starts, which closes its registration."),
		publishEnds: desc("publish_ends_seconds",
			"Shortest time that any identity has left to publish its pending ATX; absent if there are none."),
	}
	m.addSpacemesh(r)
	metric.Register(r, m)
	// The counters are exported as 0 from the start, so that their first increase shows.
	for _, operation := range []string{opRegister, opProof} {
		for _, outcome := range []string{outcomeOK, outcomeFailed} {
			m.requests.WithLabelValues(operation, outcome)
		}
	}
	for _, reason := range []string{"poet", "expired", "refused", "initial_post", "other"} {
		m.failures.WithLabelValues(reason)
	}
	return m
}

// Conditions of an identity that begins to prepare a registration, as labels.
const onTime, tooLate = "ontime", "late"

// addSpacemesh registers the metrics that have the names of go-spacemesh.
func (m *metrics) addSpacemesh(r prometheus.Registerer) {
	const prefix = "spacemesh_activation_"
	m.window = metric.HistogramVec(r, prefix+"publish_window_seconds",
		"Measured when an identity is ready to register: the time until registration closes (ontime), "+
			"or by how much it missed this epoch's round (late).",
		prometheus.ExponentialBuckets(1, 2, 10), "condition")
	m.window.WithLabelValues(onTime)
	m.window.WithLabelValues(tooLate)
	m.post = metric.Gauge(r, prefix+"post_duration",
		"Duration of the last PoST proof of any identity, from request to result, in nanoseconds.")
	metric.GaugeFunc(r, prefix+"poet_pow_duration",
		"Duration of the last proof of work for a PoET registration, in nanoseconds.",
		func() float64 { return float64(m.smesher.deps.PoETs.LastPow()) })
}

// observeWindow records the margin of an identity that has made the plan for its next ATX.
func (m *metrics) observeWindow(times atx.Calendar, plan atx.Plan, now time.Time) {
	registersInLaterEpoch := times.EpochAt(now) < plan.Registration
	previousRound := times.RoundStart(plan.Publish - 1)
	if registersInLaterEpoch && !now.Before(previousRound) {
		m.window.WithLabelValues(tooLate).Observe(now.Sub(previousRound).Seconds())
	}
	m.window.WithLabelValues(onTime).Observe(times.RoundStart(plan.Publish).Sub(now).Seconds())
}

func (m *metrics) countRequest(operation string, err error) {
	outcome := outcomeOK
	if err != nil {
		outcome = outcomeFailed
	}
	m.requests.WithLabelValues(operation, outcome).Inc()
}

// failureLabel returns the label for the reason of a failed attempt.
func failureLabel(err error) string {
	switch {
	case errors.Is(err, atx.ErrPoetUnstable):
		return "poet"
	case errors.Is(err, errInvalidInitialPost):
		return "initial_post"
	case errors.Is(err, atx.ErrChallengeExpired):
		return "expired"
	case errors.Is(err, errPermanent):
		return "refused"
	case errors.Is(err, errLastATXMissing):
		return "awaited"
	}
	return "other"
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- m.steps
	ch <- m.registrationCloses
	ch <- m.publishEnds
	ch <- m.failing
	ch <- m.mismatch
}

// Collect implements prometheus.Collector.
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	m.collectPoets(ch)
	m.collectWorkers(ch)
	now := m.smesher.now()
	ch <- constGauge(m.registrationCloses, m.nextRound(now).Sub(now).Seconds())
}

func (m *metrics) collectPoets(ch chan<- prometheus.Metric) {
	for _, server := range m.smesher.deps.PoETs.All() {
		if identities, reason := server.Failing(); identities > 0 {
			ch <- constGauge(m.failing, float64(identities), server.Name(), reason)
		}
		if err := server.Mismatch(); err != nil {
			ch <- constGauge(m.mismatch, 1, server.Name(), poets.SettingOf(err))
		}
	}
}

// collectWorkers sends the number of workers in each step, and the time until the first pending ATX expires.
func (m *metrics) collectWorkers(ch chan<- prometheus.Metric) {
	count := make(map[read.Step]int)
	var firstExpiry time.Time
	for _, current := range m.smesher.currentSteps() {
		count[current.step]++
		if current.publish != 0 && hasPendingATX(current.step) {
			firstExpiry = earliest(firstExpiry, m.smesher.calendar.PublishEnds(current.publish))
		}
	}
	for _, step := range read.WorkerSteps {
		ch <- constGauge(m.steps, float64(count[step]), string(step))
	}
	if !firstExpiry.IsZero() {
		ch <- constGauge(m.publishEnds, firstExpiry.Sub(m.smesher.now()).Seconds())
	}
}

func constGauge(desc *prometheus.Desc, value float64, labels ...string) prometheus.Metric {
	return prometheus.MustNewConstMetric(desc, prometheus.GaugeValue, value, labels...)
}

// nextRound returns when the next PoET round of any schedule starts.
func (m *metrics) nextRound(now time.Time) (next time.Time) {
	for _, s := range m.smesher.cfg.Schedules.All {
		next = earliest(next, nextRoundStart(s.Calendar(&m.smesher.cfg.Network), now))
	}
	return next
}

// hasPendingATX reports whether a step lies between the challenge of an ATX and its publication.
func hasPendingATX(step read.Step) bool {
	switch step {
	case read.StepRegister, read.StepWaitPoet, read.StepProve, read.StepWaitPublish, read.StepPublish:
		return true
	default:
		return false
	}
}
