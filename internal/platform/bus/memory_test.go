package bus_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/validation"
)

func TestMemory_RequestsInVirtualTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := bus.NewMemory()
		owner, err := memory.Connect(contract.StateService, bus.Deps{})
		require.NoError(t, err)
		gossip, err := memory.Connect(contract.GossipService, bus.Deps{})
		require.NoError(t, err)
		e := contract.GossipIn(contract.TopicTransaction)
		_, err = bus.Serve(t.Context(), owner, e, queue,
			func(ctx context.Context, m contract.PeerMessage) (validation.Result, error) {
				if m.Peer == "slow" {
					<-ctx.Done()
					return validation.Result{}, ctx.Err()
				}
				return accept(ctx, m)
			})
		require.NoError(t, err)

		r, err := bus.Request(t.Context(), gossip, e, contract.PeerMessage{})
		require.NoError(t, err)
		require.Equal(t, validation.Accept, r.Action)

		began := time.Now()
		_, err = bus.Request(t.Context(), gossip, e, contract.PeerMessage{Peer: "slow"})
		require.ErrorIs(t, err, bus.DeadlineExceeded)
		require.Equal(t, 10*time.Second, time.Since(began))

		owner.Close()
		_, err = bus.Request(t.Context(), gossip, e, contract.PeerMessage{})
		require.ErrorIs(t, err, bus.Unavailable)
	})
}
