package keys

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/installation"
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
// identities. While signing is suspended, its shard is empty.
func (h *Holder) rebalance(ctx context.Context) error {
	keys := h.All()
	if suspended, err := h.checkInstallation(ctx); err != nil {
		return err
	} else if suspended {
		keys = nil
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

// checkInstallation reports whether signing is suspended.
func (h *Holder) checkInstallation(ctx context.Context) (bool, error) {
	if h.installation == nil {
		return false, nil
	}
	err := h.installation.Check(ctx)
	var mismatch *installation.MismatchError
	if err != nil && !errors.As(err, &mismatch) {
		return false, err
	}
	if before := h.suspended.Swap(mismatch); mismatch != nil && before == nil {
		h.deps.Log.Error("signing suspended", "err", mismatch)
	} else if mismatch == nil && before != nil {
		h.deps.Log.Info("signing resumed")
	}
	h.deps.Metrics.Suspended.Set(map[bool]float64{true: 1}[mismatch != nil])
	return mismatch != nil, nil
}
