package guard

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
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

// behind returns which copy lacked slots that the other one had; empty if none did.
func (e *entry) behind() string {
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
	return e.record.Reason == reason && e.was != reason
}

// appendEvents appends what a change of the row means, besides the events of the operation itself.
func (e *entry) appendEvents(events []event) []event {
	if e.behind() == metrics.Database {
		events = append(events, event{id: e.id, name: "repaired", detail: metrics.Database})
	}
	if e.record.Reason != e.row.Reason {
		events = append(events, event{id: e.id, name: "signing_state", detail: e.record.Reason.String()})
	}
	return events
}

func auditColumns(events []event) []any {
	return []any{
		store.Column(events, func(e *event) []byte { return e.id[:] }),
		store.Column(events, func(e *event) string { return e.name }),
		store.Column(events, func(e *event) int16 { return int16(e.slot.Kind) }),
		store.Column(events, func(e *event) int64 { return int64(e.slot.Major) }),
		store.Column(events, func(e *event) int64 { return int64(e.slot.Minor) }),
		store.Column(events, func(e *event) []byte {
			if wire.IsZero(e.hash) {
				return nil
			}
			return e.hash[:]
		}),
		store.Column(events, func(e *event) int64 { return int64(e.term) }),
		store.Column(events, func(e *event) string { return e.detail }),
	}
}

// announce notifies the users of the APIs of identities for which another node signs.
func (g *Guard) announce(ctx context.Context, tx pgx.Tx, c *change) error {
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

// report logs and counts a committed change. Only the rare change that needs a person is logged for each identity.
func (g *Guard) report(c *change) {
	m := g.deps.Metrics
	log := g.deps.Log
	m.Audited.Add(float64(len(c.events)))
	repaired := make(map[string]int)
	entered := make(map[signing.Reason]int)
	for i := range c.entries {
		e := &c.entries[i]
		if stale := e.behind(); stale != "" && (stale != metrics.File || !c.follows) {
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
		m.Repairs.WithLabelValues(stale).Add(float64(n))
		log.Warn("signing records repaired from their other copy", "repaired", stale, "identities", n)
	}
	for reason, n := range entered {
		m.States.WithLabelValues(reason.String()).Add(float64(n))
		if reason == signing.Copied {
			log.Error("identities halted", "identities", n, telemetry.KeyErr, reason.Message())
		}
		log.Info("signing state changed", "state", reason.State(), "reason", reason.String(), "identities", n)
	}
}
