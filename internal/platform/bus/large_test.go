package bus_test

import (
	"bytes"
	"context"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

func noise(size int) []byte {
	b := make([]byte, size)
	_, _ = rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

// echo serves an endpoint with bytes in both directions, on a server with the default max_payload.
func echo(t *testing.T, owner *bus.Conn) {
	_, err := bus.Serve(t.Context(), owner, contract.ServeFullList(), queue,
		func(_ context.Context, body []byte) ([]byte, error) { return body, nil })
	require.NoError(t, err)
}

func requireEcho(t *testing.T, sizes ...int) {
	p := program(t)
	echo(t, connectTo(t, p, contract.ConsensusService))
	caller := connectTo(t, p, contract.GossipService)
	for _, size := range sizes {
		reply, err := bus.Request(t.Context(), caller, contract.ServeFullList(), noise(size))
		require.NoError(t, err, size)
		require.True(t, bytes.Equal(noise(size), reply), size)
	}
}

func TestRequest_AboveMaxPayload(t *testing.T) {
	t.Parallel()
	const framing = 4
	requireEcho(t, bus.MaxInline-framing, bus.MaxInline-framing+1, 3<<20-framing, 3_200_000)
}

func TestRequest_Largest(t *testing.T) {
	needs.Suite(t)
	requireEcho(t, bus.MaxMessage-5)
	caller := connect(t, server(t), contract.GossipService)
	_, err := bus.Request(t.Context(), caller, contract.ServeFullList(), make([]byte, bus.MaxMessage))
	require.ErrorIs(t, err, bus.TooLarge)
}

func TestAttack_WithheldPiecesDelayNoOtherRequest(t *testing.T) {
	t.Parallel()
	p := program(t)
	owner, err := bus.Connect(bus.Config{
		Service: contract.ConsensusService, URL: p.URL, Credentials: p.Credentials, Timeout: time.Hour,
	}, bus.Deps{})
	require.NoError(t, err)
	t.Cleanup(owner.Close)
	echo(t, owner)
	key, err := nats.NkeyOptionFromSeed(filepath.Join(p.Credentials, contract.GossipService+".nk"))
	require.NoError(t, err)
	raw, err := nats.Connect(p.URL, key, nats.CustomInboxPrefix(contract.InboxOf(contract.GossipService)))
	require.NoError(t, err)
	t.Cleanup(raw.Close)
	requests, err := raw.SubscribeSync(contract.PieceSubject(contract.GossipService, "*", "*"))
	require.NoError(t, err)
	const secret = "AAAAAAAAAAAAAAAAAAAAAAAAAA"
	claim := func(reference string) *nats.Msg {
		return bus.WithProtocol(&nats.Msg{
			Subject: contract.ServeFullList().Subject(), Reply: raw.NewInbox(),
			Header: nats.Header{"Smeshery-Reference": {reference}},
		})
	}
	require.NoError(t, raw.PublishMsg(claim("gossip "+secret+" 34000000")))
	request, err := requests.NextMsg(time.Minute)
	require.NoError(t, err)
	require.NotContains(t, request.Subject, secret, "other replicas could send the pieces")

	for reference, code := range map[string]bus.Code{
		"gossip " + secret + " 34000000": bus.Busy, "gossip " + secret + " 9000000000": bus.TooLarge,
		"gossip > 5": bus.BadRequest, "gossip " + secret + " -5": bus.BadRequest,
		"gossip " + secret + " 1": bus.BadRequest,
	} {
		reply, err := raw.RequestMsg(claim(reference), time.Minute)
		require.NoError(t, err)
		require.EqualValues(t, code, reply.Header.Get("Nats-Service-Error-Code"), reference)
	}
	_, err = bus.Request(t.Context(), connectTo(t, p, contract.GossipService), contract.ServeFullList(), []byte{1})
	require.NoError(t, err)
}

func TestDrain_WaitsUntilLargeReplyIsRead(t *testing.T) {
	t.Parallel()
	s, body := server(t), noise(3_200_000)
	owner := connect(t, s, contract.ConsensusService)
	var stopping actor.Group
	defer stopping.Join()
	_, err := bus.Serve(t.Context(), owner, contract.ServeFullList(), queue,
		func(context.Context, []byte) ([]byte, error) {
			stopping.Spawn(func() { owner.Drain(t.Context()); owner.Close() })
			return body, nil
		})
	require.NoError(t, err)
	reply, err := bus.Request(t.Context(), connect(t, s, contract.GossipService), contract.ServeFullList(), nil)
	require.NoError(t, err)
	require.True(t, bytes.Equal(body, reply))
}

func TestOffer_IsReadOnlyByItsReader(t *testing.T) {
	t.Parallel()
	s, content := server(t), noise(1_200_000)
	holder := connect(t, s, contract.GossipService)
	reference, withdraw, err := holder.Offer(contract.ConsensusService, bytes.NewReader(content))
	require.NoError(t, err)
	defer withdraw()
	echo(t, connect(t, s, contract.ConsensusService))
	_, err = bus.Request(t.Context(), holder, contract.ServeFullList(), nil) // the server knows the offer
	require.NoError(t, err)
	read := func(ctx context.Context, service string) ([]byte, error) {
		c, err := connect(t, s, service).Open(ctx, reference)
		require.NoError(t, err)
		got := make([]byte, c.Size())
		_, err = c.ReadAt(got, 0)
		return got, err
	}
	got, err := read(t.Context(), contract.ConsensusService)
	require.NoError(t, err)
	require.True(t, bytes.Equal(content, got))
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	_, err = read(ctx, contract.StateService)
	require.ErrorIs(t, err, context.DeadlineExceeded)
}

// A proposal has up to 100,000 transactions. Together, these exceed the largest message.
func TestPublish_MessagesAboveMaxPayload(t *testing.T) {
	t.Parallel()
	s := server(t)
	published := natstest.Published(t, connect(t, s, contract.GossipService), contract.TopicProposal)
	messages := append([][]byte{{1}, {2}}, slices.Repeat([][]byte{noise(3_200_000), {3}}, 11)...)
	done, err := bus.Publish(t.Context(), connect(t, s, contract.ConsensusService), contract.TopicProposal, messages, 0)
	require.NoError(t, err)
	require.Len(t, messages, done)
	for _, message := range messages {
		require.True(t, bytes.Equal(message, <-published))
	}
}
