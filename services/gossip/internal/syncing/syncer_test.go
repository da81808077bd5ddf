package syncing

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/catchup"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Epochs have 4 layers of a minute, so that layer 7 is the effective genesis.
const current = 20

// world has a node that is behind its two peers. It implements Peers.
type world struct {
	now   time.Time
	alone bool         // without peers
	fork  wire.LayerID // from which on the meshes differ

	mu sync.Mutex
	// atxs, malicious and ballots are what the peers list.
	atxs      map[wire.EpochID][]wire.ATXID
	malicious []wire.NodeID
	ballots   map[wire.LayerID][]wire.BallotID
	certified map[wire.LayerID]wire.BlockID
	// lost objects are listed, but no peer provides them.
	lost   map[wire.Hash32]bool
	stored []wire.Hash32
	lists  []wire.EpochID // requested from the first peer
	synced wire.EpochID   // the last recorded epoch

	processed wire.LayerID
	undecided wire.LayerID // processed layers that are not in the state
	imported  []wire.LayerID
	missing   map[wire.LayerID]wire.BlockID // blocks without which layers are not executed
}

func identity(n byte) peer.ID { return peer.IDFromKey([32]byte{n}) }

var errTest = errors.New("test")

func (w *world) Best(n int) []peer.ID {
	if w.alone {
		return nil
	}
	return []peer.ID{identity(1), identity(2)}[:min(n, 2)]
}

// EpochATXs fails at the second peer.
func (w *world) EpochATXs(_ context.Context, from peer.ID, publish wire.EpochID) ([]wire.ATXID, error) {
	if from != identity(1) {
		return nil, errTest
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lists = append(w.lists, publish)
	return w.atxs[publish], nil
}

func (w *world) MaliciousIDs(context.Context, peer.ID) ([]wire.NodeID, error) {
	return w.malicious, nil
}

// LayerBallots fails at the second peer.
func (w *world) LayerBallots(_ context.Context, from peer.ID, layer wire.LayerID) ([]wire.BallotID, error) {
	if from != identity(1) {
		return nil, errTest
	}
	return w.ballots[layer], nil
}

// applied returns the last layer in the state: that which is processed, unless some are undecided.
func (w *world) applied(context.Context) (wire.LayerID, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.processed - w.undecided, nil
}

// Last implements Epochs.
func (w *world) Last(context.Context) (wire.EpochID, error) { return w.synced, nil }

// Record implements Epochs.
func (w *world) Record(_ context.Context, epoch wire.EpochID) error {
	w.synced = epoch
	return nil
}

// hashOf returns the aggregated hash of a layer, in which the peers differ from layer w.fork on.
func (w *world) hashOf(layer wire.LayerID, local bool) wire.Hash32 {
	if local && w.fork > 0 && layer >= w.fork {
		return wire.Hash32{byte(layer), 2}
	}
	return wire.Hash32{byte(layer), 1}
}

func (w *world) MeshHashes(_ context.Context, _ peer.ID, r wire.MeshHashRequest) (hashes []wire.Hash32, err error) {
	layers, err := fetch.MeshHashLayers(r)
	for _, layer := range layers {
		hashes = append(hashes, w.hashOf(layer, false))
	}
	return hashes, err
}

func (w *world) Opinion(_ context.Context, _ peer.ID, layer wire.LayerID) (o wire.LayerOpinion, err error) {
	o.PrevAggHash = w.hashOf(layer-1, false)
	if block, ok := w.certified[layer]; ok {
		o.Certified = &block
	}
	return o, nil
}

func (w *world) Certificate(
	_ context.Context, _ peer.ID, _ wire.LayerID, block wire.BlockID,
) (wire.Certificate, error) {
	return wire.Certificate{BlockID: block}, nil
}

func (w *world) Fetch(_ context.Context, _ wire.Hint, r contract.FetchRequest) (reply contract.FetchReply) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, hash := range r.Hashes {
		outcome := contract.FetchFailed
		if !w.lost[hash] {
			outcome = contract.FetchStored
			w.stored = append(w.stored, hash)
		}
		reply.Outcomes = append(reply.Outcomes, outcome)
	}
	return reply
}

func (w *world) FetchBallots(ctx context.Context, ids []wire.BallotID, _ holders) (failed int) {
	for _, id := range ids {
		if w.Fetch(ctx, wire.HintBallot, contract.FetchRequest{Hashes: []wire.Hash32{wire.Pad32(id)}}).Outcomes[0] !=
			contract.FetchStored {
			failed++
		}
	}
	return failed
}

// stores reports which of the ids are stored, as a fetch.Store lists them.
func stores[T any](w *world, ids []T, hash func(T) wire.Hash32) []T {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(ids), func(id T) bool { return !slices.Contains(w.stored, hash(id)) })
}

// local implements what the syncer needs of fetch.Store, with what w has stored.
type local struct {
	fetch.Store
	w *world
}

func (l local) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	return fetch.IDsOf(stores(l.w, l.w.atxs[publish], func(id wire.ATXID) wire.Hash32 { return wire.Hash32(id) })), nil
}

func (l local) MaliciousIDs() (fetch.IDs, error) {
	ids, err := l.w.MaliciousIDs(context.Background(), "")
	return fetch.IDsOf(stores(l.w, ids, func(id wire.NodeID) wire.Hash32 { return wire.Hash32(id) })), err
}

func (l local) Ballots(layer wire.LayerID) ([]wire.BallotID, error) {
	return stores(l.w, l.w.ballots[layer], wire.Pad32[wire.BallotID]), nil
}

func (l local) AggregatedHashes(layers []wire.LayerID) (map[wire.LayerID]wire.Hash32, error) {
	hashes := make(map[wire.LayerID]wire.Hash32)
	for _, layer := range layers {
		hashes[layer] = l.w.hashOf(layer, true)
	}
	return hashes, nil
}

func (l local) Certificates(wire.LayerID) ([]fetch.CertificateRow, error) { return nil, nil }

// start returns a Syncer with a consensus that has processed up to w.processed.
func start(t *testing.T, w *world) *Syncer {
	server, err := bus.StartServer(bus.ServerConfig{Name: "test", StoreDir: t.TempDir()})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	connect := func(service string) *bus.Conn {
		c, err := bus.Connect(bus.Config{Service: service, Server: server}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
	consensus, queue := connect(contract.ConsensusService), bus.Queue{Length: 9, Full: actor.Reject}
	_, e1 := bus.Serve(t.Context(), consensus, contract.ConsensusStatus(), queue, w.status)
	_, e2 := bus.Serve(t.Context(), consensus, contract.ImportLayer(), queue, w.importLayer)
	_, e3 := bus.Serve(t.Context(), consensus, contract.ProcessLayer(), queue, w.process)
	require.NoError(t, errors.Join(e1, e2, e3))
	params := network.Params{
		LayersPerEpoch: 4, LayerDuration: time.Minute, Tortoise: network.TortoiseParams{Hdist: 3, Zdist: 2},
	}
	params.Genesis.Time = w.now.Add(-current * time.Minute)
	return New(Config{
		Network: params, Interval: time.Millisecond, Threshold: 3, GossipDuration: time.Minute, CompareMesh: true,
		MaxStale: time.Hour, EpochEndFraction: 0.5, ATXPeers: 2, MalfeasancePeers: 2, MalfeasanceInterval: time.Hour,
		ATXs: catchup.DownloadParams{
			InfoInterval: time.Hour, RetryInterval: time.Millisecond, RequestsLimit: 3, Batch: 2,
		},
	}, Deps{
		Bus: connect(contract.GossipService), Log: slog.New(slog.DiscardHandler), Peers: w, Epochs: w,
		Store:   func(context.Context) fetch.Store { return local{w: w} },
		Applied: w.applied, Now: func() time.Time { return w.now }, Changed: func() {},
	})
}

func (w *world) status(context.Context, contract.None) (contract.ConsensusReply, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return contract.ConsensusReply{Current: current, Processed: w.processed, Verified: w.processed - w.undecided}, nil
}

func (w *world) importLayer(_ context.Context, d contract.LayerData) (validation.Result, error) {
	var c wire.Certificate
	if err := codec.Decode(d.Certificate, &c); err != nil || c.BlockID != w.certified[d.Layer] {
		return validation.Result{Action: validation.Reject}, err
	}
	w.imported = append(w.imported, d.Layer)
	return validation.Result{Action: validation.Accept}, nil
}

func (w *world) process(_ context.Context, r contract.ProcessRequest) (reply contract.ProcessReply, err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if r.From > w.processed+1 {
		return reply, errors.New("a layer was left out")
	}
	w.processed = r.Layer
	for layer, block := range w.missing {
		if layer <= r.Layer && !slices.Contains(w.stored, wire.Pad32(block)) {
			reply.Missing = append(reply.Missing, block)
		}
	}
	return reply, nil
}

func behind() *world {
	return &world{
		now: time.Unix(1_700_000_000, 0), processed: 7,
		atxs:      map[wire.EpochID][]wire.ATXID{1: {{1}, {2}, {3}}, 2: {{4}}, 4: {{5}, {6}}},
		malicious: []wire.NodeID{{7}},
		ballots:   map[wire.LayerID][]wire.BallotID{9: {{8}, {9}}, 19: {{10}}},
		certified: map[wire.LayerID]wire.BlockID{10: {11}, 18: {12}, 19: {}},
		missing:   map[wire.LayerID]wire.BlockID{10: {11}},
		lost:      map[wire.Hash32]bool{{3}: true, {9}: true},
	}
}

func TestSync_CompletesNodeThatIsBehind(t *testing.T) {
	w := behind()
	s := start(t, w)
	var notified contract.GossipReply
	s.deps.Changed = func() { notified = s.Status() }
	require.NoError(t, s.sync(t.Context()))
	require.Equal(t, s.Status(), notified)
	require.ElementsMatch(t, []wire.EpochID{1, 2, 3, 4}, w.lists)
	require.ElementsMatch(t, []wire.Hash32{{1}, {2}, {4}, {5}, {6}, {7}, {8}, {10}, {11}, {12}}, w.stored,
		"ATXs, a proof, ballots, blocks")
	require.Equal(t, []wire.LayerID{18, 19}, w.imported, "certificates of earlier layers are not needed")
	require.EqualValues(t, current-1, w.processed)

	require.Equal(t, contract.GossipReply{Listening: true, ATXSynced: true}, s.Status())

	w.now = w.now.Add(time.Minute)
	require.NoError(t, s.sync(t.Context()))
	require.Len(t, w.lists, 4)
	require.Len(t, w.stored, 10)
	require.Equal(t, contract.GossipReply{Synced: true, Listening: true, ATXSynced: true}, s.Status())
}

// Hare may need up to zdist layers more. What consensus does not process then is processed here.
func TestSync_ConsensusProcessesItsLayersItself(t *testing.T) {
	w := behind()
	w.processed, w.synced, w.certified = current-1, 2, nil
	s := start(t, w)
	require.NoError(t, s.sync(t.Context()))
	require.ElementsMatch(t, []wire.EpochID{3, 4}, w.lists, "earlier epochs were complete before the restart")
	require.True(t, s.Status().Synced, "the node has missed at most a layer")
	w.processed = current - 3
	require.NoError(t, s.sync(t.Context()))
	require.EqualValues(t, current-3, w.processed)
	w.processed = current - 5
	require.NoError(t, s.sync(t.Context()))
	require.EqualValues(t, current-3, w.processed)
}

// The node participates, but hare did not decide a layer: it imports the certificate of its peers.
func TestSync_ParticipantImportsCertificates(t *testing.T) {
	w := behind()
	w.processed, w.undecided = current-1, 2
	s := start(t, w)
	require.NoError(t, s.sync(t.Context()))
	require.True(t, s.Status().Synced)
	require.Equal(t, []wire.LayerID{18, 19}, w.imported, "without the last layer the node makes no block")
	require.Contains(t, w.stored, wire.Hash32{12}, "its block")
	require.EqualValues(t, current-1, w.processed)
}

// The peers have ballots in layers that the node has completed.
func TestSync_ImportsBallotsAfterFork(t *testing.T) {
	w := behind()
	w.processed = current - 1
	s := start(t, w)
	require.NoError(t, s.sync(t.Context()))
	require.True(t, s.Status().Synced)
	w.ballots[12], w.ballots[13], w.ballots[14] = []wire.BallotID{{20}}, []wire.BallotID{{21}}, []wire.BallotID{{22}}
	w.stored = nil
	require.NoError(t, s.sync(t.Context()))
	require.Empty(t, w.stored, "the hashes are the same")
	w.fork = 13
	require.NoError(t, s.sync(t.Context()))
	require.Contains(t, w.stored, wire.Hash32{21})
	require.Contains(t, w.stored, wire.Hash32{22})
	require.NotContains(t, w.stored, wire.Hash32{20})
	w.stored = nil
	require.NoError(t, s.sync(t.Context()))
	require.Empty(t, w.stored, "the same difference is not imported twice")
}

// No hashes show a difference while neither the node nor its peers can apply layers.
func TestSync_ImportsBallotsOfUndecidedLayers(t *testing.T) {
	w := behind()
	w.processed, w.undecided = current-1, 7
	w.ballots[12], w.ballots[13] = []wire.BallotID{{20}}, []wire.BallotID{{21}}
	require.NoError(t, start(t, w).sync(t.Context()))
	require.Contains(t, w.stored, wire.Hash32{21})
	require.NotContains(t, w.stored, wire.Hash32{20})
}

// Before the first layer with ballots, there is nothing to complete.
func TestSync_BeforeGenesis(t *testing.T) {
	w := behind()
	s := start(t, w)
	for now := range wire.LayerID(8) {
		s.complete = w.processed
		require.NoError(t, s.completeLayers(t.Context(), &catchup.Progress{Current: now, Processed: w.processed}))
		require.Equal(t, w.processed, s.complete)
	}
}

func TestSync_WithoutPeers(t *testing.T) {
	w := behind()
	w.alone = true
	s := start(t, w)
	require.ErrorIs(t, s.sync(t.Context()), errNoPeers)
	require.Zero(t, s.Status())
}

func TestRun_FollowsATXsAndMalfeasance(t *testing.T) {
	w := behind()
	s := start(t, w)
	s.cfg.MalfeasanceInterval = time.Millisecond
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- s.Run(ctx) }()
	followed := func() bool {
		w.mu.Lock()
		defer w.mu.Unlock()
		return slices.Contains(w.stored, wire.Hash32{17}) && len(w.lists) > 4
	}
	require.Eventually(t, func() bool { return s.Status().ATXSynced }, 20*time.Second, time.Millisecond)
	w.mu.Lock()
	w.malicious = append(w.malicious, wire.NodeID{17})
	w.mu.Unlock()
	require.Eventually(t, followed, 20*time.Second, time.Millisecond)
	cancel()
	require.NoError(t, <-ended)
	require.EqualValues(t, 4, w.lists[4], "the current epoch has just begun")
}

func TestPublished_ChangesLateInTheEpoch(t *testing.T) {
	s := New(Config{Network: network.Params{LayersPerEpoch: 10}, EpochEndFraction: 0.8}, Deps{})
	for _, c := range []struct{ layer, publish, next wire.LayerID }{
		{0, 0, 9}, {8, 0, 9}, {9, 0, 19}, {10, 0, 19}, {19, 1, 29}, {28, 1, 29},
	} {
		publish, next := s.published(c.layer)
		require.EqualValues(t, c.publish, publish, "layer %d", c.layer)
		require.Equal(t, c.next, next, "layer %d", c.layer)
	}
}

// An ATX that arrives before what it builds on is validated twice.
func TestSync_FetchesATXsInOrderOfEpochs(t *testing.T) {
	w := &world{now: time.Unix(1_700_000_000, 0), processed: 7, atxs: make(map[wire.EpochID][]wire.ATXID)}
	var expected []wire.Hash32
	for _, epoch := range []wire.EpochID{2, 2, 3, 2, 4, 3, 3, 4, 4} { // the first of 3 and 4 come early
		for range firstATXs {
			id := wire.Hash32{byte(len(w.atxs[epoch])), byte(epoch)}
			w.atxs[epoch], expected = append(w.atxs[epoch], wire.ATXID(id)), append(expected, id)
		}
	}
	require.NoError(t, start(t, w).sync(t.Context()))
	require.Equal(t, expected, w.stored)
}
