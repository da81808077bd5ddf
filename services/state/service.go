package state

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/services/state/internal/intake"
	"github.com/smeshery/smeshery/services/state/internal/ledger"
	"github.com/smeshery/smeshery/services/state/internal/pool"
)

// leaseName is the name of the leader's lease.
const leaseName = "writer"

// Service is the state service.
type Service struct {
	cfg  Config
	deps Deps
	log  *slog.Logger

	origin   ledger.Origin
	ledger   *ledger.Ledger
	pool     *pool.Pool
	txs      *intake.Transactions
	blocks   *intake.Blocks
	sweeper  *intake.Sweeper
	relay    *outbox.Relay
	election *lease.Election
	// term is the current leadership; nil in a standby.
	term     atomic.Pointer[lease.Leadership]
	listsDue actor.Signal // notified of applied layers
	writes   atomic.Uint64
	metrics  *metrics
}

// New returns a service. It validates the configuration and does no I/O.
func New(cfg Config, deps Deps) (*Service, error) {
	cfg.Repair = cmp.Or(cfg.Repair, 5*time.Second)
	cfg.KeptUnexecuted = cmp.Or(cfg.KeptUnexecuted, intake.KeptUnexecuted)
	if err := cfg.validate(deps); err != nil {
		return nil, fmt.Errorf("state: %w", err)
	}
	if deps.Log == nil {
		deps.Log = slog.New(slog.DiscardHandler)
	}
	if deps.Now == nil {
		deps.Now = time.Now
	}
	s := &Service{cfg: cfg, deps: deps, log: deps.Log}
	if err := s.build(); err != nil {
		return nil, fmt.Errorf("state: %w", err)
	}
	return s, nil
}

// build creates the parts of the service, and connects them.
func (s *Service) build() (err error) {
	if s.origin, err = originOf(&s.cfg.Network); err != nil {
		return err
	}
	s.origin.Rules = s.cfg.Rules
	id := s.origin.GenesisID
	params := vm.ParamsOf(&s.cfg.Network)
	s.pool = pool.New(s.deps.DB, params.BlockGasLimit)
	holder, err := lease.New(s.deps.DB, lease.Config{
		Process: s.cfg.Process, Registry: s.deps.Registry,
		Able:       s.deps.Bus.Ready,
		Missed:     func() error { return s.deps.Bus.Work().Overdue(lease.Overdue) },
		Reluctance: 2 * s.cfg.Network.LayerDuration,
	}, s.log)
	if err != nil {
		return err
	}
	s.election = lease.NewElection(holder, leaseName)
	repair := contract.RepairInterval(s.cfg.Network.LayerDuration)
	s.relay = outbox.New(s.deps.DB, s.deps.Bus, repair, s.log, s.deps.Registry)
	s.ledger = ledger.New(ledger.Config{
		Machine:        vm.New(params, signing.NewVerifier(id[:])),
		LayersPerEpoch: s.cfg.Network.LayersPerEpoch,
		Accounts:       cachedAccounts,
	}, ledger.Deps{
		DB: s.deps.DB, Log: s.log, Hooks: s.pool, Fence: s.fence, Events: s.event,
		Written: s.applied, Observe: func(phase string, took time.Duration) { s.metrics.observe(phase, took) },
	})
	s.metrics = newMetrics(s, s.deps.Registry)
	s.sweeper = &intake.Sweeper{DB: s.deps.DB, Pool: s.pool, Keep: s.cfg.KeptUnexecuted}
	s.txs = &intake.Transactions{
		DB: s.deps.DB, Ledger: s.ledger, Pool: s.pool, Now: s.deps.Now, Events: s.event, Notify: s.relay.Notify,
		Strict: strict.Of(&s.cfg.Network), Sweeper: s.sweeper, Fence: s.fence,
	}
	s.blocks = &intake.Blocks{DB: s.deps.DB, Pool: s.pool, Genesis: params.EffectiveGenesis, Stored: s.notifyBlocks}
	return nil
}

// originOf returns the origin of a network's state.
func originOf(n *network.Params) (ledger.Origin, error) {
	accounts, err := vm.GenesisAccounts(n)
	return ledger.Origin{
		GenesisID: n.Genesis.ID(), Effective: n.EffectiveGenesis(), Restored: n.Restored, Genesis: accounts,
		PostRules: atx.PostRules(n),
	}, err
}

// Ready returns nil while the service serves requests or stands by for another replica.
func (s *Service) Ready() error {
	if err := s.election.Ready(); err != nil {
		return fmt.Errorf("state: %w", err)
	}
	return s.deps.Bus.Ready()
}

// Serving reports whether this replica leads and serves requests.
func (s *Service) Serving() bool { return s.term.Load() != nil && s.election.Ready() == nil }

// Run serves requests until ctx ends, whenever this replica holds the lease. It returns
// an error if the service cannot start or its database belongs to another network.
func (s *Service) Run(ctx context.Context) error {
	if err := s.start(ctx); err != nil {
		return fmt.Errorf("state: %w", err)
	}
	if err := s.election.Run(ctx, s.serve); err != nil {
		return fmt.Errorf("state: %w", err)
	}
	return nil
}

func (s *Service) start(ctx context.Context) error {
	if err := store.Check(ctx, s.deps.DB, Schema()); err != nil {
		return err
	}
	return ledger.Start(ctx, s.deps.DB, s.origin)
}

// fence fails a transaction of a replica that has lost the lease.
func (s *Service) fence(ctx context.Context, tx pgx.Tx) error {
	term := s.term.Load()
	if term == nil || !term.Trusted() {
		return lease.ErrLost
	}
	return term.Fence(ctx, tx)
}

// event returns an event of the API's streams.
func (s *Service) event(id string, body events.Body) (contract.Outgoing, error) {
	return events.New(contract.StateService, s.deps.Now(), id, body)
}

func (s *Service) notifyBlocks() {
	if err := bus.Notify(s.deps.Bus, contract.NewRows(contract.StateService, contract.FeedBlocks),
		contract.None{}); err != nil {
		s.log.Warn("block notification failed; followers poll", "err", err)
	}
}
