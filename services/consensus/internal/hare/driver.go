package hare

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/clock"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/eligibility"
	protocol "github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Node is the part of consensus's state that hare uses; *engine.Engine implements it.
type Node interface {
	// BeaconOf returns an epoch's beacon, if it is known.
	BeaconOf(wire.EpochID) (wire.Beacon, bool)
	// VerifyHare verifies a signature in hare's domain.
	VerifyHare(wire.NodeID, []byte, wire.EdSignature) bool
	// IsMalicious reports whether an identity is known to be malicious.
	IsMalicious(wire.NodeID) bool
	// ATX returns an ATX from the index of its target epoch.
	ATX(wire.EpochID, wire.ATXID) (atxcache.Entry, bool)
	// Heights returns the heights of the identities' ATXs for a target epoch.
	Heights(wire.EpochID, []wire.NodeID) []uint64
	// Claim compares the slots that an ATX has declared with the known weight, and with its other ballots.
	Claim(epoch wire.EpochID, atx wire.ATXID, slots uint32) strict.Claim
	// ImportLayer stores a layer's weak coin.
	ImportLayer(context.Context, contract.LayerData) (validation.Result, error)
	// ReportMalfeasance marks an identity as malicious and submits the proof.
	ReportMalfeasance(context.Context, *wire.MalfeasanceProof)
}

// Keys signs for this node's identities; *signer.Signer implements it.
type Keys interface {
	// Identities returns those that take part.
	Identities() []wire.NodeID
	// Holder returns the replica that signs for an identity.
	Holder(wire.NodeID) string
	// Sign and Prove return the result of an item at its index.
	Sign(context.Context, []contract.SignItem) []contract.SignResult
	Prove(context.Context, []contract.VRFItem) []contract.VRFResult
}

// Publisher passes messages to gossip without blocking; *publisher.Publisher implements it.
type Publisher interface {
	Publish(topic contract.GossipTopic, messages ...[]byte)
}

// Results receives the proposals that hare agreed on. Enqueue does not block.
type Results interface {
	Enqueue(layer wire.LayerID, proposals []wire.ProposalID)
}

// Exchange requests the full list of a compact message from a peer (spec 05 §10.5).
type Exchange func(ctx context.Context, peer string, request wire.Hash32) ([]byte, error)

// Deps are the dependencies of a driver.
type Deps struct {
	Node       Node
	Oracle     Oracle
	Keys       Keys
	Publisher  Publisher
	Results    Results
	Proposals  *Proposals
	HareLayers *Layers
	Exchange   Exchange
	Log        *slog.Logger
	// BeginStep, if set, watches each step of the driver until end is called.
	BeginStep func(name string) (end func())
	// Metrics may be nil.
	Metrics *Metrics
	Now     func() time.Time
	// Timer is the machine's if nil.
	Timer clock.Timer
}

// Limits of queues and retries.
const (
	inboxLength = 4096
	stepsLength = 256
	// coinTries and coinPause limit how long the database may be unavailable before
	// a coin is dropped.
	coinTries = 5
	coinPause = time.Second
	// exchangeTimeout is defined in spec 05 §10.5.
	exchangeTimeout = 5 * time.Second
)

// Driver runs the sessions. Use New.
type Driver struct {
	deps     Deps
	layers   layerclock.Clock
	epoch    func(wire.LayerID) wire.EpochID
	versions []*version
	// first is the lowest layer that may have a session here.
	first wire.LayerID
	// seats determines the active set of a layer.
	seats eligibility.Params
	// validating is the local message that a core is validating: its proof and its
	// signature need no verification.
	validating *localMessage

	inbox  chan *delivery
	steps  chan func()
	notify actor.Signal
	coins  chan protocol.WeakCoin
	outbox chan []outgoing
	ended  chan struct{}

	ctx   context.Context //nolint:containedctx // Run's
	tasks *actor.Group
}

// version is hare3 or hare4.
type version struct {
	core  *protocol.Hare
	topic contract.GossipTopic
	// pending are messages whose validation waits for an exchange.
	pending map[protocol.Ticket]*delivery
	// preparations are the layers whose proofs are prepared.
	preparations map[wire.LayerID]*preparation
}

// delivery is a gossip message that waits for its validation.
type delivery struct {
	version *version
	peer    string
	body    []byte
	done    chan validation.Result
}

// FirstLayer returns the first layer in which a process that has become the leader by now takes part.
// Until a layer's preround, no earlier leader can have sent a message for it.
func FirstLayer(params *network.Params, now time.Time) wire.LayerID {
	layers := params.Clock()
	current := layers.LayerAt(now)
	if current > params.EffectiveGenesis() && now.Before(layers.Start(current).Add(params.Preround(current))) {
		return current
	}
	return current + 1
}

// New returns a driver. It takes part from FirstLayer on.
func New(params network.Params, deps Deps) (*Driver, error) {
	layers := params.Clock()
	if deps.BeginStep == nil {
		deps.BeginStep = func(string) func() { return func() {} }
	}
	d := &Driver{
		deps: deps, layers: layers, epoch: params.Epoch,
		first: FirstLayer(&params, deps.Now()),
		seats: eligibility.Params{
			LayersPerEpoch: params.LayersPerEpoch, Confidence: params.EligibilityConfidence,
			EffectiveGenesis: params.EffectiveGenesis(),
		},
		inbox:  make(chan *delivery, inboxLength),
		steps:  make(chan func(), stepsLength),
		coins:  make(chan protocol.WeakCoin, 32),
		outbox: make(chan []outgoing, 256),
		ended:  make(chan struct{}),
	}
	for _, v := range [...]struct {
		params network.HareParams
		hare4  bool
		topic  contract.GossipTopic
	}{
		{params: params.Hare3, hare4: false, topic: contract.TopicHare3},
		{params: params.Hare4, hare4: true, topic: contract.TopicHare4},
	} {
		core, err := protocol.New(protocol.Params{
			HareParams: v.params, Hare4: v.hare4, LayersPerEpoch: params.LayersPerEpoch,
			EffectiveGenesis: params.EffectiveGenesis(),
			LayerDuration:    params.LayerDuration, Zdist: params.Tortoise.Zdist, Strict: strict.Of(&params),
		}, localOracle{deps.Oracle, d}, surroundings{d})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", v.topic, err)
		}
		d.versions = append(d.versions, &version{
			core: core, topic: v.topic,
			pending: make(map[protocol.Ticket]*delivery), preparations: make(map[wire.LayerID]*preparation),
		})
	}
	return d, nil
}

// Run drives sessions until ctx ends, and returns when everything that it started has
// ended. Call it once.
func (d *Driver) Run(ctx context.Context) error {
	d.tasks, ctx = actor.NewGroup(ctx)
	d.ctx = ctx
	defer d.tasks.Stop()
	defer close(d.ended)
	d.tasks.Spawn(d.storeCoins)
	d.tasks.Spawn(d.publish)
	timer := roundTimer{clock: clock.Clock{Now: d.deps.Now, Timer: d.deps.Timer}}
	defer timer.disarm()
	onlyAdvance := func() {}
	for step := onlyAdvance; ; {
		timer.arm(d.runStep(step))
		step = onlyAdvance
		select {
		case <-ctx.Done():
			return nil
		case step = <-d.steps:
		case in := <-d.inbox:
			step = func() { d.validate(in) }
		case <-timer.fired:
			timer.disarm()
		case <-d.notify.C():
		}
	}
}

// runStep runs a step and the rounds that are due afterwards, and returns when the next round is.
func (d *Driver) runStep(step func()) (nextRound time.Time) {
	end := d.deps.BeginStep("a step of hare")
	defer end()
	step()
	return d.advance()
}

// advance executes the rounds that are due, and returns when the next one is; zero if
// there is none.
func (d *Driver) advance() (next time.Time) {
	for _, v := range d.versions {
		d.applyEffects(v, v.core.Tick(d.deps.Now()))
		at, ok := v.core.NextTick()
		earliest := next.IsZero() || at.Before(next)
		if ok && earliest {
			next = at
		}
	}
	return next
}

// roundTimer fires at a moment. It is reset only when the moment changes.
type roundTimer struct {
	clock clock.Clock
	at    time.Time // zero while not armed
	fired <-chan time.Time
	stop  func()
}

func (t *roundTimer) arm(at time.Time) {
	if at.Equal(t.at) {
		return
	}
	t.disarm()
	if at.IsZero() {
		return
	}
	t.at = at
	t.fired, t.stop = t.clock.TimerFor(at)
}

func (t *roundTimer) disarm() {
	if t.stop != nil {
		t.stop()
	}
	t.at = time.Time{}
	t.fired = nil
	t.stop = nil
}

// Notify makes the driver check the clock.
func (d *Driver) Notify() {
	d.notify.Notify()
}

// OnLayer starts a layer: it drops proposals of old layers, and starts a session of the
// version that decides the layer, unless the layer is before FirstLayer, the
// node is not synced, or the epoch has no beacon. Call it for every layer in order, also
// for missed ones, and again if the node becomes synced before the preround.
// It blocks until the driver accepts the call or ctx ends.
func (d *Driver) OnLayer(ctx context.Context, layer wire.LayerID, synced bool) error {
	d.deps.Proposals.OnLayer(layer)
	return d.runInDriver(ctx, func() { d.startLayer(layer, synced) })
}

// startLayer gives a new layer to both cores, and cancels the preparations of earlier layers that have no session.
func (d *Driver) startLayer(layer wire.LayerID, synced bool) {
	if layer < d.first {
		return
	}
	in := protocol.LayerStart{
		Layer: layer, Start: d.layers.Start(layer), Synced: synced, Identities: d.deps.Keys.Identities(),
	}
	if beacon, ok := d.deps.Node.BeaconOf(d.epoch(layer)); ok {
		in.Beacon = &beacon
	}
	for _, v := range d.versions {
		for old := range v.preparations {
			if old < layer && !slices.Contains(v.core.Layers(), old) {
				v.cancelPreparation(old)
			}
		}
		if v.core.Params().Runs(layer) {
			d.deps.Log.Debug("hare layer started", telemetry.KeyLayer, layer, "synced", synced, "beacon", in.Beacon,
				"identities", len(in.Identities))
			d.preloadActiveSet(v, layer)
		}
		d.applyEffects(v, v.core.StartLayer(in))
	}
}

// preloadActiveSet makes the oracle read the active set outside of the driver's goroutine, since that
// takes seconds in a large network. In the network's first layer the set is not complete
// yet.
func (d *Driver) preloadActiveSet(v *version, layer wire.LayerID) {
	if params := v.core.Params(); layer > params.EffectiveGenesis+1 {
		d.spawn(func(context.Context) {
			_, err := d.deps.Oracle.Count(eligibility.Seat{Layer: layer, Committee: int(params.CommitteeFor(layer))})
			if err != nil && !errors.Is(err, eligibility.ErrNotActive) {
				d.deps.Log.Debug("active set unknown", telemetry.KeyLayer, layer, telemetry.KeyErr, err)
			}
		})
	}
}

// ErrStopped is returned to callers that wait when the driver ends.
var ErrStopped = errors.New("hare is stopping")

// runInDriver runs a step in the driver's goroutine.
func (d *Driver) runInDriver(ctx context.Context, step func()) error {
	select {
	case d.steps <- step:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	case <-d.ended:
		return ErrStopped
	}
}
