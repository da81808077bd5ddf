package guard

import (
	"context"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
)

// event is a row of the audit.
type event struct {
	id           wire.NodeID
	name, detail string
	slot         signing.Slot
	hash         wire.Hash32
	term         lease.Term
}

// auditedKinds are the signatures that lead to an ATX, of which an identity has a few in an epoch. All others are
// votes, of which it can have several in each layer.
var auditedKinds = []signing.SlotKind{signing.SlotPoet, signing.SlotATX, signing.SlotMarriage}

// audit adds the decided claims to the events, except for the votes that were signed.
func (c *change) audit(claims []claim) {
	for i := range claims {
		claim := &claims[i]
		if claim.outcome != Signed || slices.Contains(auditedKinds, claim.slot.Kind) {
			c.events = append(c.events, claim.event)
		}
	}
}

// staleCopy returns which copy lacked slots that the other one had; empty if none did.
func (e *entry) staleCopy() string {
	if e.row.SameMarks(&e.file) {
		return ""
	}
	if both := e.merged(); both.SameMarks(&e.row) {
		return metrics.File
	}
	return metrics.Database
}

func (e *entry) merged() signing.Record {
	r := e.row
	r.Merge(&e.file)
	return r
}

func (e *entry) entered(reason signing.Reason) bool {
	return e.record.Reason == reason && e.reasonBefore != reason
}

// appendEvents appends what a change of the row means, besides the events of the operation itself.
func (e *entry) appendEvents(events []event) []event {
	if e.staleCopy() == metrics.Database {
		events = append(events, event{id: e.id, name: "repaired", detail: metrics.Database})
	}
	if e.record.Reason != e.row.Reason {
		events = append(events, event{id: e.id, name: "signing_state", detail: e.record.Reason.String()})
	}
	return events
}

// auditArgs returns the arguments with which the statement update_records writes events to the audit.
func auditArgs(events []event) pgx.StrictNamedArgs {
	hashOrNull := func(e *event) []byte {
		if wire.IsZero(e.hash) {
			return nil
		}
		return e.hash[:]
	}
	return pgx.StrictNamedArgs{
		"audit_node_ids": slicesx.Map(events, func(e *event) []byte { return e.id[:] }),
		"audit_events":   slicesx.Map(events, func(e *event) string { return e.name }),
		"audit_kinds":    slicesx.Map(events, func(e *event) int16 { return int16(e.slot.Kind) }),
		"audit_majors":   slicesx.Map(events, func(e *event) int64 { return int64(e.slot.Major) }),
		"audit_minors":   slicesx.Map(events, func(e *event) int64 { return int64(e.slot.Minor) }),
		"audit_hashes":   slicesx.Map(events, hashOrNull),
		"audit_terms":    slicesx.Map(events, func(e *event) int64 { return int64(e.term) }),
		"audit_details":  slicesx.Map(events, func(e *event) string { return e.detail }),
	}
}

// announceHalts adds an event to the outbox for each identity that has just halted, because another node signs for it.
func (g *Guard) announceHalts(ctx context.Context, tx pgx.Tx, c *change) error {
	var out []contract.Outgoing
	for i := range c.entries {
		if e := &c.entries[i]; e.entered(signing.OtherSigner) {
			m, err := events.New(contract.ActivationService, g.deps.Now(), fmt.Sprintf("%s/%d", e.id, e.record.Since),
				&events.IdentityCopied{Node: e.id})
			if err != nil {
				return err
			}
			out = append(out, m)
		}
	}
	if len(out) == 0 {
		return nil
	}
	return outbox.AddTx(ctx, tx, out...)
}

// haltsOfAll are the reasons for which all identities halt at once.
var haltsOfAll = []signing.Reason{signing.Copied, signing.SuspectedClone}

// report logs and counts a committed change. Only the rare change that needs a person is logged for each identity.
func (g *Guard) report(c *change) {
	counters := g.deps.Metrics
	log := g.deps.Log
	counters.Audited.Add(float64(len(c.events)))
	repaired := make(map[string]int)
	entered := make(map[signing.Reason]int)
	for i := range c.entries {
		e := &c.entries[i]
		stale := e.staleCopy()
		isNormalLag := stale == metrics.File && c.journalMayLag
		if stale != "" && !isNormalLag {
			repaired[stale]++
		}
		if e.entered(e.record.Reason) {
			entered[e.record.Reason]++
		}
		if e.entered(signing.OtherSigner) {
			log.Error("identity halted: another node signs with its key", telemetry.KeySmesher, e.id)
		}
	}
	if entered[signing.OtherSigner] > 0 && g.deps.NotifyOutbox != nil {
		g.deps.NotifyOutbox()
	}
	for stale, n := range repaired {
		counters.Repairs.WithLabelValues(stale).Add(float64(n))
		log.Warn("signing records repaired from their other copy", "repaired", stale, "identities", n)
		const repaired = "{count} signing {record was|records were} repaired from the second copy"
		health.Of(log).Event(health.Finding{Code: health.RecordsRepaired, Subject: repaired, Value: float64(n)})
	}
	for reason, n := range entered {
		counters.States.WithLabelValues(reason.String()).Add(float64(n))
		if slices.Contains(haltsOfAll, reason) {
			log.Error("identities halted", "identities", n, telemetry.KeyErr, reason.Message())
		}
		log.Info("signing state changed", "state", reason.State(), "reason", reason.String(), "identities", n)
	}
}
