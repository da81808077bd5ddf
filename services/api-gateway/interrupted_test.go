package apigateway_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	alpha "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/wire"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/api-gateway/gatewaytest"
	handlers "github.com/smeshery/smeshery/services/api-gateway/internal/v1"
)

func requireEnd[T any](t *testing.T, stream grpc.ServerStreamingClient[T], code codes.Code) {
	t.Helper()
	_, err := stream.Recv()
	require.Equal(t, code, status.Code(err), err)
}

func (g *gateway) followResults(
	t *testing.T, request *v1.TransactionResultsRequest,
) grpc.ServerStreamingClient[v1.TransactionResult] {
	request.Watch = true
	stream, err := v1.NewTransactionServiceClient(g.conn).StreamResults(within(t), request)
	require.NoError(t, err)
	_, err = stream.Header()
	require.NoError(t, err)
	return stream
}

// connectTo connects to a server that may be starting.
func connectTo(t *testing.T, server *natstest.Server, service string) (c *bus.Conn) {
	cfg := bus.Config{Service: service, URL: server.URL, Credentials: server.Credentials}
	require.Eventually(t, func() bool {
		c, _ = bus.Connect(cfg, bus.Deps{})
		return c != nil
	}, timeout, 10*time.Millisecond)
	t.Cleanup(c.Close)
	return c
}

// startWith starts a gateway with an external NATS server.
func startWith(t *testing.T, server *natstest.Server) *gateway {
	g := &gateway{World: seedtest.Start(t)}
	cfg := gatewaytest.Config()
	cfg.Network = g.Seed.Network()
	cfg.PublicServices = append(cfg.PublicServices, cfg.PrivateServices...)
	cfg.PrivateAuth = apigateway.AuthNone
	cfg.PublicListener, cfg.PrivateListener, cfg.JSONListener = "127.0.0.1:0", "", ""
	deps := g.deps(t)
	deps.Bus = connectTo(t, server, contract.APIService)
	var err error
	g.service, err = apigateway.New(cfg, deps)
	require.NoError(t, err)
	seedtest.Run(t, g.service)
	g.conn = dial(t, g.service.Addr("public").String())
	return g
}

func TestStreams_OutlastNATSAndEndWhenPostgresLosesEvents(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	server := natstest.New(t, t.TempDir())
	stop := server.Run(t)
	g := startWith(t, server)
	ctx := within(t)
	consensus := connectTo(t, server, contract.ConsensusService)
	results := g.followResults(t, &v1.TransactionResultsRequest{Start: g.Seed.CurrentLayer})
	rewards, err := alpha.NewRewardStreamServiceClient(g.conn).Stream(ctx,
		&alpha.RewardStreamRequest{StartLayer: g.Seed.CurrentLayer, Watch: true})
	require.NoError(t, err)
	g.subscribed(t, 2)
	userEvents := func(pairs ...string) grpc.ServerStreamingClient[v1.Event] {
		stream, err := v1.NewAdminServiceClient(g.conn).EventsStream(metadata.AppendToOutgoingContext(ctx, pairs...),
			&v1.EventStreamRequest{})
		require.NoError(t, err)
		return stream
	}
	replay := userEvents(handlers.FromSequence, "0")
	g.publish(t, consensus, "1", &events.Beacon{Epoch: 1})
	kept := sequence(receive(t, replay))

	// No notification of this event reaches the gateway.
	stop()
	g.publish(t, g.Connect(contract.ConsensusService), "2", &events.Beacon{Epoch: 2})
	server.Run(t)
	lost := sequence(receive(t, replay))
	g.caughtUp(t, 2)
	g.subscribed(t, 2)
	header, err := replay.Header()
	require.NoError(t, err)

	g.write(t, "", `WITH restored AS (UPDATE events.head SET last_seq = $1)
		DELETE FROM events.feed WHERE seq > $1`, kept)
	g.publish(t, consensus, "3", &events.Beacon{Epoch: 3})
	requireEnd(t, results, codes.Unavailable)
	requireEnd(t, rewards, codes.Unavailable)
	requireEnd(t, replay, codes.OutOfRange)

	g.caughtUp(t, 2)
	resumed := userEvents()
	require.EqualValues(t, 1, receive(t, resumed).GetBeacon().GetEpoch())
	require.EqualValues(t, 3, receive(t, resumed).GetBeacon().GetEpoch())
	resumeAfter := func(sequence uint64) grpc.ServerStreamingClient[v1.Event] {
		return userEvents(handlers.FromSequence, fmt.Sprint(sequence+1),
			handlers.Generation, header.Get(handlers.Generation)[0])
	}
	require.EqualValues(t, 3, receive(t, resumeAfter(kept)).GetBeacon().GetEpoch())
	requireEnd(t, resumeAfter(lost), codes.OutOfRange)
}

func TestStreamResults_FollowsARevert(t *testing.T) {
	t.Parallel()
	g := start(t)
	state := g.Connect(contract.StateService)
	isExecuted := func(tx seedtest.Transaction) bool { return tx.Result != nil }
	tx := g.Seed.Transactions[slices.IndexFunc(g.Seed.Transactions, isExecuted)]
	results := g.followResults(t, &v1.TransactionResultsRequest{Id: tx.ID})
	layer := wire.LayerID(receive(t, results).GetLayer())

	// The gateway has not seen the first execution of the layer.
	g.publish(t, state, "revert", &events.LayersReverted{To: layer - 1})
	g.publish(t, state, "after a revert", &events.LayerExecuted{Layer: layer})
	require.EqualValues(t, layer, receive(t, results).GetLayer())
}
