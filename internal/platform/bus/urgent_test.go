package bus_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

func TestUrgent_SlowHandlerRunsOnceAndFrozenOneIsPassed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := bus.NewMemory()
		as := func(service string) *bus.Conn {
			c, err := memory.Connect(service, bus.Deps{})
			require.NoError(t, err)
			t.Cleanup(c.Close)
			return c
		}
		var calls atomic.Int64
		serve := func(ctx context.Context, takes time.Duration) {
			_, err := bus.Serve(ctx, as(contract.StateService), contract.Select(),
				bus.Queue{Length: 1},
				func(context.Context, contract.SelectRequest) (contract.SelectReply, error) {
					calls.Add(1)
					time.Sleep(takes)
					return contract.SelectReply{}, nil
				})
			require.NoError(t, err)
		}
		frozen, drop := context.WithTimeout(t.Context(), 2500*time.Millisecond)
		defer drop()
		serve(frozen, time.Hour)
		serve(t.Context(), 6500*time.Millisecond)
		_, err := bus.Request(t.Context(), as(contract.ConsensusService), contract.Select(), contract.SelectRequest{})
		require.NoError(t, err)
		require.EqualValues(t, 2, calls.Load())
	})
}

func TestWithdraw_LeavesRequestsToOthers(t *testing.T) {
	t.Parallel()
	p := natstest.New(t, t.TempDir())
	runProgram(t, p)
	owner, caller := connectTo(t, p, contract.ActivationService), connectTo(t, p, contract.GossipService)
	_, err := bus.Serve(t.Context(), owner, contract.GossipIn(contract.TopicATX), queue, accept)
	require.NoError(t, err)
	for _, expected := range []error{bus.Unavailable, nil, bus.Unavailable} {
		owner.Withdraw(expected != nil)
		require.Eventually(t, func() bool {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			_, err := bus.Request(ctx, caller, contract.GossipIn(contract.TopicATX), contract.PeerMessage{Peer: "p"})
			return errors.Is(err, expected)
		}, 20*time.Second, time.Millisecond)
	}
}
