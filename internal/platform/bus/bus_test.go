package bus_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func server(t testing.TB) *bus.Server {
	t.Helper()
	s, err := bus.StartServer(bus.ServerConfig{Name: "test"})
	require.NoError(t, err)
	t.Cleanup(s.Stop)
	return s
}

func connect(t testing.TB, s *bus.Server, service string) *bus.Conn {
	t.Helper()
	c, err := bus.Connect(bus.Config{Service: service, Server: s}, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(c.Close)
	return c
}

var queue = bus.Queue{Length: 64}

func accept(context.Context, contract.PeerMessage) (validation.Result, error) {
	return validation.Result{Action: validation.Accept}, nil
}

func TestRequest_ValidationResult(t *testing.T) {
	t.Parallel()
	s := server(t)
	owner, gossip := connect(t, s, contract.ActivationService), connect(t, s, contract.GossipService)
	want := validation.Result{
		Action: validation.Ignore, Rule: "missing", Detail: strings.Repeat("d", 1<<20),
		Missing: []validation.Missing{{Hint: wire.HintPoet, Hash: wire.Sum([]byte("x"))}},
	}
	var got contract.FetchedObject
	_, err := bus.Serve(t.Context(), owner, contract.SyncIn(wire.HintATX), queue,
		func(_ context.Context, o contract.FetchedObject) (validation.Result, error) {
			got = o
			return want, nil
		})
	require.NoError(t, err)
	sent := contract.FetchedObject{Peer: "12D3", Hash: wire.Sum([]byte("atx")), Body: make([]byte, 2<<20)}
	j, err := bus.Request(t.Context(), gossip, contract.SyncIn(wire.HintATX), sent)
	require.NoError(t, err)
	require.Equal(t, sent, got)
	require.Len(t, j.Detail, 1<<16)
	j.Detail, want.Detail = "", ""
	require.Equal(t, want, j)
}

func TestRequest_InternalErrorIsUnknownResult(t *testing.T) {
	t.Parallel()
	s := server(t)
	owner, gossip := connect(t, s, contract.StateService), connect(t, s, contract.GossipService)
	e := contract.GossipIn(contract.TopicTransaction)
	for name, c := range map[string]struct {
		handler bus.Handler[contract.PeerMessage, validation.Result]
		code    bus.Code
	}{
		"error": {func(context.Context, contract.PeerMessage) (validation.Result, error) {
			return validation.Result{Action: validation.Reject}, errors.New("disk")
		}, bus.Internal},
		"panic": {
			func(context.Context, contract.PeerMessage) (validation.Result, error) { panic("bug") }, bus.Internal,
		},
		"invalid result": {func(context.Context, contract.PeerMessage) (validation.Result, error) {
			return validation.Result{Action: 9}, nil
		}, bus.Internal},
		"custom code": {func(context.Context, contract.PeerMessage) (validation.Result, error) {
			return validation.Result{}, bus.Errorf(bus.Conflict, "line\r\nbreak")
		}, bus.Conflict},
	} {
		t.Run(name, func(t *testing.T) {
			sub, err := bus.Serve(t.Context(), owner, e, queue, c.handler)
			require.NoError(t, err)
			defer sub.Drain(t.Context())
			j, err := bus.Request(t.Context(), gossip, e, contract.PeerMessage{Body: []byte{1}})
			require.ErrorIs(t, err, c.code)
			require.Equal(t, validation.Unknown, j.Action)
			if name == "custom code" {
				require.ErrorContains(t, err, "line\r\nbreak")
			}
		})
	}
}

func TestRequest_NoResponders(t *testing.T) {
	t.Parallel()
	c := connect(t, server(t), contract.GossipService)
	_, err := bus.Request(t.Context(), c, contract.GossipIn(contract.TopicATX), contract.PeerMessage{})
	require.ErrorIs(t, err, bus.Unavailable)
}

func TestServe_OnlyByOwner(t *testing.T) {
	t.Parallel()
	c := connect(t, server(t), contract.GossipService)
	_, err := bus.Serve(t.Context(), c, contract.GossipIn(contract.TopicATX), queue, accept)
	require.ErrorContains(t, err, "its owner is activation")
}

func TestServe_ReplicasShareRequests(t *testing.T) {
	t.Parallel()
	s := server(t)
	gossip := connect(t, s, contract.GossipService)
	var served atomic.Int64
	for range 2 {
		_, err := bus.Serve(t.Context(), connect(t, s, contract.ActivationService),
			contract.GossipIn(contract.TopicATX), queue,
			func(ctx context.Context, m contract.PeerMessage) (validation.Result, error) {
				served.Add(1)
				return accept(ctx, m)
			})
		require.NoError(t, err)
	}
	for range 50 {
		_, err := bus.Request(t.Context(), gossip, contract.GossipIn(contract.TopicATX), contract.PeerMessage{})
		require.NoError(t, err)
	}
	require.EqualValues(t, 50, served.Load())
}

func TestDrain_HandlesQueuedRequests(t *testing.T) {
	t.Parallel()
	s := server(t)
	owner, gossip := connect(t, s, contract.ActivationService), connect(t, s, contract.GossipService)
	started, release := blocked(t, owner, queue)
	results := make(chan error, 3)
	for range 3 {
		go func() {
			_, err := bus.Request(t.Context(), gossip, contract.GossipIn(contract.TopicATX), contract.PeerMessage{})
			results <- err
		}()
	}
	<-started
	awaitQueue(t, owner, 2)
	drained := make(chan struct{})
	go func() { defer close(drained); owner.Drain(t.Context()) }()
	// It unsubscribes before it handles the queue.
	require.Eventually(t, func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		_, err := bus.Request(ctx, gossip, contract.GossipIn(contract.TopicATX), contract.PeerMessage{})
		return errors.Is(err, bus.Unavailable)
	}, 10*time.Second, time.Millisecond)
	close(release)
	for range 3 {
		require.NoError(t, <-results)
	}
	<-drained
}

func TestDrain_Timeout(t *testing.T) {
	t.Parallel()
	s := server(t)
	owner, gossip := connect(t, s, contract.ActivationService), connect(t, s, contract.GossipService)
	started := make(chan struct{}, 1)
	_, err := bus.Serve(t.Context(), owner, contract.GossipIn(contract.TopicATX), queue,
		func(ctx context.Context, _ contract.PeerMessage) (validation.Result, error) {
			started <- struct{}{}
			<-ctx.Done()
			return validation.Result{}, ctx.Err()
		})
	require.NoError(t, err)
	results := make(chan error, 2)
	for range 2 {
		go func() {
			_, err := bus.Request(t.Context(), gossip, contract.GossipIn(contract.TopicATX), contract.PeerMessage{})
			results <- err
		}()
	}
	<-started
	awaitQueue(t, owner, 1)
	owner.Close()
	for range 2 {
		require.ErrorIs(t, <-results, bus.Draining)
	}
}

func TestContract_TopicsAndHintsHaveOwners(t *testing.T) {
	t.Parallel()
	s := server(t)
	owners := map[string]*bus.Conn{}
	for _, name := range []string{contract.ActivationService, contract.ConsensusService, contract.StateService} {
		owners[name] = connect(t, s, name)
	}
	for _, topic := range contract.GossipTopics() {
		_, err := bus.Serve(t.Context(), owners[topic.Owner()], contract.GossipIn(topic), queue, accept)
		require.NoError(t, err, topic)
	}
	for _, kind := range contract.Hints() {
		_, err := bus.Serve(t.Context(), owners[contract.SyncIn(kind).Owner()], contract.SyncIn(kind), queue,
			func(context.Context, contract.FetchedObject) (validation.Result, error) {
				return validation.Result{Action: validation.Accept}, nil
			})
		require.NoError(t, err, kind)
	}
}

func TestConnect_ExternalServer(t *testing.T) {
	t.Parallel()
	p := program(t)
	_, err := bus.Serve(t.Context(), connectTo(t, p, contract.ActivationService), contract.GossipIn(contract.TopicATX),
		queue, accept)
	require.NoError(t, err)
	gossip := connectTo(t, p, contract.GossipService)
	require.NoError(t, gossip.Ready())
	j, err := bus.Request(t.Context(), gossip, contract.GossipIn(contract.TopicATX), contract.PeerMessage{})
	require.NoError(t, err)
	require.Equal(t, validation.Accept, j.Action)
}

func TestMetrics_TwoConnections(t *testing.T) {
	t.Parallel()
	s := server(t)
	var registries []*prometheus.Registry
	for range 2 {
		reg := prometheus.NewRegistry()
		c, err := bus.Connect(bus.Config{Service: contract.PostWorkerService, Server: s}, bus.Deps{Registry: reg})
		require.NoError(t, err)
		t.Cleanup(c.Close)
		registries = append(registries, reg)
		_, err = bus.Subscribe(t.Context(), c, contract.Work("K2Pow"), queue,
			func(context.Context, contract.None) {})
		require.NoError(t, err)
	}
	for _, reg := range registries {
		n, err := testutil.GatherAndCount(reg,
			"smeshery_post_worker_bus_queue_length", "smeshery_post_worker_bus_queue_dropped_total")
		require.NoError(t, err)
		require.Equal(t, 2, n)
	}
}

func BenchmarkGossipIn(b *testing.B) {
	s := server(b)
	owner, gossip := connect(b, s, contract.ActivationService), connect(b, s, contract.GossipService)
	_, err := bus.ServeBatch(b.Context(), owner, contract.GossipIn(contract.TopicATX),
		bus.Queue{Length: 4096},
		func(_ context.Context, calls []*bus.Call[contract.PeerMessage, validation.Result]) {
			for _, call := range calls {
				call.Reply(validation.Result{Action: validation.Accept})
			}
		})
	require.NoError(b, err)
	body := make([]byte, 1024)
	b.ReportAllocs()
	b.SetParallelism(128)
	b.RunParallel(func(pb *testing.PB) {
		for pb.Next() {
			if _, err := bus.Request(b.Context(), gossip, contract.GossipIn(contract.TopicATX),
				contract.PeerMessage{Peer: "12D3KooW", Body: body}); err != nil {
				b.Error(err)
			}
		}
	})
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "msgs/s")
}
