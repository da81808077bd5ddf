package bus_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

func TestNotify_AllSubscribers(t *testing.T) {
	t.Parallel()
	s := server(t)
	heard := make(chan contract.Tick, 2)
	for range 2 {
		_, err := bus.Subscribe(t.Context(), connect(t, s, contract.APIService), contract.LayerTick(), queue,
			func(_ context.Context, m contract.Tick) { heard <- m })
		require.NoError(t, err)
	}
	require.NoError(t, bus.Notify(connect(t, s, contract.ConsensusService), contract.LayerTick(),
		contract.Tick{Layer: 9}))
	require.Equal(t, contract.Tick{Layer: 9}, <-heard)
	require.Equal(t, contract.Tick{Layer: 9}, <-heard)
}

// A subscriber may not publish to the sender's inbox, and the server logs an attempt as an error.
func TestNotify_DroppedWithoutReply(t *testing.T) {
	t.Parallel()
	s := server(t)
	sender, subscriber := connect(t, s, contract.ConsensusService), connect(t, s, contract.APIService)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	started := make(chan struct{})
	sub, err := bus.Subscribe(ctx, subscriber, contract.LayerTick(), queue,
		func(context.Context, contract.Tick) {
			close(started)
			<-ctx.Done()
		})
	require.NoError(t, err)
	require.NoError(t, bus.Notify(sender, contract.LayerTick(), contract.Tick{Layer: 1}))
	<-started
	require.NoError(t, bus.Notify(sender, contract.LayerTick(), contract.Tick{Layer: 2}))
	require.Eventually(t, func() bool { return subscriber.Waiting(contract.LayerTick().Subject()) == 1 },
		10*time.Second, time.Millisecond)
	before := subscriber.Sent()
	cancel()
	sub.Drain(ctx)
	require.Equal(t, before, subscriber.Sent())
}
