package keys

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/keys/guard"
	"github.com/smeshery/smeshery/services/activation/internal/keys/sharding"
)

// shard has the identities that this process should hold.
type shard struct {
	ids []wire.NodeID
}

// set replaces the shard's identities with others in ascending order, and returns which were added and removed.
func (s *shard) set(ids []wire.NodeID) (added, removed []wire.NodeID) {
	before := s.ids
	if slices.Equal(before, ids) {
		return nil, nil
	}
	s.ids = ids
	return without(ids, before), without(before, ids)
}

func without(ids, ascending []wire.NodeID) []wire.NodeID {
	return slices.DeleteFunc(slices.Clone(ids), func(id wire.NodeID) bool {
		_, found := slices.BinarySearchFunc(ascending, id, wire.Compare)
		return found
	})
}

// rebalance compares the signing records, and then moves the leases.
func (h *Holder) rebalance(ctx context.Context) error {
	if err := h.reconcile(ctx); err != nil {
		return err
	}
	return h.moveLeases(ctx)
}

// moveLeases acquires and resigns leases until this process holds its shard of the identities.
func (h *Holder) moveLeases(ctx context.Context) error {
	h.moving.Lock()
	defer h.moving.Unlock()
	keys, journalErr := h.reconciledKeys()
	assigned, err := h.announce(ctx, keys, cmp.Or(journalErr, h.deps.CannotWork()))
	if err != nil {
		return err
	}
	// A replica with a broken journal stops taking the requests that any replica can serve. It would otherwise lock the
	// signing records that its successors need.
	othersTookOver := len(keys) > 0 && len(assigned) == 0
	h.deps.Bus.Withdraw(journalErr != nil && othersTookOver)

	added, removed := h.shard.set(assigned)
	if len(added)+len(removed) == 0 {
		return nil
	}
	h.leases.Request(leaseNames(added)...)
	if len(removed) > 0 {
		if err := h.resign(ctx, removed, journalErr); err != nil {
			return fmt.Errorf("resign leases of identities: %w", err)
		}
	}
	if len(added) > 0 {
		return h.leases.Renew(ctx) // it acquires the requested leases
	}
	return nil
}

// announce tells the other replicas how well this one works, and returns the identities that it should hold.
func (h *Holder) announce(ctx context.Context, keys []wire.NodeID, cannotWork error) ([]wire.NodeID, error) {
	condition := h.stall.Condition(time.Now(), h.scheduler.StalledFor())
	if cannotWork != nil {
		condition = sharding.Unable
	}
	// The heartbeat goes on beside a connection that hangs, so the others would leave identities to this replica that
	// it never takes.
	ctx, cancel := context.WithTimeout(ctx, h.cfg.TTL())
	defer cancel()
	assigned, err := h.member.Announce(ctx, keys, condition)
	if err != nil {
		return nil, err
	}
	if yields := h.stall.Compare(time.Now(), condition, assigned.HasSuccessor); yields {
		h.deps.Log.Warn("duty missed; leaving the identities to other replicas", "stalled", h.scheduler.StalledFor())
	}
	return assigned.Identities, nil
}

// resign stops the workers of identities, and releases their leases.
func (h *Holder) resign(ctx context.Context, ids []wire.NodeID, journalErr error) error {
	if errors.Is(journalErr, diskwatch.ErrHung) {
		// Transactions that wait for the disk have locked the leases, and only closing their connections frees these.
		// The workers are not awaited, because they may hang, too.
		h.deps.DB.Disconnect()
	} else {
		stopCtx, cancel := context.WithTimeout(ctx, hangAfter) // the disk may hang from now on
		defer cancel()
		h.scheduler.StopWorkers(stopCtx, ids)
	}
	return h.leases.Resign(ctx, leaseNames(ids)...)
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
func (h *Holder) runRebalancing(ctx context.Context, operation string, step func(context.Context) error) error {
	h.cfg.Repeat(ctx, h.cfg.TTL()/5, func() error {
		err := step(ctx)
		health.Report(ctx, h.deps.Log, operation, err)
		return err
	})
	return nil
}

// mergeInterval is long, because each merge causes another comparison of all signing records.
const mergeInterval = 30 * time.Second

// runMerging keeps the revisions of the signing records few, until ctx ends.
func (h *Holder) runMerging(ctx context.Context) {
	for range actor.Every(ctx, mergeInterval) {
		health.Report(ctx, h.deps.Log, "merging the revisions of signing records", h.guard.MergeRevisions(ctx))
	}
}
