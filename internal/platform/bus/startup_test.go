package bus_test

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

func TestRequest_WaitsForAServiceThatStarts(t *testing.T) {
	t.Parallel()
	s, registry := server(t), prometheus.NewRegistry()
	gossip, err := bus.Connect(bus.Config{Service: contract.GossipService, Server: s, Startup: time.Hour},
		bus.Deps{Registry: registry})
	require.NoError(t, err)
	defer gossip.Close()
	subject := contract.GossipIn(contract.TopicProposal)
	request := func(timeout time.Duration) error {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		_, err := bus.Request(ctx, gossip, subject, contract.PeerMessage{})
		return err
	}
	waited := make(chan error, 1)
	go func() { waited <- request(time.Hour) }()
	require.Error(t, request(time.Second))
	require.Empty(t, waited)
	sub, err := bus.Serve(t.Context(), connect(t, s, contract.ConsensusService), subject, queue, accept)
	require.NoError(t, err)
	require.NoError(t, <-waited)

	sub.Drain(t.Context())
	left := time.Now()
	require.EqualError(t, request(time.Hour), "request "+subject.Subject()+": unavailable: no responders",
		"a service that has replied is not starting")
	require.Greater(t, time.Since(left), 250*time.Millisecond, "but it may be reconnecting")
	series, err := testutil.GatherAndCount(registry, "smeshery_gossip_bus_calls_total")
	require.NoError(t, err)
	require.GreaterOrEqual(t, series, 2, "that is counted")
}

func TestConnect_ToTheEmbeddedServerOfAnOverloadedMachine(t *testing.T) {
	t.Parallel()
	s := server(t)
	s.SlowLogin(contract.GossipService, 3*time.Second)
	require.NoError(t, connect(t, s, contract.GossipService).Ready())
}
