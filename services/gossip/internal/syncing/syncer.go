package syncing

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Config has the parameters of spec 08 §15.3.
type Config struct {
	Network network.Params
	// Interval is the pause between two runs. Above half a layer, a node counts as behind before each.
	Interval time.Duration
	// Threshold is the number of layers behind from which on the node does not participate.
	Threshold uint32
	// GossipDuration is how long the node only listens after it has completed its data.
	GossipDuration time.Duration
	// EpochEndFraction is the part of an epoch after which its own ATXs are listed, instead of
	// those of the epoch before.
	EpochEndFraction float64
	ATXs             catchup.DownloadParams
	// ATXPeers is the number of peers whose lists of ATXs are read.
	ATXPeers int
	// MalfeasanceInterval is the pause between two comparisons with the lists of MalfeasancePeers.
	MalfeasanceInterval time.Duration
	MalfeasancePeers    int
	// CompareMesh enables comparing the mesh with those of peers. Their data is not imported twice
	// within MaxStale.
	CompareMesh bool
	MaxStale    time.Duration
}

// Peers is what the syncer requests from peers; *fetching.Fetcher implements it.
type Peers interface {
	Best(n int) []peer.ID
	EpochATXs(ctx context.Context, from peer.ID, publish wire.EpochID) ([]wire.ATXID, error)
	MaliciousIDs(ctx context.Context, from peer.ID) ([]wire.NodeID, error)
	LayerBallots(ctx context.Context, from peer.ID, layer wire.LayerID) ([]wire.BallotID, error)
	Opinion(ctx context.Context, from peer.ID, layer wire.LayerID) (wire.LayerOpinion, error)
	Certificate(ctx context.Context, from peer.ID, layer wire.LayerID, block wire.BlockID) (wire.Certificate, error)
	MeshHashes(ctx context.Context, from peer.ID, r wire.MeshHashRequest) ([]wire.Hash32, error)
	Fetch(ctx context.Context, kind wire.Hint, r contract.FetchRequest) contract.FetchReply
	FetchBallots(ctx context.Context, ids []wire.BallotID, holders map[wire.BallotID][]peer.ID) (failed int)
}

// Epochs records the epochs whose ATXs are complete; db.Epochs implements it.
type Epochs interface {
	// Last returns the last recorded epoch; 0 if there is none.
	Last(context.Context) (wire.EpochID, error)
	Record(context.Context, wire.EpochID) error
}

// Deps has the dependencies of a Syncer. All are required.
type Deps struct {
	Bus    *bus.Conn
	Log    *slog.Logger
	Peers  Peers
	Epochs Epochs
	// Store returns what the node has stored, for queries that end with ctx.
	Store func(ctx context.Context) fetch.Store
	// Applied returns the last layer in the state.
	Applied func(ctx context.Context) (wire.LayerID, error)
	Now     func() time.Time
	// Changed is called after each change of Status.
	Changed func()
}

// Syncer syncs while Run runs.
type Syncer struct {
	cfg  Config
	deps Deps

	// The next epoch whose ATXs are to be completed before any layer, and the last layer with all
	// ballots; 0 until the first run.
	epoch     wire.EpochID
	complete  wire.LayerID
	forks     *catchup.ForkFinder
	undecided catchup.Review
	started   bool // the state is known

	mu    sync.Mutex
	state *catchup.State
}

// New returns a Syncer. It does no I/O.
func New(cfg Config, deps Deps) *Syncer {
	review := catchup.Review{Hdist: cfg.Network.Tortoise.Hdist, Zdist: cfg.Network.Tortoise.Zdist, Layers: ahead}
	return &Syncer{cfg: cfg, deps: deps, undecided: review,
		forks: catchup.NewForkFinder(cfg.Network.EffectiveGenesis()), state: catchup.NewState(catchup.Params{
			EffectiveGenesis: cfg.Network.EffectiveGenesis(), LayersPerEpoch: cfg.Network.LayersPerEpoch,
			Threshold: cfg.Threshold, GossipDuration: cfg.GossipDuration,
		})}
}

// Status returns whether the node participates, without the number of peers.
func (s *Syncer) Status() contract.GossipReply {
	s.mu.Lock()
	defer s.mu.Unlock()
	return contract.GossipReply{
		Synced: s.state.Sync() == catchup.Synced, Listening: s.state.Listens(), ATXSynced: s.state.ATXSynced(),
	}
}

var (
	errNoPeers     = errors.New("no peers")
	errNoConsensus = errors.New("consensus not available")
)

// startInterval is the pause while consensus or peers are not available.
const startInterval = 250 * time.Millisecond

// Run syncs until ctx ends. It returns after all its goroutines.
func (s *Syncer) Run(ctx context.Context) error {
	group, ctx := actor.NewGroup(ctx)
	defer group.Stop()
	for following := false; ; {
		pause, err := s.cfg.Interval, s.sync(ctx)
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, errNoPeers), errors.Is(err, errNoConsensus):
			s.deps.Log.Debug("syncing not started", telemetry.KeyErr, err)
			pause = min(pause, startInterval)
		case err != nil:
			s.deps.Log.Warn("syncing failed; retrying", telemetry.KeyErr, err)
		case !following:
			following = true
			group.Spawn(func() { s.followATXs(ctx) })
			group.Spawn(func() { s.followMalfeasance(ctx) })
		}
		if actor.Sleep(ctx, pause) != nil {
			return nil
		}
	}
}

// sync is one run, with the changes of the state before and after it (spec 08 §8.1).
func (s *Syncer) sync(ctx context.Context) error {
	before, err := s.progress(ctx)
	if err != nil {
		return err
	}
	if !s.started {
		s.started = true
		s.resume(before)
	}
	s.update(func() { s.state.BeforeRun(before) })
	failure := s.run(ctx, before)
	after, err := s.progress(ctx)
	if err != nil {
		return err
	}
	s.update(func() { s.state.AfterRun(s.deps.Now(), failure == nil, after) })
	return failure
}

// resume continues as synced if consensus has just processed a layer: either the node was down for a
// short time only, or other replicas of this service were not.
func (s *Syncer) resume(p catchup.Progress) {
	if p.Processed > s.cfg.Network.EffectiveGenesis() && p.Processed+2 >= p.Current {
		s.update(s.state.Resume)
	}
}

func (s *Syncer) progress(ctx context.Context) (catchup.Progress, error) {
	reply, err := bus.Request(ctx, s.deps.Bus, contract.ConsensusStatus(), contract.None{})
	if err != nil {
		return catchup.Progress{}, fmt.Errorf("%w: %w", errNoConsensus, err)
	}
	s.complete = max(s.complete, reply.Processed, s.cfg.Network.EffectiveGenesis())
	return catchup.Progress{
		Current: reply.Current, LastSynced: s.complete,
		Processed: reply.Processed, Verified: max(reply.Verified, s.cfg.Network.EffectiveGenesis()),
	}, nil
}

func (s *Syncer) update(change func()) {
	defer func(before contract.GossipReply) {
		if s.Status() != before {
			s.deps.Changed()
		}
	}(s.Status())
	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.state.Sync()
	change()
	if now := s.state.Sync(); now != before {
		s.deps.Log.Info("sync state changed", "from", before.String(), "to", now.String())
	}
}

// run completes the data: ATXs, layers, state (spec 08 §8.2).
func (s *Syncer) run(ctx context.Context, p catchup.Progress) error {
	if len(s.deps.Peers.Best(1)) == 0 {
		return errNoPeers
	}
	if err := s.completeEpochs(ctx, p); err != nil {
		return err
	}
	if !s.Status().ATXSynced {
		// Layers are processed with what is known about malicious identities.
		if err := s.fetchProofs(ctx); err != nil {
			return err
		}
		s.update(s.state.SetATXSynced)
	}
	if err := s.completeLayers(ctx, &p); err != nil {
		return err
	}
	s.compare(ctx, p)
	return s.review(ctx, p)
}

// vary returns a duration that differs from d by at most 10 %, so that nodes do not send their
// requests at the same time.
func vary(d time.Duration) time.Duration {
	return time.Duration(float64(d) * (0.9 + 0.2*rand.Float64()))
}
