package keys

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// shard has the identities that this process should hold.
type shard struct {
	ids map[wire.NodeID]struct{}
}

// set returns which identities were added and removed.
func (s *shard) set(ids []wire.NodeID) (added, removed []wire.NodeID) {
	next := make(map[wire.NodeID]struct{}, len(ids))
	for _, id := range ids {
		next[id] = struct{}{}
		if _, ok := s.ids[id]; !ok {
			added = append(added, id)
		}
	}
	for id := range s.ids {
		if _, ok := next[id]; !ok {
			removed = append(removed, id)
		}
	}
	s.ids = next
	return added, removed
}

// rebalance compares the signing records, and then moves the leases.
func (h *Holder) rebalance(ctx context.Context) error {
	if err := h.reconcile(ctx); err != nil {
		return err
	}
	return h.moveLeases(ctx)
}

// moveLeases heartbeats, and acquires and resigns leases until this process holds its shard of the identities.
func (h *Holder) moveLeases(ctx context.Context) error {
	h.moving.Lock()
	defer h.moving.Unlock()
	keys, broken := h.usable()
	mine, err := h.member.Heartbeat(ctx, keys, broken == nil && h.deps.Bus.Ready() == nil)
	if err != nil {
		return err
	}
	// Requests that any replica may get use the journal too, and would lock the rows of the successor meanwhile.
	h.deps.Bus.Withdraw(broken != nil && len(mine) == 0 && len(keys) > 0)
	added, removed := h.shard.set(mine)
	h.leases.Request(leaseNames(added)...)
	if len(removed) > 0 {
		if errors.Is(broken, diskwatch.ErrHung) {
			// Transactions that wait for the disk have locked the leases. Workers end as after a lost lease.
			h.deps.DB.Disconnect()
		} else {
			stopping, cancel := context.WithTimeout(ctx, hangAfter) // the disk may hang from now on
			defer cancel()
			h.scheduler.StopWorkers(stopping, removed)
		}
		if err := h.leases.Resign(ctx, leaseNames(removed)...); err != nil {
			return fmt.Errorf("resign leases of identities: %w", err)
		}
	}
	if len(added) > 0 {
		return h.leases.Renew(ctx)
	}
	return nil
}

func leaseNames(ids []wire.NodeID) []string {
	names := make([]string, len(ids))
	for i := range ids {
		names[i] = guard.LeaseName(ids[i])
	}
	return names
}

// runRebalancing repeats one step of rebalance until ctx ends. Each step has its own loop, so that a disk that hangs
// does not stop the leases from moving.
func (h *Holder) runRebalancing(ctx context.Context, step func(context.Context) error) error {
	for range h.cfg.LeaseTimer().Every(ctx, h.cfg.TTL()/5) {
		if err := step(ctx); err != nil && ctx.Err() == nil {
			h.deps.Log.Warn("rebalancing identities failed; retrying", "err", err)
		}
	}
	return nil
}
