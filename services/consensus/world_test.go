package consensus_test

import (
	"context"
	"embed"
	"io/fs"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus"
)

//go:embed testdata/schemas
var schemas embed.FS

// neighbour is the part of another service's tables that consensus reads.
func neighbour(t testing.TB, name string) store.Schema {
	t.Helper()
	files, err := fs.Sub(schemas, "testdata/schemas/"+name)
	require.NoError(t, err)
	return store.Schema{Name: name, Parts: []store.Part{{Name: name, Files: files}}}
}

// world is a consensus service with a real database and bus, and replacements of the
// other services that only store rows.
type world struct {
	t        testing.TB
	params   network.Params
	server   *bus.Server
	url      string
	db       *store.DB // of consensus
	rows     *store.DB // may write all rows
	gossip   *bus.Conn
	node     *bus.Conn // of a replay
	now      atomic.Int64
	reported chan wire.NodeID

	mu        sync.Mutex
	executed  []contract.ExecuteRequest
	reverted  []wire.LayerID
	stop      context.CancelFunc
	ended     chan error
	seq       int64
	genesis   wire.LayerID
	requester context.Context //nolint:containedctx // of the test
	registry  *prometheus.Registry
	running   *consensus.Service
}

func newWorld(t testing.TB, params network.Params) *world {
	t.Helper()
	w := &world{t: t, params: params, reported: make(chan wire.NodeID, 16), genesis: params.FirstEffectiveGenesis()}
	w.url = storetest.URL(t, consensus.Schema(), neighbour(t, "activation"), neighbour(t, "state"))
	w.rows = storetest.Open(t, w.url, "")
	var err error
	w.server, err = bus.StartServer(bus.ServerConfig{Name: "test"})
	require.NoError(t, err)
	t.Cleanup(w.server.Stop)
	w.gossip, w.node = w.connect(contract.GossipService), w.connect(contract.SupervisorAccount)
	w.requester = context.Background()
	w.exec("INSERT INTO state.layers VALUES ($1, $2, NULL)", int64(w.genesis), make([]byte, 20))
	w.neighbours()
	return w
}

func (w *world) connect(service string) *bus.Conn {
	w.t.Helper()
	c, err := bus.Connect(bus.Config{Service: service, Server: w.server}, bus.Deps{})
	require.NoError(w.t, err)
	w.t.Cleanup(c.Close)
	return c
}

func (w *world) exec(sql string, args ...any) {
	w.t.Helper()
	_, err := w.rows.Exec(context.Background(), sql, args...)
	require.NoError(w.t, err)
}

// neighbours replies for state and activation.
func (w *world) neighbours() {
	w.t.Helper()
	ctx, q := context.Background(), bus.Queue{Length: 64}
	state := w.connect(contract.StateService)
	_, err := bus.Serve(ctx, state, contract.Execute(), q,
		func(ctx context.Context, r contract.ExecuteRequest) (contract.ExecuteReply, error) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.executed = append(w.executed, r)
			_, err := w.rows.Exec(ctx, "INSERT INTO state.layers VALUES ($1, $2, NULL)", int64(r.Layer), r.Block[:])
			return contract.ExecuteReply{}, err
		})
	require.NoError(w.t, err)
	_, err = bus.Serve(ctx, state, contract.Revert(), q,
		func(ctx context.Context, r contract.RevertRequest) (contract.RevertReply, error) {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.reverted = append(w.reverted, r.To)
			_, err := w.rows.Exec(ctx, "DELETE FROM state.layers WHERE layer > $1", int64(r.To))
			return contract.RevertReply{}, err
		})
	require.NoError(w.t, err)
	_, err = bus.Serve(ctx, w.connect(contract.ActivationService), contract.ReportMalfeasance(), q,
		func(_ context.Context, p wire.MalfeasanceProof) (validation.Result, error) {
			w.reported <- p.Data.MaliciousID()
			return validation.Result{Action: validation.Accept}, nil
		})
	require.NoError(w.t, err)
}

// service returns a service that does not run yet.
func (w *world) service() *consensus.Service {
	w.t.Helper()
	w.db = storetest.Open(w.t, w.url, "consensus")
	w.registry = prometheus.NewRegistry()
	s, err := consensus.New(consensus.Config{Network: w.params, FollowEvery: time.Hour}, consensus.Deps{
		DB: w.db, Bus: w.connect(contract.ConsensusService), Log: slog.New(slog.DiscardHandler), Registry: w.registry,
		Now: func() time.Time { return time.Unix(0, w.now.Load()) },
	})
	require.NoError(w.t, err)
	return s
}

// start runs a service until stopService.
func (w *world) start() {
	w.t.Helper()
	s := w.service()
	ctx, cancel := context.WithCancel(context.Background())
	w.running, w.stop, w.ended = s, cancel, make(chan error, 1)
	go func() { w.ended <- s.Run(ctx) }()
	require.Eventually(w.t, func() bool { return s.Ready() == nil || len(w.ended) > 0 }, time.Minute, time.Millisecond)
	require.Empty(w.t, w.ended, "the service ended at once")
}

func (w *world) stopService() {
	w.t.Helper()
	w.stop()
	require.NoError(w.t, <-w.ended)
}

// at moves the clock to the middle of a layer.
func (w *world) at(layer wire.LayerID) {
	clock := w.params.Clock()
	w.now.Store(clock.Start(layer).Add(w.params.LayerDuration / 2).UnixNano())
}

func (w *world) addATX(a activation.ATX) {
	w.t.Helper()
	w.seq++
	w.exec(`INSERT INTO activation.atxs
		VALUES (@seq, @id, @epoch, @node, @coinbase, @weight, @base_height, @ticks, @nonce, @received)`,
		pgx.StrictNamedArgs{
			"seq": w.seq, "id": a.ID[:], "epoch": int64(a.PublishEpoch), "node": a.Node[:], "coinbase": a.Coinbase[:],
			"weight": int64(a.Weight), "base_height": int64(a.BaseHeight), "ticks": int64(a.Ticks),
			"nonce": int64(a.VRFNonce), "received": a.Received,
		})
}

func (w *world) addBlock(blob []byte) {
	w.t.Helper()
	var b wire.Block
	require.NoError(w.t, codec.Decode(blob, &b))
	id := b.ID()
	w.seq++
	w.exec("INSERT INTO state.blocks VALUES (@seq, @id, @layer, @height, @blob) ON CONFLICT (id) DO NOTHING",
		pgx.StrictNamedArgs{
			"seq": w.seq, "id": id[:], "layer": int64(b.LayerIndex), "height": int64(b.TickHeight), "blob": blob,
		})
}

func (w *world) offer(kind wire.Hint, hash wire.Hash32, body []byte) validation.Result {
	w.t.Helper()
	j, err := bus.Request(w.requester, w.gossip, contract.SyncIn(kind),
		contract.FetchedObject{Peer: "peer", Hash: hash, Body: body})
	require.NoError(w.t, err)
	return j
}

func (w *world) importLayer(n contract.LayerData) validation.Result {
	w.t.Helper()
	j, err := bus.Request(w.requester, w.node, contract.ImportLayer(), n)
	require.NoError(w.t, err)
	return j
}

func (w *world) process(layer wire.LayerID) contract.ProcessReply {
	w.t.Helper()
	r, err := bus.Request(w.requester, w.node, contract.ProcessLayer(), contract.ProcessRequest{Layer: layer})
	require.NoError(w.t, err)
	return r
}

// counter returns a counter of the last service that was made.
func (w *world) counter(name string) (sum float64) {
	families, err := w.registry.Gather()
	require.NoError(w.t, err)
	for _, f := range families {
		if f.GetName() == "smeshery_consensus_"+name {
			sum += f.GetMetric()[0].GetCounter().GetValue()
		}
	}
	return sum
}
