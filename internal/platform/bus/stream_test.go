package bus_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

func withStreams(t *testing.T) (*bus.Conn, *bus.Conn) {
	s := server(t)
	owner, gossip := connect(t, s, contract.ActivationService), connect(t, s, contract.GossipService)
	return owner, gossip
}

func stored(t *testing.T, id, body string) bus.StreamMessage {
	out, err := contract.GossipOut(contract.TopicATX).Outgoing([]byte(body))
	require.NoError(t, err)
	return bus.StreamMessage{ID: id, Outgoing: out}
}

// In nats-server, an update of a stream races with the creation of a consumer, and all services start at once.
func TestEnsureStreams_DoesNotUpdateThoseOfAnEmbeddedServer(t *testing.T) {
	t.Parallel()
	c := connect(t, server(t), contract.ActivationService)
	before := c.Sent()
	require.NoError(t, bus.EnsureStreams(t.Context(), c))
	require.Equal(t, before, c.Sent())
}

func TestPublish_Deduplicates(t *testing.T) {
	t.Parallel()
	owner, gossip := withStreams(t)
	for range 2 { // as a relay that crashed before it marked its rows
		require.NoError(t, errors.Join(owner.Publish(t.Context(), []bus.StreamMessage{
			stored(t, "a1", "one"), stored(t, "a2", "two"),
		})...))
	}
	require.NoError(t, errors.Join(owner.Publish(t.Context(), []bus.StreamMessage{stored(t, "a3", "end")})...))

	ctx, cancel := context.WithCancel(t.Context())
	var got []string
	err := bus.Consume(ctx, gossip, contract.GossipOut(contract.TopicATX), bus.ConsumerConfig{Durable: "gossip"},
		func(_ context.Context, d bus.Delivery[[]byte]) error {
			got = append(got, string(d.Message))
			if string(d.Message) == "end" {
				cancel()
			}
			return nil
		})
	require.NoError(t, err)
	require.Equal(t, []string{"one", "two", "end"}, got)
}

func TestConsume_RedeliversExceptPoison(t *testing.T) {
	t.Parallel()
	owner, gossip := withStreams(t)
	require.NoError(t, errors.Join(owner.Publish(t.Context(), []bus.StreamMessage{
		stored(t, "1", "poison"), stored(t, "2", "panics"), stored(t, "3", "fails"),
	})...))
	ctx, cancel := context.WithCancel(t.Context())
	attempts := map[string]uint64{}
	err := bus.Consume(ctx, gossip, contract.GossipOut(contract.TopicATX), bus.ConsumerConfig{
		Durable: "gossip", RedeliveryDelay: time.Millisecond,
	},
		func(_ context.Context, d bus.Delivery[[]byte]) error {
			body := string(d.Message)
			attempts[body] = d.Attempt
			if attempts["panics"] >= 2 && attempts["fails"] >= 2 {
				cancel()
			}
			switch {
			case body == "poison":
				return bus.ErrPoison
			case d.Attempt > 1:
				return nil
			case body == "panics":
				panic("bug")
			}
			return errors.New("later")
		})
	require.NoError(t, err)
	require.Equal(t, map[string]uint64{"poison": 1, "panics": 2, "fails": 2}, attempts)
}

func TestConsume_AllEvents(t *testing.T) {
	t.Parallel()
	s := server(t)
	owner, api := connect(t, s, contract.ActivationService), connect(t, s, contract.APIService)
	event := contract.Event{
		ID: "7", Kind: "atx", Service: "activation", At: time.Unix(5, 0).UTC(), Data: []byte(`{"n":1}`),
	}
	out, err := contract.Events("activation", "atx").Outgoing(event)
	require.NoError(t, err)
	require.NoError(t, errors.Join(owner.Publish(t.Context(), []bus.StreamMessage{{ID: "x", Outgoing: out}})...))
	ctx, cancel := context.WithCancel(t.Context())
	require.NoError(t, bus.Consume(ctx, api, contract.AllEvents(), bus.ConsumerConfig{Durable: "api"},
		func(_ context.Context, d bus.Delivery[contract.Event]) error {
			require.Equal(t, event, d.Message)
			require.Equal(t, "events.activation.atx", d.Subject)
			require.EqualValues(t, 1, d.Sequence)
			cancel()
			return nil
		}))
}

func TestPublish_NoStream(t *testing.T) {
	t.Parallel()
	owner := connectTo(t, program(t), contract.ActivationService)
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
	defer cancel()
	errs := owner.Publish(ctx, []bus.StreamMessage{stored(t, "1", "x")})
	require.ErrorIs(t, errs[0], bus.Unavailable)
}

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

func TestStreamMetrics_GossipReadsAllStreams(t *testing.T) {
	t.Parallel()
	s := server(t)
	connect(t, s, contract.SupervisorAccount)
	r := prometheus.NewRegistry()
	r.MustRegister(bus.PatientStreamMetrics(connect(t, s, contract.GossipService)))
	families, err := r.Gather()
	require.NoError(t, err)
	require.Len(t, families, 4)
	require.Len(t, families[0].GetMetric(), len(contract.Streams(1)))
}
