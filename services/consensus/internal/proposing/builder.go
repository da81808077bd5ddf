package proposing

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/layerclock"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// ErrNoBeacon means that the epoch's beacon is not known, without which no identity can vote.
var ErrNoBeacon = errors.New("the epoch has no beacon")

// ErrNotSigned means that a replica of activation signed none of its proposals of a layer.
var ErrNotSigned = errors.New("no proposal was signed")

// Node is the part of consensus's state that building uses; *engine.Engine implements it.
type Node interface {
	// BeaconOf returns an epoch's beacon, if it is known.
	BeaconOf(wire.EpochID) (wire.Beacon, bool)
	// LocalATXs returns the ATXs of identities that target an epoch. It is called before the other
	// methods for that epoch.
	LocalATXs(context.Context, wire.EpochID, []wire.NodeID) (map[wire.NodeID]atxcache.Entry, error)
	// Candidates returns all ATXs that target an epoch, and the times of malfeasance proofs.
	Candidates(wire.EpochID) (atxcache.View, map[wire.NodeID]int64)
	// SetWeight returns the weight of a stored set of an epoch.
	SetWeight(context.Context, wire.EpochID, wire.Hash32) (uint64, error)
	// Opinion returns the node's votes for a ballot in a layer, and the mesh hash.
	Opinion(context.Context, wire.LayerID) (*wire.Opinion, wire.Hash32, error)
	// FirstBlockSet returns the active set from an epoch's first block; nil after an error.
	FirstBlockSet(context.Context, wire.EpochID) (*atxcache.Set, error)
}

// Signer signs for local identities; *signer.Signer implements it.
type Signer interface {
	Identities() []wire.NodeID
	Holder(wire.NodeID) string
	Sign(ctx context.Context, items []contract.SignItem) []contract.SignResult
	Prove(ctx context.Context, items []contract.VRFItem) []contract.VRFResult
}

// Select requests transactions for a proposal from state.
type Select func(ctx context.Context, r contract.SelectRequest) (contract.SelectReply, error)

// Deps are the dependencies of a builder; all fields are required.
type Deps struct {
	DB     db.Tables
	Node   Node
	Signer Signer
	Select Select
	// Accept validates and stores a local proposal like one of a peer: an invalid one is
	// not published.
	Accept func(ctx context.Context, raw []byte) (validation.Result, error)
	// Publish passes proposals to gossip. It must not block.
	Publish func(proposals [][]byte)
	Log     *slog.Logger
	Metrics *Metrics
	// Preparing observes the seconds in which an active set was chosen and stored.
	Preparing prometheus.Observer
	Now       func() time.Time
	// Standalone: this node is the whole network. If too few ATXs arrived in time for an
	// active set, all of them count.
	Standalone bool
}

// Builder builds the proposals of all identities. It is not safe for concurrent use.
type Builder struct {
	params network.Params
	strict strict.Rules
	clock  layerclock.Clock
	deps   Deps
	// epochs are the current one and, once it is prepared, the next.
	epochs map[wire.EpochID]*epoch
}

// New returns a builder. It reads its state from the database when needed.
func New(params network.Params, deps Deps) *Builder {
	return &Builder{
		params: params, deps: deps, epochs: make(map[wire.EpochID]*epoch),
		clock: params.Clock(), strict: strict.Of(&params),
	}
}

// epoch is what identities share in an epoch.
type epoch struct {
	id      wire.EpochID
	set     *db.PreparedSet
	beacon  wire.Beacon
	members map[wire.NodeID]*member
}

// member is an identity with an ATX for the epoch and a schedule.
type member struct {
	node   wire.NodeID
	atx    wire.ATXID
	weight uint64
	nonce  uint64
	// reference is the first ballot of the epoch, zero until it is stored.
	reference wire.BallotID
	beacon    wire.Beacon
	slots     uint32
	schedule  map[wire.LayerID][]wire.VotingEligibility
	// lastBallotLayer is the layer of the last ballot.
	lastBallotLayer wire.LayerID
}

// Prepare makes the active set and the schedules of a layer's epoch, unless they exist.
func (b *Builder) Prepare(ctx context.Context, layer wire.LayerID) error {
	_, err := b.prepareEpoch(ctx, b.params.Epoch(layer), layer)
	return err
}

// Build builds, signs and publishes the proposals of a layer, and returns their number. A
// repeat builds none.
func (b *Builder) Build(ctx context.Context, layer wire.LayerID) (int, error) {
	ids := b.deps.Signer.Identities()
	if len(ids) == 0 {
		return 0, nil
	}
	e, err := b.prepareEpoch(ctx, b.params.Epoch(layer), layer)
	if err != nil || e == nil {
		return 0, err
	}
	if err := b.findReferences(ctx, e); err != nil {
		return 0, err
	}
	due := e.takeDueMembers(layer, ids)
	if len(due) == 0 {
		return 0, nil
	}
	return b.propose(ctx, e, layer, due)
}

// prepareEpoch returns the epoch with schedules for all identities that can have one; nil if none
// has an ATX.
func (b *Builder) prepareEpoch(ctx context.Context, id wire.EpochID, layer wire.LayerID) (*epoch, error) {
	for old := range b.epochs {
		if old+1 < id {
			delete(b.epochs, old)
		}
	}
	ids := b.deps.Signer.Identities()
	entries, err := b.deps.Node.LocalATXs(ctx, id, ids)
	if len(entries) == 0 {
		return nil, err
	}
	e, err := b.sharedEpoch(ctx, id, layer)
	if err != nil {
		return nil, err
	}
	var fresh []*member
	for _, node := range ids {
		entry, ok := entries[node]
		if ok && e.members[node] == nil {
			fresh = append(fresh, &member{node: node, atx: entry.ID, weight: entry.Weight, nonce: entry.Nonce})
		}
	}
	if len(fresh) == 0 {
		return e, nil
	}
	return e, b.addMembers(ctx, e, fresh)
}

// takeDueMembers returns the members with slots in the layer that have no ballot in it or above, in
// the order of ids. It marks the layer as built for all members.
func (e *epoch) takeDueMembers(layer wire.LayerID, ids []wire.NodeID) (out []*member) {
	for _, id := range ids {
		m := e.members[id]
		if m == nil || m.lastBallotLayer >= layer {
			continue
		}
		m.lastBallotLayer = layer
		if len(m.schedule[layer]) > 0 {
			out = append(out, m)
		}
	}
	return out
}

// sharedEpoch returns the beacon and the active set of an epoch. It starts the epoch without members if it is new, or
// if a bootstrap document has replaced its beacon.
func (b *Builder) sharedEpoch(ctx context.Context, id wire.EpochID, layer wire.LayerID) (*epoch, error) {
	beacon, ok := b.deps.Node.BeaconOf(id)
	if known := b.epochs[id]; known != nil && known.beacon == beacon {
		return known, nil
	}
	if !ok || beacon == (wire.Beacon{}) {
		return nil, fmt.Errorf("%w: epoch %d", ErrNoBeacon, id)
	}
	set, err := b.activeSet(ctx, id, layer)
	if err != nil {
		return nil, err
	}
	// Otherwise the validation of the first local proposal would have to weigh the set, within acceptLimit.
	if _, err := b.deps.Node.SetWeight(ctx, id, set.Hash); err != nil {
		b.deps.Log.Warn("weighing the local active set failed", telemetry.KeyEpoch, id, telemetry.KeyErr, err)
	}
	b.epochs[id] = &epoch{id: id, set: set, beacon: beacon, members: make(map[wire.NodeID]*member)}
	return b.epochs[id], nil
}
