package apigateway_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	alpha "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	handlers "github.com/smeshery/smeshery/services/api-gateway/internal/v1"
)

// within returns a context that ends before the test does.
func within(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	t.Cleanup(cancel)
	return ctx
}

// subscribed waits until the hub has n subscriptions.
func (g *gateway) subscribed(t testing.TB, n int) {
	t.Helper()
	require.Eventually(t, func() bool { return g.service.Hub().Subscriptions() == n }, timeout, time.Millisecond)
}

// receive returns a stream's next message.
func receive[T any](t testing.TB, stream grpc.ServerStreamingClient[T]) *T {
	t.Helper()
	m, err := stream.Recv()
	require.NoError(t, err)
	return m
}

// TestStreams_SendSubmittedTransactions covers the whole path: gRPC, bus, mempool,
// outbox, feed, hub, gRPC.
func TestStreams_SendSubmittedTransactions(t *testing.T) {
	t.Parallel()
	g := start(t)
	ctx := within(t)
	principal := wire.Address(g.Seed.Mempool.Raw[1:]) // behind the version
	account := &v1.AccountId{Address: address.Text(g.Seed.HRP, principal)}
	mesh, err := v1.NewMeshServiceClient(g.conn).AccountMeshDataStream(ctx, &v1.AccountMeshDataStreamRequest{
		Filter: &v1.AccountMeshDataFilter{AccountId: account, AccountMeshDataFlags: 1},
	})
	require.NoError(t, err)
	data, err := v1.NewGlobalStateServiceClient(g.conn).AccountDataStream(ctx, &v1.AccountDataStreamRequest{
		Filter: &v1.AccountDataFilter{AccountId: account, AccountDataFlags: 4},
	})
	require.NoError(t, err)
	id := &v1.TransactionId{Id: g.Seed.Mempool.ID}
	states, err := v1.NewTransactionServiceClient(g.conn).TransactionsStateStream(ctx,
		&v1.TransactionsStateStreamRequest{
			TransactionId: []*v1.TransactionId{id}, IncludeTransactions: true,
		})
	require.NoError(t, err)
	g.subscribed(t, 3)

	submit(t, g)
	require.Equal(t, []byte(g.Seed.Mempool.ID),
		receive(t, mesh).GetDatum().GetMeshTransaction().GetTransaction().GetId())
	projected := receive(t, data).GetDatum().GetAccountWrapper().GetStateProjected().GetCounter()
	got := receive(t, states)
	require.Equal(t, got.GetTransaction().GetNonce().GetCounter()+1, projected)
	require.Equal(t, v1.TransactionState_TRANSACTION_STATE_MEMPOOL, got.GetTransactionState().GetState())
	require.Equal(t, []byte(g.Seed.Mempool.Raw), got.GetTransaction().GetRaw())
}

// TestStreams_SendExecutedLayers expects the rows of a layer after the event that it was
// executed.
func TestStreams_SendExecutedLayers(t *testing.T) {
	t.Parallel()
	g := start(t)
	ctx := within(t)
	now := g.Seed.CurrentLayer
	layer := wire.LayerID(now) + 10
	tx := &g.Seed.Transactions[slices.IndexFunc(g.Seed.Transactions, func(tx seedtest.Transaction) bool {
		return tx.Result != nil
	})]
	db := open(t, g.URL, "state")
	old := resultOf(t, db, wire.TransactionID(tx.ID))

	global, err := v1.NewGlobalStateServiceClient(g.conn).GlobalStateStream(ctx,
		&v1.GlobalStateStreamRequest{GlobalStateDataFlags: 15})
	require.NoError(t, err)
	results, err := v1.NewTransactionServiceClient(g.conn).StreamResults(ctx,
		&v1.TransactionResultsRequest{Start: now, Watch: true})
	require.NoError(t, err)
	rewards, err := alpha.NewRewardStreamServiceClient(g.conn).Stream(ctx,
		&alpha.RewardStreamRequest{StartLayer: now, Watch: true})
	require.NoError(t, err)
	status, err := v1.NewNodeServiceClient(g.conn).StatusStream(ctx, &v1.StatusStreamRequest{})
	require.NoError(t, err)
	g.subscribed(t, 4)

	coinbase := g.Seed.Address(t, g.Seed.Rewards[0].Coinbase)
	g.write(t, "state",
		"INSERT INTO rewards (node_id, layer, coinbase, total_reward, layer_reward) VALUES ($1, $2, $3, 7, 5)",
		make([]byte, 32), layer, coinbase[:])
	result := old.Result
	result.Layer = layer
	g.write(t, "state", "UPDATE results SET layer = $2, result = $3 WHERE id = $1", []byte(tx.ID), layer,
		codec.MustEncode(&result))
	g.write(t, "state", "INSERT INTO accounts (address, layer, balance, next_nonce, state) VALUES ($1, $2, 99, 0, '')",
		coinbase[:], layer)
	g.publish(t, g.Connect(contract.StateService), "executed", &events.LayerExecuted{Layer: layer})
	g.publish(t, g.Connect(contract.ConsensusService), "applied", &events.LayerUpdate{
		Layer: layer, Status: events.LayerApplied,
	})

	require.Equal(t, uint64(7), receive(t, global).GetDatum().GetReward().GetTotal().GetValue())
	require.Equal(t, uint64(99),
		receive(t, global).GetDatum().GetAccountWrapper().GetStateCurrent().GetBalance().GetValue())
	require.Equal(t, uint32(layer), receive(t, global).GetDatum().GetGlobalState().GetLayer().GetNumber())
	got := receive(t, results)
	require.Equal(t, uint32(layer), got.GetLayer())
	require.Equal(t, []byte(tx.Raw), got.GetTx().GetRaw())
	require.Equal(t, uint64(5), receive(t, rewards).GetLayerReward())
	require.Equal(t, uint64(7), receive(t, status).GetStatus().GetConnectedPeers())
}

// TestStreams_SlowClientsOverflow expects that the hub never waits for a slow client.
func TestStreams_SlowClientsOverflow(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	for name, c := range map[string]struct {
		open     func(g *gateway, ctx context.Context) (func() error, error)
		emit     live.Event
		expected string
	}{
		"v1 layers": {func(g *gateway, ctx context.Context) (func() error, error) {
			s, err := v1.NewMeshServiceClient(g.conn).LayerStream(ctx, &v1.LayerStreamRequest{})
			return func() error { _, err := s.Recv(); return err }, err
		}, live.Layer{Layer: 12}, "account buffer is full"},
		"v1 rewards": {func(g *gateway, ctx context.Context) (func() error, error) {
			s, err := v1.NewGlobalStateServiceClient(g.conn).GlobalStateStream(ctx,
				&v1.GlobalStateStreamRequest{GlobalStateDataFlags: 2})
			return func() error { _, err := s.Recv(); return err }, err
		}, live.Rewards{Rewards: make([]wire.Reward, 100)}, "rewards buffer is full"},
		"v2 rewards": {func(g *gateway, ctx context.Context) (func() error, error) {
			s, err := alpha.NewRewardStreamServiceClient(g.conn).Stream(ctx,
				&alpha.RewardStreamRequest{StartLayer: 100, Watch: true})
			return func() error { _, err := s.Recv(); return err }, err
		}, live.Rewards{Rewards: []wire.Reward{{Layer: 100}}}, "buffer overflow"},
		"users": {func(g *gateway, ctx context.Context) (func() error, error) {
			s, err := v1.NewAdminServiceClient(g.conn).EventsStream(ctx, &v1.EventStreamRequest{})
			return func() error { _, err := s.Recv(); return err }, err
		}, live.User{Event: &v1.Event{Help: "help"}}, "buffer is full"},
	} {
		t.Run(name, func(t *testing.T) {
			g := start(t)
			read, err := c.open(g, within(t))
			require.NoError(t, err)
			g.subscribed(t, 1)
			for g.service.Hub().Subscriptions() > 0 { // the client reads nothing meanwhile
				for range 1000 {
					g.service.Hub().Emit(c.emit)
				}
			}
			for err == nil {
				err = read()
			}
			require.Equal(t, codes.Canceled, status.Code(err))
			require.Equal(t, c.expected, status.Convert(err).Message())
		})
	}
}

// sequence returns the sequence of an event; 0 if there is none.
func sequence(e *v1.Event) uint64 {
	for raw := []byte(e.ProtoReflect().GetUnknown()); len(raw) > 0; {
		number, kind, n := protowire.ConsumeTag(raw)
		if n < 0 {
			return 0
		}
		if number == handlers.SequenceField && kind == protowire.VarintType {
			v, _ := protowire.ConsumeVarint(raw[n:])
			return v
		}
		size := protowire.ConsumeFieldValue(number, kind, raw[n:])
		if size < 0 {
			return 0
		}
		raw = raw[n+size:]
	}
	return 0
}

// TestEventsStream_Replay resumes a stream at a sequence.
func TestEventsStream_Replay(t *testing.T) {
	t.Parallel()
	g := start(t)
	ctx := within(t)
	consensus := g.Connect(contract.ConsensusService)
	const n = 300
	var beacons []events.Body
	for i := range n {
		beacons = append(beacons, &events.Beacon{Epoch: wire.EpochID(i)})
	}
	g.publish(t, consensus, "past", beacons...)
	admin := v1.NewAdminServiceClient(g.conn)
	follow := func(from uint64) grpc.ServerStreamingClient[v1.Event] {
		stream, err := admin.EventsStream(metadata.AppendToOutgoingContext(ctx, handlers.FromSequence,
			strconv.FormatUint(from, 10)), &v1.EventStreamRequest{})
		require.NoError(t, err)
		return stream
	}
	all := follow(0)
	header, err := all.Header()
	require.NoError(t, err)
	var sequences []uint64
	for i := range n {
		e := receive(t, all)
		sequences = append(sequences, sequence(e))
		require.Equal(t, uint32(i), e.GetBeacon().GetEpoch())
	}
	require.IsIncreasing(t, sequences)
	require.Equal(t, []string{fmt.Sprint(sequences[n-1])}, header.Get(handlers.LastSequence))
	g.publish(t, consensus, "live", &events.Beacon{Epoch: n})
	require.Equal(t, uint32(n), receive(t, all).GetBeacon().GetEpoch())

	require.Equal(t, sequences[200], sequence(receive(t, follow(sequences[199]+1))))
	require.Equal(t, sequences[200], sequence(receive(t, follow(sequences[200]))))
	requireEnd(t, follow(200), codes.OutOfRange)

	stream, err := admin.EventsStream(metadata.AppendToOutgoingContext(ctx, handlers.FromSequence, "yesterday"),
		&v1.EventStreamRequest{})
	require.NoError(t, err)
	requireEnd(t, stream, codes.InvalidArgument)
	require.ErrorContains(t, stream.RecvMsg(new(v1.Event)), `is "yesterday"; expected the sequence number of an event`)
}

// TestEventsStream_SurvivesRestarts expects that a new gateway loads past events from the
// stream.
func TestEventsStream_SurvivesRestarts(t *testing.T) {
	t.Parallel()
	g := start(t)
	g.publish(t, g.Connect(contract.ConsensusService), "1", &events.Beacon{Epoch: 5})
	g.caughtUp(t, 1)
	again := g.another(t)
	stream, err := v1.NewAdminServiceClient(again.conn).EventsStream(within(t), &v1.EventStreamRequest{})
	require.NoError(t, err)
	require.Equal(t, uint32(5), receive(t, stream).GetBeacon().GetEpoch())
}

func TestStreams_SendErrorsAndProposals(t *testing.T) {
	t.Parallel()
	g := start(t)
	ctx := within(t)
	errs, err := v1.NewNodeServiceClient(g.conn).ErrorStream(ctx, &v1.ErrorStreamRequest{})
	require.NoError(t, err)
	proposals, err := v1.NewDebugServiceClient(g.conn).ProposalsStream(ctx, &emptypb.Empty{})
	require.NoError(t, err)
	g.subscribed(t, 2)
	slog.New(g.service.Log(slog.DiscardHandler)).Error("boom")
	require.Equal(t, "boom", receive(t, errs).GetError().GetMsg())

	p := wire.Proposal{}
	p.Layer, p.EpochData = 21, &wire.EpochData{Beacon: wire.Beacon{1, 2, 3, 4}}
	p.EligibilityProofs = []wire.VotingEligibility{{J: 3}}
	g.publish(t, g.Connect(contract.ConsensusService), "p", &events.Proposal{
		Status: events.ProposalIncluded, ID: p.ID(), Layer: p.Layer, Node: wire.NodeID{7}, Body: codec.MustEncode(&p),
	})
	got := receive(t, proposals)
	id, ballot := wire.Pad32(p.ID()), wire.Pad32(p.Ballot.ID())
	require.Equal(t, id[:], got.GetId())
	require.Equal(t, ballot[:], got.GetBallot())
	require.Equal(t, []byte{1, 2, 3, 4}, got.GetData().GetBeacon())
	require.Equal(t, uint32(3), got.GetEligibilities()[0].GetJ())
	require.Equal(t, v1.Proposal_Included, got.GetStatus())
	require.Equal(t, uint32(4), got.GetEpoch().GetNumber())

	p.EpochData, p.RefBallot = nil, wire.BallotID{9}
	g.publish(t, g.Connect(contract.ConsensusService), "q", &events.Proposal{
		Status: events.ProposalCreated, ID: p.ID(), Layer: p.Layer, Node: wire.NodeID{7}, Body: codec.MustEncode(&p),
	})
	reference := wire.Pad32(p.RefBallot)
	require.Equal(t, reference[:], receive(t, proposals).GetReference())
}
