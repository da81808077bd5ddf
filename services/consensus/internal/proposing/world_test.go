package proposing

import (
	"context"
	"crypto/ed25519"
	"encoding/binary"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// world is a node with identities that hold an ATX for each of the first epochs
// (Node, Signer).
type world struct {
	gossipMu sync.Mutex
	gossiped [][]byte

	tb     testing.TB
	params network.Params
	db     *store.DB
	atxs   *atxcache.Epoch
	// firstBlock is the set of the first block, and firstBlocks is how often it was read.
	firstBlock  *atxcache.Set
	firstBlocks int
	now         time.Time

	ids    []wire.NodeID
	seeds  map[wire.NodeID][32]byte
	beacon *wire.Beacon
	// refuse lists identities whose signatures are refused.
	refuse map[wire.NodeID]bool
	proved int
	mesh   wire.Hash32
	pool   int // transactions in the mempool
	mu     sync.Mutex
	asked  []contract.SelectRequest
}

func newWorld(tb testing.TB, params network.Params, identities int) *world {
	tb.Helper()
	params.Genesis.Time = time.Unix(1_700_000_000, 0)
	url := storetest.URL(tb, db.Schema())
	w := &world{
		tb: tb, params: params, db: storetest.Open(tb, url, "consensus"), atxs: atxcache.NewEpoch(2, 0),
		seeds: make(map[wire.NodeID][32]byte), refuse: make(map[wire.NodeID]bool), beacon: &wire.Beacon{1, 2, 3, 4},
	}
	w.at(params.FirstLayer(2))
	for i := range identities {
		var seed [32]byte
		binary.BigEndian.PutUint32(seed[:], uint32(i+1))
		id := wire.NodeID(ed25519.NewKeyFromSeed(seed[:]).Public().(ed25519.PublicKey))
		w.ids, w.seeds[id] = append(w.ids, id), seed
		w.activate(id, 2, -time.Hour)
	}
	return w
}

func (w *world) at(layer wire.LayerID) {
	w.now = w.params.Genesis.Time.Add(time.Duration(layer) * w.params.LayerDuration)
}

func atxOf(id wire.NodeID, target wire.EpochID) wire.ATXID {
	return wire.ATXID(wire.Sum(id[:], []byte{byte(target)}))
}

// activate stores an ATX that arrived at a time relative to the epoch's start.
func (w *world) activate(id wire.NodeID, target wire.EpochID, received time.Duration) {
	start := w.params.Genesis.Time.Add(time.Duration(w.params.FirstLayer(target)) * w.params.LayerDuration)
	w.atxs.Add(&atxcache.Entry{
		ID: atxOf(id, target), NodeID: id, Weight: 100, Nonce: 3, Received: start.Add(received).UnixNano(),
	})
}

func (w *world) builder(standalone bool) *Builder {
	return New(w.params, Deps{
		DB: db.Postgres(w.db, nil, func() {}), Node: w, Signer: w,
		Log: slog.New(slog.DiscardHandler), Metrics: NewMetrics(prometheus.NewRegistry()),
		Now: func() time.Time { return w.now }, Standalone: standalone,
		Preparing: prometheus.ObserverFunc(func(float64) {}),
		Publish: func(proposals [][]byte) {
			w.gossipMu.Lock()
			defer w.gossipMu.Unlock()
			w.gossiped = append(w.gossiped, proposals...)
		},
		Accept: func(context.Context, []byte) (validation.Result, error) {
			return validation.Result{Action: validation.Accept}, nil
		},
		Select: func(_ context.Context, r contract.SelectRequest) (contract.SelectReply, error) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.asked = append(w.asked, r)
			return contract.SelectReply{Transactions: make([]wire.TransactionID, min(w.pool, int(r.Count)))}, nil
		},
	})
}

// BeaconOf implements Node.
func (w *world) BeaconOf(wire.EpochID) (b wire.Beacon, ok bool) {
	if w.beacon == nil {
		return b, false
	}
	return *w.beacon, true
}

// LocalATXs implements Node.
func (w *world) LocalATXs(
	_ context.Context, target wire.EpochID, ids []wire.NodeID,
) (map[wire.NodeID]atxcache.Entry, error) {
	out := make(map[wire.NodeID]atxcache.Entry)
	if target == 2 {
		for _, id := range ids {
			out[id] = atxcache.Entry{ID: atxOf(id, target), NodeID: id, Weight: 100, Nonce: 3}
		}
	}
	return out, nil
}

// Candidates implements Node.
func (w *world) Candidates(wire.EpochID) (atxcache.View, map[wire.NodeID]int64) {
	return w.atxs.View(), nil
}

// SetWeight implements Node.
func (w *world) SetWeight(context.Context, wire.EpochID, wire.Hash32) (uint64, error) {
	return 777, nil
}

// Opinion implements Node.
func (w *world) Opinion(context.Context, wire.LayerID) (*wire.Opinion, wire.Hash32, error) {
	return &wire.Opinion{Hash: wire.Hash32{7}}, w.mesh, nil
}

// FirstBlockSet implements Node.
func (w *world) FirstBlockSet(context.Context, wire.EpochID) (*atxcache.Set, error) {
	w.firstBlocks++
	return w.firstBlock, nil
}

// Identities implements Signer.
func (w *world) Identities() []wire.NodeID { return slices.Clone(w.ids) }

// Sign implements Signer.
func (w *world) Sign(_ context.Context, items []contract.SignItem) []contract.SignResult {
	genesis := w.params.Genesis.ID()
	out := make([]contract.SignResult, len(items))
	for i := range items {
		if w.refuse[items[i].NodeID] {
			out[i] = contract.SignResult{Outcome: contract.SignRefused, Reason: "conflict"}
			continue
		}
		seed := w.seeds[items[i].NodeID]
		message := append(append(genesis[:], items[i].Domain), items[i].Body...)
		out[i] = contract.SignResult{
			Outcome:   contract.Signed,
			Signature: wire.EdSignature(ed25519.Sign(ed25519.NewKeyFromSeed(seed[:]), message)),
		}
	}
	return out
}

// Prove implements Signer.
func (w *world) Prove(_ context.Context, items []contract.VRFItem) []contract.VRFResult {
	w.proved += len(items)
	out := make([]contract.VRFResult, len(items))
	for i := range items {
		if !w.refuse[items[i].NodeID] {
			out[i] = contract.VRFResult{
				Outcome: contract.Signed, Proof: vrf.Prove(w.seeds[items[i].NodeID], items[i].Message),
			}
		}
	}
	return out
}

// proposals reads the published proposals.
func (w *world) proposals() (out []*wire.Proposal) {
	w.tb.Helper()
	w.gossipMu.Lock()
	defer w.gossipMu.Unlock()
	for _, body := range w.gossiped {
		p := new(wire.Proposal)
		require.NoError(w.tb, codec.Decode(body, p))
		out = append(out, p)
	}
	return out
}

// publish stores the ballots of proposals, as the node does when it accepts them.
func (w *world) publish(proposals []*wire.Proposal) {
	w.tb.Helper()
	var rows []db.Ballot
	for _, p := range proposals {
		rows = append(rows, db.Ballot{ID: p.Ballot.ID(), Decoded: &p.Ballot, Blob: codec.MustEncode(&p.Ballot)})
	}
	require.NoError(w.tb, db.Postgres(w.db, nil, nil).InsertBallots(w.tb.Context(), rows))
}

func (*world) Holder(wire.NodeID) string { return "" }
