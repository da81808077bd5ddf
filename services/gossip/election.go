package gossip

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/db"
	"github.com/smeshery/smeshery/services/gossip/internal/fetchstore"
	"github.com/smeshery/smeshery/services/gossip/internal/syncing"
)

// Schema returns the service's schema in Postgres.
func Schema() store.Schema { return db.Schema() }

// ClearTx prepares the database for another history, such as a snapshot. The service then records anew which epochs the
// database has come with. No replica may be running.
func ClearTx(ctx context.Context, tx pgx.Tx) error { return db.ForgetWitnessedEpochs(ctx, tx) }

// leaseName is the lease of the replica that syncs.
const leaseName = "syncer"

func (s *Service) newElection() (*lease.Election, error) {
	holder, err := lease.New(s.deps.DB, lease.Config{
		Process: s.cfg.Process, Registry: s.deps.Registry,
		Able:     s.deps.Bus.Ready,
		Impaired: func() bool { return len(s.deps.Network.Peers()) == 0 || s.deps.Network.Clock().Doubted },
		Missed:   s.missedDuty, Reluctance: 2 * s.cfg.Sync.Network.LayerDuration,
	}, s.deps.Log)
	if err != nil {
		return nil, err
	}
	return lease.NewElection(holder, leaseName), nil
}

// missedDuty returns why another replica would probably sync better.
func (s *Service) missedDuty() error {
	if syncer := s.syncer.Load(); syncer != nil {
		return syncer.MissedDuty()
	}
	return nil
}

// withdrawWhileAlone has a standby without peers leave all requests to the others, until ctx ends.
func (s *Service) withdrawWhileAlone(ctx context.Context) {
	wasAlone := false
	for range s.cfg.LeaseTimer().Every(ctx, s.cfg.TTL()/5) {
		if alone := s.election.Standby() && len(s.deps.Network.Peers()) == 0; alone || wasAlone {
			s.deps.Bus.Withdraw(alone)
			wasAlone = alone
		}
	}
}

// Tables are what the syncer reads and writes, as in syncing.Deps.
type Tables struct {
	Store     func(ctx context.Context) fetch.Store
	Epochs    syncing.Epochs
	Witnesses syncing.Witnesses
	Applied   func(ctx context.Context) (wire.LayerID, error)
	// IsReplica may be nil.
	IsReplica func(context.Context, peer.ID) (bool, error)
}

// Lead runs the service without Postgres and an election, for the simulation, until ctx
// ends. It serves no objects to peers.
func Lead(ctx context.Context, cfg Config, deps Deps, tables Tables) error {
	s, err := New(cfg, deps)
	if err != nil {
		return err
	}
	if cfg.Standalone {
		return s.run(ctx, nil)
	}
	return s.run(ctx, func(ctx context.Context) error { return s.sync(ctx, tables, func() {}) })
}

// lead syncs for a term of this replica.
func (s *Service) lead(ctx context.Context, term lease.Leadership) error {
	return s.sync(ctx, Tables{
		Store: fetchstore.New(s.deps.DB).With, Epochs: db.Epochs{DB: s.deps.DB},
		Witnesses: db.Witnesses{DB: s.deps.DB}, IsReplica: db.Replicas{DB: s.deps.DB}.Has,
		Applied: func(ctx context.Context) (wire.LayerID, error) {
			layer, _, err := state.LastApplied(ctx, s.deps.DB)
			return layer, err
		},
	}, term.Serving)
}

// sync completes the node's data from peers, and reports whether the node is synced. Only the leader
// does so: replicas must not contradict each other.
func (s *Service) sync(ctx context.Context, tables Tables, serving func()) error {
	syncer := syncing.New(*s.cfg.Sync, syncing.Deps{
		Bus: s.deps.Bus, Log: s.deps.Log, Peers: s.fetcher, Now: s.deps.Now, Changed: s.notifyChange,
		Store: tables.Store, Epochs: tables.Epochs, Applied: tables.Applied, Clock: s.deps.Network.Clock,
		Witnesses: tables.Witnesses, IsReplica: tables.IsReplica,
	})
	syncer.Resume(ctx)
	s.syncer.Store(syncer)
	defer s.syncer.Store(nil)
	s.metrics.spacemesh.position.Store(new(syncer.Position))
	defer s.metrics.spacemesh.position.Store(nil)
	if err := s.serveStatus(ctx, syncer.Report); err != nil {
		return err
	}
	serving()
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
	_, err := bus.Serve(ctx, s.deps.Bus, contract.GossipStatus(), requestQueue,
		func(context.Context, contract.None) (contract.GossipReply, error) {
			reply := synced()
			reply.Peers = uint32(len(s.deps.Network.Peers()))
			lacked := s.lackedSwitch()
			reply.LackedVersion = uint32(lacked.Version)
			reply.LackedEpoch = lacked.Epoch
			return reply, nil
		})
	s.notifyChange() // the last reply may have come from another replica
	return err
}
