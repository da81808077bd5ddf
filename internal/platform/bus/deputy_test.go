package bus_test

import (
	"context"
	"encoding/json"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/validation"
)

// deputies are ways to make JetStream publish to a subject that the client may not use
// (confused deputy).
var deputies = map[string]func(t *testing.T, attacker *nats.Conn, target string){
	"a consumer that pushes": func(t *testing.T, attacker *nats.Conn, target string) { capture(t, attacker, target) },
	"a consumer that is pulled": func(t *testing.T, attacker *nats.Conn, target string) {
		capture(t, attacker, "")
		require.NoError(t, attacker.PublishRequest("$JS.API.CONSUMER.MSG.NEXT.GOSSIP_ROUND.attack", target,
			[]byte("1")))
	},
	"a reply of JetStream": func(t *testing.T, attacker *nats.Conn, target string) {
		require.NoError(t, attacker.PublishRequest("$JS.API.STREAM.INFO.GOSSIP_ROUND", target, nil))
	},
}

// capture creates a consumer of proposals for the time of the test. Without a delivery subject
// it is a pull consumer.
func capture(t *testing.T, attacker *nats.Conn, deliver string) {
	t.Helper()
	config := map[string]any{"name": "attack", "durable_name": "attack", "ack_policy": "explicit"}
	if deliver != "" {
		config["deliver_subject"] = deliver
	}
	body, err := json.Marshal(map[string]any{"stream_name": "GOSSIP_ROUND", "config": config})
	require.NoError(t, err)
	request := func(subject string, body []byte) {
		reply, err := attacker.Request(subject, body, 5*time.Second)
		require.NoError(t, err)
		require.NotContains(t, string(reply.Data), `"error"`)
	}
	request("$JS.API.CONSUMER.CREATE.GOSSIP_ROUND.attack", body)
	t.Cleanup(func() { request("$JS.API.CONSUMER.DELETE.GOSSIP_ROUND.attack", nil) })
}

// The attacker has the key of gossip. Messages that JetStream publishes for it are received, as
// an observer shows, but not handled.
func TestDeputies_MessagesAreNotHandled(t *testing.T) {
	t.Parallel()
	embedded, external := server(t), program(t)
	for name, to := range map[string]bus.Config{
		"embedded": {Server: embedded},
		"external": {URL: external.URL, Credentials: external.Credentials},
	} {
		as := func(service string) bus.Config { to.Service = service; return to }
		t.Run(name, func(t *testing.T) {
			conn := func(service string) *bus.Conn {
				c, err := bus.Connect(as(service), bus.Deps{})
				require.NoError(t, err)
				t.Cleanup(c.Close)
				return c
			}
			raw := func(service string) *nats.Conn {
				c, err := bus.Raw(as(service))
				require.NoError(t, err)
				t.Cleanup(c.Close)
				return c
			}
			require.NoError(t, bus.EnsureStreams(t.Context(), conn(contract.SupervisorAccount)))
			activation, consensus := conn(contract.ActivationService), conn(contract.ConsensusService)

			signed, hinted := make(chan struct{}, 64), make(chan struct{}, 64)
			sign, rows := contract.Sign("one"), contract.NewRows(contract.ActivationService, contract.FeedATXs)
			_, err := bus.Serve(t.Context(), activation, sign, queue,
				func(context.Context, contract.SignRequest) (contract.SignReply, error) {
					signed <- struct{}{}
					return contract.SignReply{}, nil
				})
			require.NoError(t, err)
			_, err = bus.Subscribe(t.Context(), consensus, rows, queue, func(context.Context, contract.None) {
				hinted <- struct{}{}
			})
			require.NoError(t, err)

			observer, arrived := raw(contract.ActivationService), make(chan *nats.Msg, 64)
			for _, subject := range []string{sign.Subject(), rows.Subject()} {
				_, err := observer.ChanSubscribe(subject, arrived)
				require.NoError(t, err)
			}
			require.NoError(t, observer.Flush())

			// An empty message is a valid SignRequest.
			proposal := bus.StreamMessage{
				ID: name, Outgoing: contract.Outgoing{Subject: contract.GossipOut(contract.TopicProposal).Subject()},
			}
			attacker := raw(contract.GossipService)
			for what, attack := range deputies {
				for _, target := range []string{sign.Subject(), rows.Subject()} {
					t.Run(what+" to "+target, func(t *testing.T) {
						proposal.ID += "x"
						require.NoError(t,
							errors.Join(consensus.Publish(t.Context(), []bus.StreamMessage{proposal})...))
						attack(t, attacker, target)
						select {
						case <-arrived:
						case <-time.After(10 * time.Second):
							require.Fail(t, "the message of the attacker was not received")
						}
					})
				}
			}
			_, err = bus.Request(t.Context(), consensus, sign, contract.SignRequest{})
			require.NoError(t, err)
			require.NoError(t, bus.Notify(activation, rows, contract.None{}))
			<-hinted
			require.Len(t, signed, 1, "only consensus may request signatures")
			require.Empty(t, hinted, "only activation may notify of its rows")
		})
	}
}

// A service replies only to inboxes, so that it cannot be used as a deputy itself.
func TestDeputies_RepliesOnlyToInboxes(t *testing.T) {
	t.Parallel()
	s := server(t)
	offer := contract.GossipIn(contract.TopicATX)
	var offered atomic.Int32
	_, err := bus.Serve(t.Context(), connect(t, s, contract.ActivationService), offer, queue,
		func(context.Context, contract.PeerMessage) (validation.Result, error) {
			offered.Add(1)
			return validation.Result{Action: validation.Accept}, nil
		})
	require.NoError(t, err)
	attacker, err := bus.Raw(bus.Config{Service: contract.GossipService, Server: s})
	require.NoError(t, err)
	defer attacker.Close()
	for _, reply := range []string{contract.Sign("one").Subject(), "_INBOX." + contract.ConsensusService + ".guessed"} {
		require.NoError(t, attacker.PublishMsg(bus.WithProtocol(&nats.Msg{Subject: offer.Subject(), Reply: reply})))
	}
	require.NoError(t, attacker.PublishMsg(bus.WithProtocol(&nats.Msg{Subject: offer.Subject()})))
	_, err = attacker.RequestMsg(bus.WithProtocol(&nats.Msg{Subject: offer.Subject()}), 5*time.Second)
	require.NoError(t, err)
	require.EqualValues(t, 1, offered.Load())
}

// Replies of JetStream to a subject of a stream are stored there, but not consumed.
func TestDeputies_RepliesInStreamsAreNotConsumed(t *testing.T) {
	t.Parallel()
	s := server(t)
	attacker, err := bus.Raw(bus.Config{Service: contract.APIService, Server: s})
	require.NoError(t, err)
	defer attacker.Close()
	supervisor, topic := connect(t, s, contract.SupervisorAccount), contract.GossipOut(contract.TopicATX)
	require.NoError(t, attacker.PublishRequest("$JS.API.STREAM.INFO.EVENTS", topic.Subject(), nil))
	require.NoError(t, attacker.PublishRequest("$JS.API.STREAM.INFO.EVENTS",
		contract.Events(contract.StateService, "forged").Subject(), nil))
	require.Eventually(t, func() bool {
		span, err := bus.SpanOf(t.Context(), supervisor, contract.AllEvents())
		return err == nil && span.Last == 1
	}, 10*time.Second, time.Millisecond, "the forged event was not received")
	// The server handles the two requests concurrently.
	gossip := connect(t, s, contract.GossipService)
	require.Eventually(t, func() bool {
		span, err := bus.SpanOf(t.Context(), gossip, topic)
		return err == nil && span.Last == 1
	}, 10*time.Second, time.Millisecond, "the forged ATX was not received")
	atx, err := topic.Outgoing([]byte("atx"))
	require.NoError(t, err)
	require.NoError(t, errors.Join(connect(t, s, contract.ActivationService).Publish(t.Context(), []bus.StreamMessage{
		{ID: "1", Outgoing: atx},
	})...))
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	err = bus.Consume(ctx, gossip, topic, bus.ConsumerConfig{Durable: "gossip"},
		func(_ context.Context, d bus.Delivery[[]byte]) error {
			require.Equal(t, "atx", string(d.Message))
			require.EqualValues(t, 2, d.Sequence)
			cancel()
			return nil
		})
	require.NoError(t, err)
}
