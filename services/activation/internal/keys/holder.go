package keys

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/config"
	"github.com/smeshery/smeshery/services/activation/internal/keys/sharding"
)

// Scheduler does the work of identities, and follows what happens to their keys.
type Scheduler interface {
	// CheckOptions returns why options are not acceptable. It accepts nil.
	CheckOptions(*contract.IdentityOptions) error
	// SaveOptions stores the options of an identity. It changes nothing if they are nil.
	SaveOptions(ctx context.Context, id wire.NodeID, keyFile string, o *contract.IdentityOptions) error
	// NotifyLeases reports that leases were acquired, have ended, or have lost or regained their trust.
	// It does not block.
	NotifyLeases()
	// StopWorkers returns when the workers of identities have ended, or when ctx has.
	StopWorkers(context.Context, []wire.NodeID)
	// CancelTasks cancels the PoST tasks of an identity that has left the node.
	CancelTasks(context.Context, wire.NodeID) error
	// StalledFor returns for how long identities have been trying to register, fetch or publish, without any success.
	StalledFor() time.Duration
}

// Holder holds the leases of this process's shard of a Keyring, signs for other services, and adds
// and retires keys.
type Holder struct {
	*Keyring
	scheduler  Scheduler
	member     *sharding.Member
	reconciled reconciled

	moving sync.Mutex
	shard  shard
	stall  sharding.Stall
}

// NewHolder returns the Holder of a Keyring; it does no I/O.
func NewHolder(k *Keyring, scheduler Scheduler) *Holder {
	h := &Holder{Keyring: k, scheduler: scheduler}
	h.member = sharding.New(k.deps.DB, k.cfg.Replica, k.HolderID(), func() time.Duration {
		return k.cfg.Network.UntilGracefulShutdown(k.deps.Now())
	})
	h.stall = sharding.Stall{Patience: patience(k.cfg)}
	return h
}

// patience is for how long a replica's identities may be stalled. It leaves a successor most of the window in which
// they register, and lets the other replicas send a heartbeat meanwhile.
func patience(cfg *config.Config) time.Duration {
	window := min(cfg.Network.Poet.GracePeriod, time.Hour) // a longer window is no reason to wait for longer
	for _, schedule := range cfg.Schedules.All {
		window = min(window, schedule.GracePeriod)
	}
	heartbeat := cfg.TTL() / 5
	return max(window/sharding.PatiencesInWindow, 2*heartbeat)
}

// Start acquires the leases of this process's shard. The Keyring must be loaded.
func (h *Holder) Start(ctx context.Context) error {
	if err := h.reconcile(ctx); err != nil {
		return err
	}
	if err := h.leases.Heartbeat(ctx); err != nil { // only a live process can be a member
		return err
	}
	return h.moveLeases(ctx)
}

// Run renews, rebalances and audits the leases until ctx ends.
func (h *Holder) Run(ctx context.Context) error {
	group, ctx := actor.NewGroup(ctx)
	group.Go(func() error { return h.leases.Run(ctx) })
	group.Go(func() error { return h.runRebalancing(ctx, "reconciling identities", h.reconcile) })
	group.Go(func() error { return h.runRebalancing(ctx, "rebalancing identities", h.moveLeases) })
	group.Spawn(func() { h.runMerging(ctx) })
	group.Go(func() error { return h.auditLeaseChanges(ctx) })
	group.Go(func() error { return h.runCopying(ctx) })
	group.Spawn(func() { h.runWatchingFiles(ctx) })
	group.Spawn(func() { h.backups.Run(ctx) })
	return group.Wait()
}

// Serve handles requests for signatures and about keys, until the connection drains.
func (h *Holder) Serve(ctx context.Context) error {
	_, backupErr := bus.Serve(ctx, h.deps.Bus, contract.CreateBackup(), bus.Queue{Length: 4}, h.backups.Create)
	return errors.Join(h.serveSigning(ctx), h.serveSightings(ctx), h.serveIdentities(ctx), h.serveImports(ctx),
		h.serveAudit(ctx), backupErr)
}

// Close leaves the identities to other processes. Call it after Run has returned.
func (h *Holder) Close(ctx context.Context) error {
	return errors.Join(h.member.Leave(ctx), h.leases.Resign(ctx),
		h.guard.AuditLeases(ctx, h.deps.DB, h.changes.drain()))
}

// Degraded returns nil while this process holds the leases of its shard.
func (h *Holder) Degraded() error {
	if n := h.leases.Missing(); n > 0 {
		return fmt.Errorf("leases of %d identities not acquired", n)
	}
	return nil
}
