package bus_test

import (
	"context"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// otherRelease returns the connection of a service that names no protocol by itself, as in release 0.4.0.
func otherRelease(t *testing.T, s *bus.Server, service string) *nats.Conn {
	t.Helper()
	c, err := bus.Raw(bus.Config{Service: service, Server: s})
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

func TestServe_RefusesAnotherProtocol(t *testing.T) {
	t.Parallel()
	s, endpoint := server(t), contract.SyncIn(wire.HintATX)
	_, err := bus.Serve(t.Context(), connect(t, s, contract.ActivationService), endpoint, queue,
		func(context.Context, contract.FetchedObject) (validation.Result, error) {
			t.Error("the request has reached its handler")
			return validation.Result{}, nil
		})
	require.NoError(t, err)
	gossip := otherRelease(t, s, contract.GossipService)
	for named, header := range map[string]nats.Header{"v0.4.0": nil, "v9.0.0-1": {"Smeshery-Protocol": {"v9.0.0-1"}}} {
		reply, err := gossip.RequestMsg(&nats.Msg{Subject: endpoint.Subject(), Header: header}, time.Minute)
		require.NoError(t, err)
		require.Equal(t, string(bus.OtherProtocol), reply.Header.Get(micro.ErrorCodeHeader))
		require.Contains(t, reply.Header.Get(micro.ErrorHeader), named)
	}
}

func TestRequest_RefusesTheReplyOfAnotherProtocol(t *testing.T) {
	t.Parallel()
	s, endpoint := server(t), contract.SyncIn(wire.HintATX)
	activation := otherRelease(t, s, contract.ActivationService)
	_, err := activation.Subscribe(endpoint.Subject(), func(m *nats.Msg) { _ = m.Respond(nil) })
	require.NoError(t, err)
	require.NoError(t, activation.Flush())
	_, err = bus.Request(t.Context(), connect(t, s, contract.GossipService), endpoint, contract.FetchedObject{})
	require.ErrorIs(t, err, bus.OtherProtocol)
	require.Equal(t, errclass.OtherProtocol, errclass.Of(err))
}
