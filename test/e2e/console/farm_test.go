package console

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/api-gateway/gatewaytest"
)

// farm is a gateway on the rows of testdata/farm.sql and the API's seed. Gossip and activation have
// constant replies; TestConsole_Actions has the real services.
type farm struct {
	tb       testing.TB
	url      string
	db       *pgx.Conn
	gateway  *apigateway.Service
	coinbase string
	size     farmSize
}

// farmSize has the identities in each of the eight racks, the epochs of their history, and the rewards of each identity
// before the current epoch.
type farmSize struct{ perRack, epochs, rewardsEach int }

// fullRack makes a farm of 10,000 identities.
const fullRack = 1250

var smallFarm = farmSize{perRack: 20, epochs: 3, rewardsEach: 2}

func (s farmSize) identities() int { return 8 * s.perRack }

const (
	// farmLayer is four hours into the cycle gap of epoch 30.
	farmLayer = 30*4032 + 232*12
	farmToken = "the token of the farm's operator."
)

func newFarm(t testing.TB, database string, size farmSize) *farm {
	seedtest.Read(t).Fill(t, database)
	conn, err := store.Connect(t.Context(), database)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	f := &farm{tb: t, db: conn, size: size}
	f.load("farm.sql", "{layer}", fmt.Sprint(farmLayer), "{epochs}", fmt.Sprint(size.epochs),
		"{rewards}", fmt.Sprint(size.rewardsEach), "{rack}", fmt.Sprint(size.perRack))
	f.exec("VACUUM ANALYZE")

	cfg := gatewaytest.Config()
	cfg.Network = network.Mainnet()
	cfg.Network.Genesis.Time = time.Now().Add(-farmLayer * cfg.Network.LayerDuration)
	cfg.PublicListener, cfg.PrivateListener, cfg.PrivateAuth = "", "127.0.0.1:0", apigateway.AuthNone
	cfg.Console = settings.Console{
		Listener: "127.0.0.1:0", Auth: "forwarded",
		OperatorTokenFile: filepath.Join(t.TempDir(), "private-api.token"),
	}
	require.NoError(t, os.WriteFile(cfg.Console.OperatorTokenFile, []byte(farmToken), 0o600))
	coinbase := wire.Address(f.bytes("SELECT coinbase FROM farm WHERE n = 0"))
	f.gateway, err = apigateway.New(cfg, apigateway.Deps{DB: seedtest.Reader(t, database), Bus: farmBus(t, coinbase)})
	require.NoError(t, err)
	seedtest.Run(t, f.gateway)
	f.url, f.coinbase = "http://"+f.gateway.Addr(apigateway.Console).String(), address.Text(cfg.Network.HRP, coinbase)
	f.refresh()
	return f
}

// farmBus returns the gateway's connection.
func farmBus(t testing.TB, coinbase wire.Address) *bus.Conn {
	server, err := bus.StartServer(bus.ServerConfig{Name: "test"})
	require.NoError(t, err)
	t.Cleanup(server.Stop)
	connect := func(service string) *bus.Conn {
		c, err := bus.Connect(bus.Config{Service: service, Server: server}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
	host := contract.HostReply{ID: "12D3KooWFarm", Reachability: contract.Public}
	for i := range uint64(24) {
		host.Peers = append(host.Peers, contract.HostPeer{
			ID: fmt.Sprintf("12D3KooW%.20x", sha256.Sum256([]byte{byte(i)})), Traffic: contract.Traffic{
				Sent: (i + 1) << 22, Received: (i + 3) << 23,
			},
			Connections: []contract.HostConnection{
				{Address: fmt.Sprintf("/ip4/192.0.2.%d/tcp/7513", i+1), Outbound: i%3 > 0},
			},
		})
	}
	constant(t, connect(contract.GossipService), contract.Host(), host)
	constant(t, connect(contract.GossipService), contract.GossipStatus(),
		contract.GossipReply{Peers: 24, Synced: true, Listed: true, Evidence: contract.EvidenceFound})
	constant(t, connect(contract.ActivationService), contract.Smeshing("activation"),
		contract.SmeshingReply{Smeshing: true, Coinbase: coinbase})
	constant(t, connect(contract.ActivationService), contract.ListEnrollments(), contract.Enrollments{})
	return connect(contract.APIService)
}

func constant[Req, Rep any](t testing.TB, c *bus.Conn, e contract.Endpoint[Req, Rep], reply Rep) {
	_, err := bus.Serve(t.Context(), c, e, bus.Queue{Length: 64},
		func(context.Context, Req) (Rep, error) { return reply, nil })
	require.NoError(t, err)
}

func (f *farm) load(file string, replacements ...string) {
	text, err := os.ReadFile(filepath.Join("testdata", file))
	require.NoError(f.tb, err)
	f.exec(strings.NewReplacer(replacements...).Replace(string(text)))
}

func (f *farm) exec(sql string, args ...any) {
	_, err := f.db.Exec(f.tb.Context(), sql, args...)
	require.NoError(f.tb, err)
}

func (f *farm) bytes(sql string) (value []byte) {
	require.NoError(f.tb, f.db.QueryRow(f.tb.Context(), sql).Scan(&value))
	return value
}

func (f *farm) number(sql string) (value int64) {
	require.NoError(f.tb, f.db.QueryRow(f.tb.Context(), sql).Scan(&value))
	return value
}

// refresh has the gateway read all rows now, as each call of its API does.
func (f *farm) refresh() {
	conn, err := grpc.NewClient(f.gateway.Addr("private").String(),
		grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(f.tb, err)
	defer conn.Close()
	require.EventuallyWithT(f.tb, func(t *assert.CollectT) {
		s, err := pb.NewNodeServiceClient(conn).GetStatus(f.tb.Context(), new(pb.GetStatusRequest))
		require.NoError(t, err)
		require.EqualValues(t, f.size.identities(), s.Totals.Identities, "%v", s.Problems)
	}, patience, 100*time.Millisecond)
}

// consolePage is a page with a text that it must show.
type consolePage struct{ name, path, text string }

func (f *farm) pages() []consolePage {
	id := func(sql string) string { return hex.EncodeToString(f.bytes(sql)) }
	sender := wire.Address(f.bytes("SELECT principal FROM state.transactions JOIN state.results USING (id) GROUP BY " +
		"1 ORDER BY count(*) DESC, 1 LIMIT 1"))
	return []consolePage{
		{"overview", "/", "Rewards per epoch"},
		{"identities", "/identities", "done in"},
		{"identity", "/identities/rack1-0002", "Failed: register with poet.example"},
		{"machine", "/machine?name=rack1", "GPU 0: 66 °C"},
		{"work", "/work", "Recently finished"},
		{"wallet", "/wallet", f.coinbase},
		{"layers", "/layers", "123,744"},
		{"layer", "/layers/123744", "rack1-0001.key"},
		{"block", "/blocks/" + id("SELECT block FROM state.results ORDER BY layer DESC LIMIT 1"), "Tick height"},
		{"transactions", "/transactions", "pending"},
		{"transaction", "/transactions/" + id("SELECT id FROM state.results ORDER BY layer DESC, id LIMIT 1"), "Fee"},
		{"accounts", "/accounts", "SMH"},
		{"account", "/accounts/" + address.Text("sm", sender), "executed"},
		{"atxs", "/atxs", ".key"},
		{"atx", "/atxs/" + id("SELECT sha256(id || int4send(29)) FROM farm WHERE n = 1"), "rack1-0002.key"},
		{"peers", "/peers", "/ip4/192.0.2.1/"},
		{"runbook", "/runbook", "PostDataUnavailable"},
	}
}
