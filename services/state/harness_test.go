package state_test

import (
	"context"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"

	"github.com/smeshery/smeshery/services/state"
)

// activationSchema has the columns of activation's tables that the service reads.
var activationSchema = store.Schema{Name: "activation", Parts: []store.Part{{Name: "atxs", Files: fstest.MapFS{
	"0001_init.up.sql": {Data: []byte(`CREATE TABLE atxs (
		seq bigint GENERATED ALWAYS AS IDENTITY, id bytea PRIMARY KEY, publish_epoch bigint NOT NULL,
		node_id bytea NOT NULL,
		coinbase bytea NOT NULL, weight bigint NOT NULL, base_height bigint NOT NULL, tick_count bigint NOT NULL,
		vrf_nonce bigint NOT NULL, received bigint NOT NULL)`)},
}}}}

// world has a database and a NATS server for services that start and stop.
type world struct {
	tb   testing.TB
	url  string
	nats *bus.Server
	// caller is a connection as consensus, peers as gossip, api as the gateway.
	caller, peers, api *bus.Conn
	net                network.Params
	// now is the clock of the services that start; nil is the real one.
	now func() time.Time
}

func newWorld(tb testing.TB, net network.Params) *world {
	tb.Helper()
	w := &world{tb: tb, net: net, url: storetest.URL(tb, state.Schema(), activationSchema)}
	var err error
	w.nats, err = bus.StartServer(bus.ServerConfig{Name: "test"})
	require.NoError(tb, err)
	tb.Cleanup(w.nats.Stop)
	w.caller, w.peers, w.api = w.connect(contract.ConsensusService), w.connect(contract.GossipService),
		w.connect(contract.APIService)
	return w
}

func (w *world) connect(service string) *bus.Conn {
	w.tb.Helper()
	c, err := bus.Connect(bus.Config{Service: service, Server: w.nats, Timeout: time.Minute}, bus.Deps{})
	require.NoError(w.tb, err)
	w.tb.Cleanup(c.Close)
	return c
}

// addATX stores an ATX as the activation service would.
func (w *world) addATX(id wire.ATXID, publish wire.EpochID, node wire.NodeID, coinbase wire.Address) {
	w.tb.Helper()
	db := storetest.Open(w.tb, w.url, "activation")
	_, err := db.Exec(w.tb.Context(),
		`INSERT INTO atxs (id, publish_epoch, node_id, coinbase, weight, base_height, tick_count, vrf_nonce, received)
		VALUES ($1, $2, $3, $4, 0, 0, 0, 0, 0)`, id[:], int64(publish), node[:], coinbase[:])
	require.NoError(w.tb, err)
	db.Close()
}

// running is a started service.
type running struct {
	*state.Service
	db *store.DB
	// end stops the service, and returns the result of its Run. It may be called again.
	end func() error
}

// start runs a service until stop or the end of the test, and waits until it is ready.
func (w *world) start(change ...func(*state.Config)) *running {
	w.tb.Helper()
	cfg := state.Config{
		Network: w.net,
		Process: lease.Process{LeaseTTL: time.Hour}, // a leader that is late with a renewal refuses to write
	}
	for _, f := range change {
		f(&cfg)
	}
	db := storetest.Open(w.tb, w.url, "state")
	service, err := state.New(cfg, state.Deps{DB: db, Bus: w.connect(contract.StateService), Now: w.now})
	require.NoError(w.tb, err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- service.Run(ctx) }()
	r := &running{Service: service, db: db}
	r.end = sync.OnceValue(func() error {
		cancel()
		return <-done
	})
	// The service must end before its connections are closed.
	w.tb.Cleanup(func() { r.stop(w.tb) })
	require.Eventually(w.tb, func() bool { return service.Ready() == nil || len(done) > 0 }, 20*time.Second,
		5*time.Millisecond)
	require.NoError(w.tb, service.Ready())
	return r
}

func (r *running) stop(tb testing.TB) {
	tb.Helper()
	require.NoError(tb, r.end())
	r.db.Close()
}

// sync sends an object as fetched under a hash.
func (w *world) sync(kind wire.Hint, hash wire.Hash32, body []byte) validation.Result {
	w.tb.Helper()
	j, err := bus.Request(w.tb.Context(), w.peers, contract.SyncIn(kind),
		contract.FetchedObject{Hash: hash, Body: body})
	require.NoError(w.tb, err)
	return j
}

func (w *world) execute(layer wire.LayerID, block wire.BlockID) (contract.ExecuteReply, error) {
	return bus.Request(w.tb.Context(), w.caller, contract.Execute(),
		contract.ExecuteRequest{Layer: layer, Block: block})
}

func (w *world) revert(to wire.LayerID) (contract.RevertReply, error) {
	return bus.Request(w.tb.Context(), w.caller, contract.Revert(), contract.RevertRequest{To: to})
}

// transactionsOf lists an account's transactions in one snapshot, since the tables for
// lists change meanwhile.
func (r *running) transactionsOf(tb testing.TB, a wire.Address) (found []read.Transaction) {
	tb.Helper()
	tx, err := r.db.BeginTx(tb.Context(), pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly})
	require.NoError(tb, err)
	found, err = read.ListTransactions(tb.Context(), tx, read.TransactionFilter{Address: &a}, read.Page{Limit: 10})
	require.NoError(tb, err)
	require.NoError(tb, tx.Rollback(tb.Context()))
	return found
}
