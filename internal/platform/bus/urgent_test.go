package bus_test

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
)

func TestUrgent_SlowHandlerRunsOnceAndFrozenOneIsPassed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		memory := bus.NewMemory(nil)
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

func TestAttack_WorkersSubscribeWithoutEnd(t *testing.T) {
	t.Parallel()
	p := natstest.New(t, t.TempDir())
	runProgram(t, p)
	login, err := nats.NkeyOptionFromSeed(filepath.Join(p.Credentials, "post-worker.nk"))
	require.NoError(t, err)
	worker := func(subscriptions int) *nats.Conn {
		c, err := nats.Connect(p.URL, login, nats.NoReconnect(),
			nats.ErrorHandler(func(*nats.Conn, *nats.Subscription, error) {}))
		require.NoError(t, err)
		t.Cleanup(c.Close)
		for range subscriptions {
			_, _ = c.ChanSubscribe("_INBOX.post-worker.x", make(chan *nats.Msg)) // it may be disconnected
		}
		_ = c.Flush()
		return c
	}
	require.ErrorIs(t, worker(1025).LastError(), nats.ErrMaxSubscriptionsExceeded)
	var hostile []*nats.Conn
	for range 8 {
		hostile = append(hostile, worker(1000))
	}
	honest := worker(10)
	require.Eventually(t, func() bool {
		return len(slices.DeleteFunc(slices.Clone(hostile), (*nats.Conn).IsClosed)) <= 4
	}, 20*time.Second, 10*time.Millisecond)
	require.NoError(t, honest.Flush())
}
