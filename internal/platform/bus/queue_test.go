package bus_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/validation"
)

// blocked serves an endpoint with a handler that reports its start and then blocks.
func blocked(t *testing.T, c *bus.Conn, q bus.Queue) (started chan string, release chan struct{}) {
	t.Helper()
	started, release = make(chan string, 16), make(chan struct{})
	_, err := bus.Serve(t.Context(), c, contract.GossipIn(contract.TopicATX), q,
		func(ctx context.Context, m contract.PeerMessage) (validation.Result, error) {
			started <- string(m.Body)
			select {
			case <-release:
			case <-ctx.Done():
			}
			return validation.Result{Action: validation.Accept}, nil
		})
	require.NoError(t, err)
	return started, release
}

func TestQueue_FullRepliesBusy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		full bool
		busy string
	}{"refuse": {false, "third"}, "drop oldest": {true, "second"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := server(t)
			owner, gossip := connect(t, s, contract.ActivationService), connect(t, s, contract.GossipService)
			started, release := blocked(t, owner, bus.Queue{Length: 1, DropOldest: c.full})
			results := make(map[string]chan error)
			for _, body := range []string{"first", "second", "third"} {
				done := make(chan error, 1)
				results[body] = done
				go func() {
					_, err := bus.Request(t.Context(), gossip, contract.GossipIn(contract.TopicATX),
						contract.PeerMessage{Body: []byte(body)})
					done <- err
				}()
				if body == "first" {
					require.Equal(t, "first", <-started)
				}
				if body == "second" {
					awaitQueue(t, owner, 1)
				}
			}
			require.ErrorIs(t, <-results[c.busy], bus.Busy)
			close(release)
			for body, done := range results {
				if body != c.busy {
					require.NoError(t, <-done, body)
				}
			}
		})
	}
}

func awaitQueue(t *testing.T, c *bus.Conn, n int) {
	t.Helper()
	require.Eventually(t, func() bool { return c.Waiting(contract.GossipIn(contract.TopicATX).Subject()) == n },
		10*time.Second, time.Millisecond)
}

// inMemory returns connections for virtual time, in which no deadline passes while a request is on its way.
func inMemory(t *testing.T) (owner, gossip *bus.Conn) {
	memory := bus.NewMemory()
	as := func(service string) *bus.Conn {
		c, err := memory.Connect(service, bus.Deps{})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		return c
	}
	return as(contract.ActivationService), as(contract.GossipService)
}

func TestServe_HandlerHasDeadlineOfCaller(t *testing.T) { synctest.Test(t, testDeadlineOfCaller) }

func testDeadlineOfCaller(t *testing.T) {
	owner, gossip := inMemory(t)
	left := make(chan time.Duration, 1)
	ended := make(chan error, 1)
	_, err := bus.Serve(t.Context(), owner, contract.GossipIn(contract.TopicATX), queue,
		func(ctx context.Context, _ contract.PeerMessage) (validation.Result, error) {
			at, _ := ctx.Deadline()
			left <- time.Until(at)
			<-ctx.Done()
			ended <- ctx.Err()
			return validation.Result{}, ctx.Err()
		})
	require.NoError(t, err)
	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	_, err = bus.Request(ctx, gossip, contract.GossipIn(contract.TopicATX), contract.PeerMessage{})
	require.ErrorIs(t, err, bus.DeadlineExceeded)
	require.Equal(t, 300*time.Millisecond, <-left)
	require.ErrorIs(t, <-ended, context.DeadlineExceeded)
}

func TestQueue_ExpiredRequestsAreNotHandled(t *testing.T) { synctest.Test(t, testExpiredRequests) }

func testExpiredRequests(t *testing.T) {
	owner, gossip := inMemory(t)
	started, release := blocked(t, owner, queue)
	first := make(chan error, 1)
	go func() {
		_, err := bus.Request(t.Context(), gossip, contract.GossipIn(contract.TopicATX),
			contract.PeerMessage{Body: []byte("first")})
		first <- err
	}()
	require.Equal(t, "first", <-started)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	_, err := bus.Request(ctx, gossip, contract.GossipIn(contract.TopicATX), contract.PeerMessage{Body: []byte("late")})
	require.ErrorIs(t, err, bus.DeadlineExceeded)
	require.Equal(t, 20*time.Millisecond, owner.Oldest(contract.GossipIn(contract.TopicATX).Subject()))
	close(release)
	require.NoError(t, <-first)
	_, err = bus.Request(t.Context(), gossip, contract.GossipIn(contract.TopicATX),
		contract.PeerMessage{Body: []byte("third")})
	require.NoError(t, err)
	require.Equal(t, "third", <-started) // and not "late"
}

func TestServeBatch_QueuedRequests(t *testing.T) {
	t.Parallel()
	s := server(t)
	owner, gossip := connect(t, s, contract.ActivationService), connect(t, s, contract.GossipService)
	const n = 20
	sizes := make(chan int, n)
	gate := make(chan struct{})
	_, err := bus.ServeBatch(t.Context(), owner, contract.GossipIn(contract.TopicATX), bus.Queue{
		Length: n, Batch: 8,
	},
		func(ctx context.Context, calls []*bus.Call[contract.PeerMessage, validation.Result]) {
			sizes <- len(calls)
			<-gate
			for i, call := range calls {
				switch {
				case len(calls) == 1:
					call.Reply(validation.Result{Action: validation.Accept, Rule: string(call.Request.Body)})
				case i == 0:
					call.Fail(bus.NotFound)
				case i == 1: // forgotten
				default:
					call.Reply(validation.Result{Action: validation.Ignore, Rule: string(call.Request.Body)})
					call.Fail(bus.Internal) // too late to count
				}
			}
		})
	require.NoError(t, err)
	call := func(body string) (validation.Result, error) {
		return bus.Request(t.Context(), gossip, contract.GossipIn(contract.TopicATX),
			contract.PeerMessage{Body: []byte(body)})
	}
	var wg sync.WaitGroup
	var missing, internal, ignored atomic.Int64
	wg.Go(func() {
		j, err := call("alone")
		require.NoError(t, err)
		require.Equal(t, "alone", j.Rule)
	})
	require.Equal(t, 1, <-sizes)
	for range 8 {
		wg.Go(func() {
			j, err := call("b")
			switch {
			case errors.Is(err, bus.NotFound):
				missing.Add(1)
			case errors.Is(err, bus.Internal):
				internal.Add(1)
			case j.Action == validation.Ignore && j.Rule == "b":
				ignored.Add(1)
			}
		})
	}
	awaitQueue(t, owner, 8)
	close(gate)
	require.Equal(t, 8, <-sizes)
	wg.Wait()
	require.EqualValues(t, []int64{1, 1, 6}, []int64{missing.Load(), internal.Load(), ignored.Load()})
}

func TestServe_InvalidBody(t *testing.T) {
	t.Parallel()
	s := server(t)
	owner, gossip := connect(t, s, contract.StateService), connect(t, s, contract.ConsensusService)
	_, err := bus.Serve(t.Context(), owner, contract.Execute(), queue,
		func(context.Context, contract.ExecuteRequest) (contract.ExecuteReply, error) {
			t.Error("handled")
			return contract.ExecuteReply{}, nil
		})
	require.NoError(t, err)
	_, err = bus.Request(t.Context(), gossip, bus.Garbled(contract.Execute(), []byte{1, 2}), contract.ExecuteRequest{})
	require.ErrorIs(t, err, bus.BadRequest)
}

// A dropped message would make the status report an overload. The whole burst arrives before the subscriber handles
// its first message, as on a busy machine.
func TestWake_DropsNothingInABurst(t *testing.T) {
	t.Parallel()
	const burst = 5000
	s := server(t)
	activation, worker := connect(t, s, contract.ActivationService), connect(t, s, contract.PostWorkerService)
	var woken atomic.Int64
	arrived := make(chan struct{})
	_, err := bus.Wake(t.Context(), worker, contract.Work("PostProve"), func() {
		<-arrived
		woken.Add(1)
	})
	require.NoError(t, err)
	for range burst {
		require.NoError(t, bus.Notify(activation, contract.Work("PostProve"), contract.None{}))
	}
	require.NoError(t, activation.Client().Flush())
	require.NoError(t, worker.Client().Flush())
	close(arrived)
	require.Eventually(t, func() bool { return woken.Load() >= burst }, 10*time.Second, time.Millisecond)
}
