package tracing_test

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"go.opentelemetry.io/otel/codes"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/metadata"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/platform/tracing"
	"github.com/smeshery/smeshery/internal/platform/tracing/listeners"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/pkg/validation"
)

// api is a gRPC service that passes each call to the bus.
type api struct {
	healthpb.UnimplementedHealthServer
	conn *bus.Conn
}

func (a api) Check(ctx context.Context, _ *healthpb.HealthCheckRequest) (*healthpb.HealthCheckResponse, error) {
	inPieces := bytes.Repeat([]byte("secret"), bus.MaxInline/4)
	_, err := bus.Request(ctx, a.conn, contract.SubmitTransaction(), inPieces)
	return &healthpb.HealthCheckResponse{}, err
}

func serveGRPC(t *testing.T, server *grpc.Server) (address string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	return listener.Addr().String()
}

// paths returns for each span the names from its root down to it.
func paths(spans []sdk.ReadWriteSpan) (all []string) {
	byID := make(map[trace.SpanID]string)
	for _, span := range spans {
		path := byID[span.Parent().SpanID()] + " > " + span.Name()
		byID[span.SpanContext().SpanID()] = path
		all = append(all, path)
	}
	return all
}

func TestTrace_CrossesGRPCAndNATSAndPostgres(t *testing.T) {
	spans := record(t)
	db := storetest.DB(t, store.Schema{Name: "state", Parts: []store.Part{outbox.Part()}})
	nats, err := bus.StartServer(bus.ServerConfig{})
	require.NoError(t, err)
	t.Cleanup(nats.Stop)
	connect := func(service string) *bus.Conn {
		conn, err := bus.Connect(bus.Config{Service: service, Server: nats}, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(conn.Close)
		return conn
	}
	state := connect(contract.StateService)
	topic := contract.GossipOut(contract.TopicTransaction)
	_, err = bus.Serve(t.Context(), state, contract.SubmitTransaction(), bus.Queue{Length: 1},
		func(ctx context.Context, raw []byte) (validation.Result, error) {
			db.Exec(ctx, "SELECT 'secret'::int")
			message, _ := topic.Outgoing(raw)
			err := store.InTx(ctx, db, func(tx pgx.Tx) error { return outbox.AddTx(ctx, tx, message) })
			return validation.Result{Action: validation.Accept}, err
		})
	require.NoError(t, err)
	server := grpc.NewServer(listeners.GRPC())
	healthpb.RegisterHealthServer(server, api{conn: connect(contract.APIService)})
	client, err := grpc.NewClient(serveGRPC(t, server), grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	defer client.Close()

	traceparents := []string{notSampled, sampled}
	for _, traceparent := range traceparents {
		ctx := metadata.AppendToOutgoingContext(t.Context(), tracing.Header, traceparent)
		_, err = healthpb.NewHealthClient(client).Check(ctx, &healthpb.HealthCheckRequest{})
		require.NoError(t, err)
	}
	server.GracefulStop()
	gossip := connect(contract.GossipService)
	natstest.Published(t, gossip, contract.TopicTransaction)
	relaying, ctx := actor.NewGroup(t.Context())
	relaying.Go(func() error { return outbox.New(db, state, time.Hour, nil, nil).Run(ctx) })
	require.Eventually(t, func() bool {
		waiting, err := store.Query[int](t.Context(), db, "SELECT count(*) FROM outbox").One()
		return err == nil && waiting == 0
	}, time.Minute, time.Millisecond)
	relaying.Stop()
	gossip.Drain(t.Context())

	const call = " > grpc.health.v1.Health/Check"
	request := call + " > " + contract.SubmitTransaction().Subject()
	handler := request + " > " + contract.SubmitTransaction().Subject()
	publish := contract.Publish(contract.TopicTransaction).Subject()
	expected := []string{call, request, handler}
	for _, step := range []string{"SELECT", "begin", "add", "commit", publish, publish + " > " + publish} {
		expected = append(expected, handler+" > "+step)
	}
	require.Equal(t, expected, paths(spans.Started()))
	require.Len(t, spans.Ended(), len(expected))
	for _, span := range spans.Ended() {
		require.Equal(t, clientTrace, span.SpanContext().TraceID().String())
		require.Equal(t, span.Name() == "SELECT", span.Status().Code == codes.Error, span.Name())
		require.NotContains(t, fmt.Sprint(span.Attributes(), span.Status(), span.Events()), "secret")
	}
}
