package attacks

import (
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Attack is the value of the metric's label "attack".
type Attack string

// Attacks.
const (
	// ForeignActiveSet: a ballot names the active set of another epoch.
	ForeignActiveSet Attack = "foreign_active_set"
	// InflatedSlots: a minority of the weight claims more slots than the whole epoch has.
	InflatedSlots Attack = "inflated_slots"
	// ExtraDraws: a ballot has one of the seven further VRF proofs for a slot.
	ExtraDraws Attack = "extra_draws"
	// ChangedSlots: an identity has changed its number of slots or its beacon within an epoch.
	ChangedSlots Attack = "changed_slots"
	// LongPoetRound: an ATX has more ticks than any processor computes in an epoch.
	LongPoetRound Attack = "long_poet_round"
	// UnknownAccused: proofs of malfeasance against keys without an ATX overflow their cache.
	UnknownAccused Attack = "proofs_against_unknown_keys"
)

// maxNamed is the number of identities that are named for each attack. The others share the label others.
const (
	maxNamed = 4
	others   = "others"
)

// Reporter reports the attacks that one service sees. It is safe for concurrent use.
type Reporter struct {
	counts *prometheus.CounterVec

	mu    sync.Mutex
	named map[Attack][]wire.NodeID
}

// NewReporter registers the metric of a service.
func NewReporter(r prometheus.Registerer, service string) *Reporter {
	return &Reporter{
		counts: metric.CounterVec(r, "smeshery_"+service+"_attacks_total",
			"Messages that exploit a protocol flaw, labeled with the first few identities of each attack.",
			"attack", "smesher"),
		named: make(map[Attack][]wire.NodeID),
	}
}

// Report counts a message that an identity has signed, and logs the identity's first one.
func (r *Reporter) Report(log *slog.Logger, attack Attack, id wire.NodeID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	isNew := !slices.Contains(r.named[attack], id)
	if isNew && len(r.named[attack]) == maxNamed {
		report(log, attack, others)
		r.counts.WithLabelValues(string(attack), others).Inc()
		return
	}
	if isNew {
		r.named[attack] = append(r.named[attack], id)
		log.Warn("attack on the network detected", "attack", attack, telemetry.KeySmesher, id)
	}
	report(log, attack, id.String())
	r.counts.WithLabelValues(string(attack), id.String()).Inc()
}

func report(log *slog.Logger, attack Attack, who string) {
	subject := "An identity is attacking the network with " + string(attack) + ": " + who
	health.Of(log).Within(time.Hour).Event(health.Finding{Code: health.NetworkAttacked, Subject: subject})
}
