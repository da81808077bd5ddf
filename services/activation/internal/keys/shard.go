package keys

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
)

// shard has the identities that this process should hold.
type shard struct {
	mu  sync.Mutex
	ids map[wire.NodeID]struct{}
}

// set returns which identities were added and removed.
func (s *shard) set(ids []wire.NodeID) (added, removed []wire.NodeID) {
	s.mu.Lock()
	defer s.mu.Unlock()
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

// rebalance heartbeats, and acquires and resigns leases until this process holds its shard of the
// identities.
func (h *Holder) rebalance(ctx context.Context) error {
	keys := h.All()
	if h.cfg.Dir != "" {
		if err := h.guard.Reconcile(ctx, h.deps.Listed()); err != nil {
			return err
		}
	}
	mine, err := h.member.Heartbeat(ctx, keys)
	if err != nil {
		return err
	}
	added, removed := h.shard.set(mine)
	if len(removed) > 0 {
		h.scheduler.StopWorkers(removed)
		if err := h.leases.Resign(ctx, leaseNames(removed)...); err != nil {
			return fmt.Errorf("resign leases of identities: %w", err)
		}
	}
	h.leases.Request(leaseNames(added)...)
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

// runRebalancing calls rebalance until ctx ends.
func (h *Holder) runRebalancing(ctx context.Context) error {
	tick := time.NewTicker(h.cfg.LeaseTTL / 5)
	defer tick.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick.C:
		}
		if err := h.rebalance(ctx); err != nil && ctx.Err() == nil {
			h.deps.Log.Warn("rebalancing identities failed; retrying", "err", err)
		}
	}
}
