package lease

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// Overdue is for how long the deadline of some work must have passed before that counts as a missed duty. The work may
// be waiting for another service, whose failed replica is replaced within that time.
const Overdue = DefaultTTL

const (
	// A holder that misses its duty offers its leases for offerRenewals out of offerPeriod renewals. Each standby tries
	// to acquire them in that time. If none does, the holder has the other renewals to work.
	offerRenewals, offerPeriod = 2, 10
	// maxReluctance limits the doubling of Config.Reluctance.
	maxReluctance = 16
)

// record is how well a holder has done its duty. Holder.renewing guards it.
type record struct {
	// missed counts the renewals in a row at which the holder has missed its duty.
	missed int
	// yields counts the recent times at which another process took an offer, and lastYield is the last of them.
	yields    int
	lastYield instant
}

// checkDuty asks whether the holder is missing its duty.
func (h *Holder) checkDuty() {
	hasNoReplicas := h.cfg.ExclusiveID != ""
	if h.cfg.Missed == nil || hasNoReplicas {
		return
	}
	err := h.cfg.Missed()
	if err == nil {
		h.record.missed = 0
		return
	}
	h.record.missed++
	if h.record.missed == 1 {
		h.log.Warn("duty missed; offering the lease to other replicas", telemetry.KeyErr, err)
	}
}

// offers reports whether any able process may take the holder's leases at once.
func (h *Holder) offers() bool {
	return h.record.missed > 0 && (h.record.missed-1)%offerPeriod < offerRenewals
}

// recordLoss notes that another process has taken a lease. If that followed a missed duty, the holder becomes
// reluctant.
func (h *Holder) recordLoss() {
	if h.record.missed == 0 {
		return
	}
	now := h.cfg.now()
	if now.since(h.record.lastYield) > 2*h.longestReluctance() {
		h.record.yields = 0
	}
	h.record.yields++
	h.record.lastYield = now
}

// isReluctant reports whether the holder declines offers, because it would probably do no better.
func (h *Holder) isReluctant() bool {
	if h.record.missed > 0 {
		return true
	}
	if h.record.yields == 0 {
		return false
	}
	backoff := actor.Backoff{Initial: h.cfg.Reluctance, Max: h.longestReluctance()}
	return h.cfg.now().since(h.record.lastYield) < backoff.Longest(h.record.yields)
}

func (h *Holder) longestReluctance() time.Duration { return maxReluctance * h.cfg.Reluctance }
