package gossip

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/read/state"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/db"
	"github.com/smeshery/smeshery/services/gossip/internal/fetchstore"
	"github.com/smeshery/smeshery/services/gossip/internal/syncing"
)

// Schema returns the service's schema in Postgres.
func Schema() store.Schema { return db.Schema() }

// leaseName is the lease of the replica that syncs.
const leaseName = "syncer"

func (s *Service) newElection() (*lease.Election, error) {
	holder, err := lease.New(s.deps.DB, lease.Config{
		Replica: s.cfg.Replica, ExclusiveID: s.cfg.ExclusiveID, TTL: s.cfg.LeaseTTL, Registry: s.deps.Registry,
	}, s.deps.Log)
	if err != nil {
		return nil, err
	}
	return lease.NewElection(holder, leaseName), nil
}

// sync completes the node's data from peers while this replica is the leader, and reports whether
// the node is synced: replicas must not contradict each other.
func (s *Service) sync(ctx context.Context, term lease.Leadership) error {
	syncer := syncing.New(*s.cfg.Sync, syncing.Deps{
		Bus: s.deps.Bus, Log: s.deps.Log, Peers: s.fetcher, Epochs: db.Epochs{DB: s.deps.DB},
		Store: fetchstore.New(s.deps.DB).With, Now: time.Now, Changed: s.notifyChange,
		Applied: func(ctx context.Context) (wire.LayerID, error) {
			layer, _, err := state.LastApplied(ctx, s.deps.DB)
			return layer, err
		},
	})
	syncer.Resume(ctx)
	if err := s.serveStatus(ctx, syncer.Status); err != nil {
		return err
	}
	term.Serving()
	return syncer.Run(ctx)
}

// notifyChange makes the other services request the status at once.
func (s *Service) notifyChange() {
	if err := bus.Notify(s.deps.Bus, contract.GossipChanged(), contract.None{}); err != nil {
		s.deps.Log.Warn("publishing sync state failed", telemetry.KeyErr, err)
	}
}

// serveStatus serves the status that synced returns, with the number of peers, until ctx ends.
func (s *Service) serveStatus(ctx context.Context, synced func() contract.GossipReply) error {
	_, err := bus.Serve(ctx, s.deps.Bus, contract.GossipStatus(), requests,
		func(context.Context, contract.None) (contract.GossipReply, error) {
			reply := synced()
			reply.Peers = uint32(len(s.deps.Network.Peers()))
			return reply, nil
		})
	return err
}
