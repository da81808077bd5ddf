package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/domain/attacks"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
)

// Kind of verification whose CPU time is counted.
type Kind string

// Kinds.
const (
	Post     Kind = "post" // includes its proof of work
	VRFNonce Kind = "vrf_nonce"
	Poet     Kind = "poet"
	Ed25519  Kind = "ed25519"
)

// Metrics of one service process.
type Metrics struct {
	seconds   *prometheus.CounterVec
	checks    *prometheus.CounterVec
	waits     *prometheus.CounterVec
	objects   *prometheus.CounterVec
	batches   *prometheus.HistogramVec
	Signing   *prometheus.CounterVec // by slot kind and outcome
	Audited   prometheus.Counter
	WeakPosts prometheus.Counter
	Attacks   *attacks.Reporter
	Held      prometheus.Gauge
	// Conflicts counts the batches that are validated again, because one that was stored first concerns them.
	Conflicts prometheus.Counter
	// States counts the identities that entered a signing state, by the code of its signing.Reason.
	States *prometheus.CounterVec
	// Repairs counts signing records that were behind their other copy, by Database or File.
	Repairs  *prometheus.CounterVec
	GuardRun prometheus.Histogram
	// These have the names of go-spacemesh (spec 09 §16).
	PostsWaiting prometheus.Gauge
	postSeconds  prometheus.Histogram
}

const prefix = "smeshery_activation_"

// The copies of a signing record.
const (
	Database = "database"
	File     = "file"
)

// New registers the metrics; registry may be nil.
func New(r prometheus.Registerer) *Metrics {
	counter := func(name, help string, labels ...string) *prometheus.CounterVec {
		return metric.CounterVec(r, prefix+name, help, labels...)
	}
	m := &Metrics{
		seconds: counter("verify_seconds_total", "CPU time spent on verification, by kind.", "kind"),
		checks:  counter("verify_total", "Verifications, by kind.", "kind"),
		waits: counter("verify_wait_seconds_total", "Time that batches spent waiting for verification, by kind.",
			"kind"),
		objects: counter("objects_total", "Objects validated, by kind, result and reason.",
			"object", "result", "reason"),
		batches: metric.HistogramVec(r, prefix+"batch_objects", "Objects per validation batch.",
			prometheus.ExponentialBuckets(1, 4, 7), "object"),
		Conflicts: metric.Counter(r, prefix+"batch_conflicts_total",
			"Batches revalidated because another batch was stored first."),
		Signing: counter("signatures_total", "Signatures requested, by slot kind and outcome.", "slot", "outcome"),
		WeakPosts: metric.Counter(r, prefix+"weak_posts_total",
			"Accepted ATXs whose PoST proof repeats a label, has one beyond its data, or has a k2pow above 56 bits."),
		Attacks: attacks.NewReporter(r, "activation"),
		Audited: metric.Counter(r, prefix+"audit_total", "Audit log entries written."),
		Held:    metric.Gauge(r, prefix+"identities", "Identities held under a lease."),
		States: counter("signing_state_changes_total",
			"Identities that entered a signing state, by reason.", "reason"),
		Repairs: counter("signing_records_repaired_total",
			"Signing records that were behind their other copy, by repaired copy.", "copy"),
		GuardRun: metric.Histogram(r, prefix+"guard_seconds",
			"Time from a signing request until its records are committed.",
			prometheus.ExponentialBuckets(0.0005, 4, 8)),
		PostsWaiting: metric.Gauge(r, "spacemesh_activation_post_verification_waiting_total",
			"ATX PoST proofs awaiting verification."),
		postSeconds: metric.Histogram(r, "spacemesh_activation_post_verification_seconds",
			"Time to verify a PoST proof.", prometheus.ExponentialBuckets(1, 2, 20)),
	}
	for _, object := range []string{"atx", "malfeasance", "poet"} {
		m.objects.WithLabelValues(object, validation.Accept.String(), "")
	}
	for _, reason := range signing.Reasons() {
		m.States.WithLabelValues(reason.String()) // so that rate() sees the first one
	}
	m.Repairs.WithLabelValues(Database)
	m.Repairs.WithLabelValues(File)
	return m
}

// Verified counts n verifications and the CPU time that they took.
func (m *Metrics) Verified(k Kind, n int, took time.Duration) {
	m.checks.WithLabelValues(string(k)).Add(float64(n))
	m.seconds.WithLabelValues(string(k)).Add(took.Seconds())
	if k == Post {
		for range n {
			m.postSeconds.Observe(took.Seconds() / float64(n))
		}
	}
}

// Waited counts the time that a batch waited for verifications.
func (m *Metrics) Waited(k Kind, took time.Duration) {
	m.waits.WithLabelValues(string(k)).Add(took.Seconds())
}

// Validated counts an object by the result of its validation.
func (m *Metrics) Validated(object, result, reason string) {
	m.objects.WithLabelValues(object, result, reason).Inc()
}

// Batch records the size of a batch.
func (m *Metrics) Batch(object string, n int) { m.batches.WithLabelValues(object).Observe(float64(n)) }
