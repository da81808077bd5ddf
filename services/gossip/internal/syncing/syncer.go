package syncing

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/quota"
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
	settings.Syncer
	settings.ATXSync
	settings.MalfeasanceSync
}

// Peers is what the syncer requests from peers; *fetching.Fetcher implements it.
type Peers interface {
	Connected() []peer.ID
	Ranked(n int) []peer.ID
	Backlog() (overdue, missed int64)
	While(ctx context.Context, id peer.ID) (context.Context, context.CancelFunc)
	Fault(id peer.ID, rule string)
	Ban(id peer.ID, rule string)
	EpochATXs(ctx context.Context, from peer.ID, publish wire.EpochID, visit func([]wire.Hash32)) error
	MaliciousIDs(ctx context.Context, from peer.ID, visit func([]wire.Hash32)) error
	LayerBallots(ctx context.Context, from peer.ID, layer wire.LayerID) ([]wire.BallotID, error)
	Opinion(ctx context.Context, from peer.ID, layer wire.LayerID) (wire.LayerOpinion, error)
	Certificate(ctx context.Context, from peer.ID, layer wire.LayerID, block wire.BlockID) (wire.Certificate, error)
	MeshHashes(ctx context.Context, from peer.ID, r wire.MeshHashRequest) ([]wire.Hash32, error)
	Fetch(ctx context.Context, kind wire.Hint, r contract.FetchRequest) contract.FetchReply
	FetchBallots(context.Context, []wire.Hash32, func(wire.Hash32) []peer.ID) (submit func() []contract.FetchOutcome)
}

// Epochs records the peers of which the node has all ATXs of an epoch; db.Epochs implements it.
type Epochs interface {
	// Sources first deletes the records from the current epoch on, which a wrong clock has left.
	Sources(ctx context.Context, current wire.EpochID) (map[wire.EpochID][]peer.ID, error)
	Record(context.Context, wire.EpochID, peer.ID) error
}

// Witnesses records what a restart or a new leader must not forget about witnesses; db.Witnesses implements it.
type Witnesses interface {
	// Epochs returns the epochs that no witness must list any more. RecordEpochs adds those from first to last.
	Epochs(context.Context) ([]wire.EpochID, error)
	RecordEpochs(ctx context.Context, first, last wire.EpochID) error
	// RecordLag makes IsLagging report true for a peer, for some time from now on.
	RecordLag(ctx context.Context, id peer.ID, catchUp time.Duration) error
	IsLagging(context.Context, peer.ID) (bool, error)
}

// Deps has the dependencies of a Syncer. All but IsReplica are required.
type Deps struct {
	Bus       *bus.Conn
	Log       *slog.Logger
	Peers     Peers
	Epochs    Epochs
	Witnesses Witnesses
	// Store returns what the node has stored, for queries that end with ctx.
	Store func(ctx context.Context) fetch.Store
	// Applied returns the last layer in the state.
	Applied func(ctx context.Context) (wire.LayerID, error)
	Now     func() time.Time
	// Clock returns what peers say about Now.
	Clock func() peer.ClockState
	// IsReplica reports whether a peer is another replica of this node.
	IsReplica func(context.Context, peer.ID) (bool, error)
	// Changed is called after each change of Status.
	Changed func()
}

// Syncer syncs while Run runs.
type Syncer struct {
	cfg  Config
	deps Deps
	disk *quota.Quota[peer.ID] // for the files of lists

	// tasks has the goroutines of Run. A peer has one task at a time of each kind below.
	tasks                                                                     *actor.Group
	atxTurns, proofTurns, listTurns, ballotTurns, certificateTurns, forkTurns turns

	// nextEpoch is the next whose ATXs are to be completed before any layer, 0 until the first run, and attempts is how
	// often it, or the next layer, lacked objects.
	nextEpoch wire.EpochID
	attempts  int
	undecided catchup.Review
	// pastEpochFailed is set when a peer fails to deliver a past epoch, as a relay or one that prunes always does.
	pastEpochFailed atomic.Bool

	mu    sync.Mutex
	state *catchup.State
	// lastComplete is the last layer of which the node has the ballots that its peers list; 0 until the state is known.
	lastComplete wire.LayerID
	// processed is the last layer that consensus is known to have processed.
	processed wire.LayerID
	// certified is the last layer with a certificate that consensus has not followed yet; 0 if there is none.
	certified wire.LayerID
	sources   map[wire.EpochID]sources
	listed    lengths
	forks     *catchup.ForkFinder
	// gaps counts the times at which the node may have missed ATXs.
	gaps     int
	coverage coverage
	// lacksWitness is set if the last survey has looked for a witness in vain.
	lacksWitness bool
	turnout      turnoutSummary
	// view is only reported. It changes too often for Deps.Changed.
	view contract.NetworkView
	// aheadOfClock is by how much the processed layers are ahead of the clock, until consensus has rewound them.
	aheadOfClock time.Duration
	// notified is the status at the last call of Deps.Changed.
	notified contract.GossipReply
}

// New returns a Syncer. It does no I/O.
func New(cfg Config, deps Deps) *Syncer {
	params := &cfg.Network
	genesis := cfg.Network.EffectiveGenesis()
	return &Syncer{
		cfg: cfg, deps: deps, sources: make(map[wire.EpochID]sources), forks: catchup.NewForkFinder(genesis),
		disk:      quota.New[peer.ID](listDisk),
		undecided: catchup.Review{Hdist: params.Tortoise.Hdist, Zdist: params.Tortoise.Zdist, Layers: windowLayers},
		state: catchup.NewState(catchup.Params{
			EffectiveGenesis: genesis, LayersPerEpoch: params.LayersPerEpoch,
			Threshold: cfg.Threshold, GossipDuration: cfg.GossipDuration,
		}),
	}
}

// Status returns whether the node participates, without the number of peers.
func (s *Syncer) Status() contract.GossipReply {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.status()
}

// status is Status for a caller that holds the lock. The first node of a network prepares its identities before it
// has a peer to confirm its clock.
func (s *Syncer) status() contract.GossipReply {
	c := s.deps.Clock()
	mayBeFirstNode := c.Alone && s.current() <= s.cfg.Network.EffectiveGenesis()
	offset := cmp.Or(c.Offset, s.aheadOfClock)
	clockTrusted := offset == 0 && (!c.Doubted || mayBeFirstNode)
	synced := s.state.Sync() == catchup.Synced && clockTrusted
	return contract.GossipReply{
		Synced:         synced,
		Evidence:       s.evidence(),
		Silent:         synced && s.turnout.silent,
		Listening:      s.state.Listens() && offset == 0,
		ATXSynced:      s.state.ATXSynced(),
		Listed:         s.coverage >= coverageListed,
		ClockDoubted:   c.Doubted,
		ClockOffset:    offset,
		ClockTolerance: c.Tolerance,
	}
}

var (
	errNoPeers     = errors.New("no peers")
	errNoConsensus = errors.New("consensus not available")
	errClock       = errors.New("peers have not confirmed the clock, or processed layers lie in the future")
)

// startInterval is the pause while consensus or peers are not available.
const startInterval = 250 * time.Millisecond

// Resume asks consensus where the node stands, which Run also does. After it, Status does not call a node that has
// missed nothing not synced.
func (s *Syncer) Resume(ctx context.Context) {
	if p, err := s.progress(ctx); err == nil {
		s.update(func() { s.state.BeforeRun(p) })
	}
}

// Run syncs until ctx ends. It returns after all its goroutines.
func (s *Syncer) Run(ctx context.Context) error {
	s.tasks, ctx = actor.NewGroup(ctx)
	defer s.tasks.Stop()
	s.tasks.Spawn(func() { s.watch(ctx) })
	s.tasks.Spawn(func() { s.followGaps(ctx) })
	s.tasks.Spawn(func() { s.followTurnout(ctx) })
	s.tasks.Spawn(func() { s.followHistories(ctx) })
	following := false // the periodic lists start after the first run that succeeds
	for {
		err := s.sync(ctx)
		pause := s.cfg.Interval
		switch {
		case ctx.Err() != nil:
			return nil
		case errors.Is(err, errNoPeers), errors.Is(err, errNoConsensus), errors.Is(err, errClock):
			s.deps.Log.Debug("syncing not started", telemetry.KeyErr, err)
			pause = min(pause, startInterval)
			health.Report(ctx, s.deps.Log, "syncing", nil) // the reason is a problem of its own
		default:
			health.Report(ctx, s.deps.Log, "syncing", err)
			if err == nil && !s.Status().Listening {
				pause = min(pause, startInterval) // layers have passed during the run
			}
		}
		if err == nil && !following {
			following = true
			s.tasks.Spawn(func() { s.followATXs(ctx) })
			s.tasks.Spawn(func() { s.followMalfeasance(ctx) })
			s.tasks.Spawn(func() { s.confirmEpochs(ctx) })
		}
		if actor.Sleep(ctx, pause) != nil {
			return nil
		}
	}
}

// pollPause is the interval in which conditions without a notification are checked.
func (s *Syncer) pollPause() time.Duration {
	return actor.OnBeat(time.Now(), min(s.cfg.Network.LayerDuration/15, time.Second))
}

// watch ends the node's participation when it falls behind or has had no peers for a layer, also while a run waits. It
// demands a new survey whenever the node may have missed ATXs.
func (s *Syncer) watch(ctx context.Context) {
	lastWithPeers := s.deps.Now()
	_, missedBefore := s.deps.Peers.Backlog()
	for actor.Sleep(ctx, s.pollPause()) == nil {
		now := s.deps.Now()
		current := s.current()
		_, missed := s.deps.Peers.Backlog()
		alone := len(s.deps.Peers.Connected()) == 0
		doubted := s.deps.Clock().Doubted
		mayMissATXs := alone || doubted || missed > missedBefore
		if !alone {
			lastWithPeers = now
		}
		s.update(func() {
			if s.cfg.Network.Epoch(current) == 0 { // it has no ATXs
				s.coverage = coverageWitnessed
			} else if mayMissATXs {
				s.recordGap()
			}
			missedBefore = missed
			if s.lastComplete > 0 {
				s.state.BeforeRun(catchup.Progress{Current: current, LastSynced: s.lastComplete})
			}
			if now.Sub(lastWithPeers) >= s.cfg.Network.LayerDuration {
				s.state.Isolate(current)
			}
		})
	}
}

// current returns the layer by the clock.
func (s *Syncer) current() wire.LayerID { return s.cfg.Network.Clock().LayerAt(s.deps.Now()) }

// sync is one run, with the changes of the state before and after it (spec 08 §8.1).
func (s *Syncer) sync(ctx context.Context) error {
	before, err := s.progress(ctx)
	if err != nil {
		return err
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

// progress returns the last layers of consensus and of the syncer. The syncer begins where consensus stands, and as
// synced if that has just processed a layer: either the node was down for a short time only, or other replicas of this
// service were not.
func (s *Syncer) progress(ctx context.Context) (p catchup.Progress, _ error) {
	reply, err := bus.Request(ctx, s.deps.Bus, contract.ConsensusStatus(), contract.None{})
	if err != nil {
		return p, fmt.Errorf("%w: %w", errNoConsensus, err)
	}
	genesis := s.cfg.Network.EffectiveGenesis()
	current := min(reply.Current, s.current()) // consensus may have another clock, which no peer has confirmed
	p = catchup.Progress{Current: current, Processed: reply.Processed, Verified: max(reply.Verified, genesis)}
	s.update(func() {
		s.view.Consensus = reply
		s.rewind(p)
		if s.aheadOfClock > 0 {
			err = errClock
			return
		}
		if s.lastComplete == 0 {
			s.lastComplete = max(p.Processed, genesis)
			if p.Processed > genesis && p.Processed+2 >= p.Current {
				s.state.Resume()
			}
		}
		p.LastSynced = s.lastComplete
		s.processed = p.Processed
	})
	return p, err
}

// rewind forgets the syncer's progress if the syncer or consensus has come to a layer of the future. The caller holds
// the lock.
func (s *Syncer) rewind(p catchup.Progress) {
	last := max(p.Current, s.cfg.Network.EffectiveGenesis())
	s.aheadOfClock = time.Duration(max(p.Processed, last)-last) * s.cfg.Network.LayerDuration
	if max(p.Processed, s.lastComplete) > last {
		s.lastComplete = 0
		s.nextEpoch = 0
		s.state.Isolate(p.Current)
	}
}

// update changes what the lock guards, and reports a change of the state.
func (s *Syncer) update(change func()) {
	changed := false
	defer func() { // runs after the lock is released
		if changed {
			s.deps.Changed()
		}
	}()
	s.mu.Lock()
	defer s.mu.Unlock()
	before := s.state.Sync()
	change()
	if now := s.state.Sync(); now != before {
		if now == catchup.NotSynced {
			s.recordGap()
		}
		s.deps.Log.Info("sync state changed", "from", before.String(), "to", now.String())
	}
	status := s.status()
	changed = status != s.notified
	s.notified = status
}

// run completes the data: ATXs, layers, state (spec 08 §8.2).
func (s *Syncer) run(ctx context.Context, p catchup.Progress) error {
	const noShuffle = 0
	if len(s.deps.Peers.Ranked(noShuffle)) == 0 {
		return errNoPeers
	}
	if s.deps.Clock().Doubted { // peers would list the layers of the future as empty
		return errClock
	}
	if err := s.loadSources(ctx); err != nil {
		return err
	}
	if status := s.Status(); !status.Listening || !status.ATXSynced { // otherwise confirmEpochs lists them
		if err := s.completeEpochs(ctx, s.cfg.Network.Epoch(p.Current)); err != nil {
			return err
		}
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
	if s.Status().Synced {
		s.compareMeshes(ctx, p)
		s.refetchUndecided(ctx, p)
	}
	return nil
}

// withJitter returns a duration that differs from d by at most 10 %, so that nodes do not send their
// requests at the same time.
func withJitter(d time.Duration) time.Duration {
	return time.Duration(float64(d) * (0.9 + 0.2*rand.Float64()))
}
