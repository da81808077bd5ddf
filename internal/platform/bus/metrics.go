package bus

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/health"
)

// metrics of one connection. The labels are subjects of package contract, and codes.
type metrics struct {
	conn    *Conn
	calls   *prometheus.CounterVec
	served  *prometheus.CounterVec
	seconds *prometheus.HistogramVec
	panics  *prometheus.CounterVec
	denied  prometheus.Counter

	length, bytes, oldest, dropped, rejected *prometheus.Desc
}

func newMetrics(service string, c *Conn) *metrics {
	prefix := "smeshery_" + strings.ReplaceAll(service, "-", "_") + "_bus_"
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return prometheus.NewCounterVec(prometheus.CounterOpts{Name: prefix + name, Help: help}, labels)
	}
	desc := func(name, help string) *prometheus.Desc {
		return prometheus.NewDesc(prefix+name, help, []string{"subject"}, nil)
	}
	return &metrics{
		conn:   c,
		calls:  counter("calls_total", "Requests sent, by response code.", "subject", "code"),
		served: counter("requests_total", "Requests and messages handled, by response code.", "subject", "code"),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    prefix + "request_seconds",
			Help:    "Time from receiving a request to responding, including queue time.",
			Buckets: prometheus.ExponentialBuckets(0.0005, 4, 9),
		}, []string{"subject"}),
		panics: counter("panics_total", "Handlers that panicked.", "subject"),
		denied: prometheus.NewCounter(prometheus.CounterOpts{
			Name: prefix + "denied_total", Help: "Publications and subscriptions denied by the NATS server.",
		}),
		length:   desc("queue_length", "Messages in the queue."),
		bytes:    desc("queue_bytes", "Total size of the queued messages."),
		oldest:   desc("queue_oldest_seconds", "Age of the oldest queued message."),
		dropped:  desc("queue_dropped_total", "Messages dropped in favor of newer ones."),
		rejected: desc("queue_rejected_total", "Messages rejected on arrival because the queue was full."),
	}
}

func (m *metrics) called(subject string, err error) {
	code := Code("ok")
	if err != nil && !errors.As(err, &code) {
		code = "failed"
	}
	m.calls.WithLabelValues(subject, string(code)).Inc()
	if code != Unavailable && code != Internal && code != DeadlineExceeded && code != "failed" {
		err = nil // the service has replied
	}
	if !errors.Is(err, context.Canceled) {
		health.Of(m.conn.log).Call(health.RequestsFailing, "Calls from {service} to "+subject+" are failing", err)
	}
}

func (m *metrics) handled(subject string, code Code, took time.Duration) {
	m.served.WithLabelValues(subject, string(code)).Inc()
	m.seconds.WithLabelValues(subject).Observe(took.Seconds())
}

// Describe implements prometheus.Collector.
func (m *metrics) Describe(ch chan<- *prometheus.Desc) {
	m.calls.Describe(ch)
	m.served.Describe(ch)
	m.seconds.Describe(ch)
	m.panics.Describe(ch)
	m.denied.Describe(ch)
	for _, d := range []*prometheus.Desc{m.length, m.bytes, m.oldest, m.dropped, m.rejected} {
		ch <- d
	}
}

// Collect implements prometheus.Collector.
func (m *metrics) Collect(ch chan<- prometheus.Metric) {
	m.calls.Collect(ch)
	m.served.Collect(ch)
	m.seconds.Collect(ch)
	m.panics.Collect(ch)
	m.denied.Collect(ch)
	for subject, st := range m.queues() {
		put := func(d *prometheus.Desc, t prometheus.ValueType, v float64) {
			ch <- prometheus.MustNewConstMetric(d, t, v, subject)
		}
		put(m.length, prometheus.GaugeValue, float64(st.length))
		put(m.bytes, prometheus.GaugeValue, float64(st.bytes))
		put(m.oldest, prometheus.GaugeValue, st.oldest.Seconds())
		put(m.dropped, prometheus.CounterValue, float64(st.dropped))
		put(m.rejected, prometheus.CounterValue, float64(st.rejected))
	}
}

// queues sums the queues of each subject: a topic may have several subscriptions.
func (m *metrics) queues() map[string]queueStats {
	sum := make(map[string]queueStats)
	for _, s := range m.conn.subscriptions() {
		a := sum[s.subject]
		b := s.box.stats()
		sum[s.subject] = queueStats{
			length:   a.length + b.length,
			bytes:    a.bytes + b.bytes,
			oldest:   max(a.oldest, b.oldest),
			dropped:  a.dropped + b.dropped,
			rejected: a.rejected + b.rejected,
		}
	}
	return sum
}

// maxQueueWait is how long a message may wait until its service counts as overloaded.
const maxQueueWait = 15 * time.Second

// Backlogs returns a finding for each queue in which a message has waited too long.
func (c *Conn) Backlogs() (found []health.Finding) {
	for subject, queue := range c.metrics.queues() {
		if queue.oldest > maxQueueWait {
			found = append(found, health.Finding{
				Code: health.Overloaded, Value: queue.oldest.Seconds(),
				Subject: "A message has waited {duration} in the " + subject + " queue of {service}",
			})
		}
	}
	return found
}
