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
	s         *Smesher
	published prometheus.Counter
	requests  *prometheus.CounterVec
	failures  *prometheus.CounterVec
	restarts  prometheus.Counter
	searches  prometheus.Histogram
	// These have the names of go-spacemesh (spec 09 §16).
	window *prometheus.HistogramVec
	post   prometheus.Gauge

	steps, closes, ends, failing, mismatch *prometheus.Desc
}

// Labels of requests to PoETs.
const (
	opRegister, opProof      = "register", "proof"
	outcomeOK, outcomeFailed = "ok", "failed"
)

func newMetrics(r prometheus.Registerer, s *Smesher) *metrics {
	const prefix = "smeshery_activation_"
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc(prefix+name, help, labels, nil)
	}
	m := &metrics{
		s: s,
		published: metric.Counter(r, prefix+"atxs_published_total",
			"ATXs of local identities that were submitted to gossip."),
		requests: metric.CounterVec(r, prefix+"poet_requests_total",
			"Tries of identities to register at PoETs and to get their proofs.", "operation", "outcome"),
		failures: metric.CounterVec(r, prefix+"rounds_failed_total",
			"Failed attempts to publish an ATX, by reason: poet, expired, refused, initial_post, awaited, other.",
			"reason"),
		restarts: metric.Counter(r, prefix+"worker_restarts_total",
			"Identity workers that panicked and were restarted."),
		searches: metric.Histogram(r, prefix+"positioning_seconds",
			"Time of a search for a positioning or commitment ATX, which all identities share.",
			prometheus.ExponentialBuckets(0.01, 4, 8)),
		steps: desc("identity_steps", "Identities by step towards their next ATX.", "step"),
		failing: desc("poet_failing_identities",
			"Identities whose last registration or request for a proof failed at a PoET.", "poet", "reason"),
		mismatch: desc("poet_mismatch", "1 for a PoET that states another value of a setting than its schedule has.",
			"poet", "setting"),
		closes: desc("registration_closes_seconds",
			"Time until the next PoET round of any schedule begins, which ends registration for it."),
		ends: desc("publish_ends_seconds",
			"Least time that an identity has left to publish its pending ATX; absent without pending ATXs."),
	}
	m.addSpacemesh(r)
	metric.Register(r, m)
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

func (m *metrics) addSpacemesh(r prometheus.Registerer) {
	const prefix = "spacemesh_activation_"
	m.window = metric.HistogramVec(r, prefix+"publish_window_seconds",
		"When an identity is ready for its next registration: the time until registration closes (ontime), "+
			"and the time by which the identity has missed the round of this epoch (late).",
		prometheus.ExponentialBuckets(1, 2, 10), "condition")
	m.window.WithLabelValues(onTime)
	m.window.WithLabelValues(tooLate)
	m.post = metric.Gauge(r, prefix+"post_duration",
		"Nanoseconds from the request for the last PoST proof of any identity until its result.")
	metric.GaugeFunc(r, prefix+"poet_pow_duration",
		"Nanoseconds of the last proof of work for a registration at a PoET.",
		func() float64 { return float64(m.s.deps.PoETs.LastPow()) })
}

// observeWindow records the margin of an identity that has made the plan for its next ATX.
func (m *metrics) observeWindow(c atx.Calendar, plan atx.Plan, now time.Time) {
	if c.EpochAt(now) < plan.Registration && !now.Before(c.RoundStart(plan.Publish-1)) {
		m.window.WithLabelValues(tooLate).Observe(now.Sub(c.RoundStart(plan.Publish - 1)).Seconds())
	}
	m.window.WithLabelValues(onTime).Observe(c.RoundStart(plan.Publish).Sub(now).Seconds())
}

func (m *metrics) countRequest(operation string, err error) {
	outcome := outcomeOK
	if err != nil {
		outcome = outcomeFailed
	}
	m.requests.WithLabelValues(operation, outcome).Inc()
}

// reasonOf returns the label for the reason of a failed attempt.
func reasonOf(err error) string {
	switch {
	case errors.Is(err, atx.ErrPoetUnstable):
		return "poet"
	case errors.Is(err, errInitialPost):
		return "initial_post"
	case errors.Is(err, atx.ErrChallengeExpired):
		return "expired"
	case errors.Is(err, errPermanent):
		return "refused"
	case errors.Is(err, errAwaited):
		return "awaited"
	}
	return "other"
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(ch chan<- *prometheus.Desc) {
	ch <- m.steps
	ch <- m.closes
	ch <- m.ends
	ch <- m.failing
	ch <- m.mismatch
}

// Collect implements prometheus.Collector.
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	gauge := func(d *prometheus.Desc, v float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(d, prometheus.GaugeValue, v, labels...)
	}
	for _, server := range m.s.deps.PoETs.All() {
		if identities, reason := server.Failing(); identities > 0 {
			gauge(m.failing, float64(identities), server.Name(), reason)
		}
		if err := server.Mismatch(); errors.Is(err, poets.ErrPhaseShift) {
			gauge(m.mismatch, 1, server.Name(), "phase-shift")
		} else if err != nil {
			gauge(m.mismatch, 1, server.Name(), "cycle-gap")
		}
	}
	count := make(map[read.Step]int)
	var ends time.Time
	for _, p := range m.s.positions() {
		count[p.step]++
		if p.publish == 0 || !working(p.step) {
			continue
		}
		ends = earliest(ends, m.s.calendar.PublishEnds(p.publish))
	}
	for _, step := range read.WorkerSteps {
		gauge(m.steps, float64(count[step]), string(step))
	}
	now := m.s.deps.Clock.Now()
	gauge(m.closes, m.nextRound(now).Sub(now).Seconds())
	if !ends.IsZero() {
		gauge(m.ends, ends.Sub(now).Seconds())
	}
}

// nextRound returns when the next PoET round begins.
func (m *metrics) nextRound(now time.Time) (next time.Time) {
	for _, s := range m.s.cfg.Schedules.All {
		c := s.Calendar(&m.s.cfg.Network)
		next = earliest(next, c.RoundStart(c.PlanChallenge(now, nil).Publish))
	}
	return next
}

// working reports whether a step is part of an attempt.
func working(s read.Step) bool {
	switch s {
	case read.StepRegister, read.StepWaitPoet, read.StepProve, read.StepWaitPublish, read.StepPublish:
		return true
	}
	return false
}

func earliest(a, b time.Time) time.Time {
	if a.IsZero() || b.Before(a) {
		return b
	}
	return a
}
