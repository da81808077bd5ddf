package keys

import (
	"context"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// serveAudit records the actions of operators; any replica can.
func (h *Holder) serveAudit(ctx context.Context) error {
	_, err := bus.Serve(ctx, h.deps.Bus, contract.Audit(), bus.Queue{Length: 64}, h.audit)
	return err
}

func (h *Holder) audit(ctx context.Context, r contract.AuditRequest) (contract.AuditReply, error) {
	id, err := db.InsertAction(ctx, h.deps.DB, r)
	return contract.AuditReply{ID: id}, err
}

// auditLeaseChanges reports changes of leases to the scheduler, and writes them to the audit table.
func (h *Holder) auditLeaseChanges(ctx context.Context) error {
	// The interval is for retries, and for leases that are no longer trusted.
	heldBefore := 0
	for range h.changes.added.Every(ctx, h.cfg.ShortInterval()) {
		held := h.leases.Held()
		h.deps.Metrics.Held.Set(float64(held))
		changes := h.changes.drain()
		if len(changes) > 0 || held != heldBefore {
			h.scheduler.NotifyLeases()
		}
		heldBefore = held
		err := h.guard.AuditLeases(ctx, h.deps.DB, changes)
		health.Report(ctx, h.deps.Log, "writing lease changes to the audit", err)
		if err != nil {
			h.changes.add(changes...)
		}
	}
	return nil
}

// leaseChanges are changes that are not in the audit table yet. There are few, because no lease
// changes while Postgres is unavailable.
type leaseChanges struct {
	added actor.Signal // notified of changes that the lease holder adds

	mu   sync.Mutex
	list []lease.Change
}

func (l *leaseChanges) add(c ...lease.Change) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.list = append(l.list, c...)
}

func (l *leaseChanges) drain() []lease.Change {
	l.mu.Lock()
	defer l.mu.Unlock()
	list := l.list
	l.list = nil
	return list
}
