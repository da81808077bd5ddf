package apigateway_test

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
)

// streamed is a vector of a stream.
type streamed struct {
	Method    string            `json:"method"`
	Request   json.RawMessage   `json:"request"`
	Responses []json.RawMessage `json:"responses"`
	Error     *apiError         `json:"error"`
	End       string            `json:"end"`
	// Truncated reports whether the recorded stream had more responses.
	Truncated bool `json:"truncated"`
}

func (g *gateway) stream(t *testing.T, c streamed) {
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	m := lookup(t, c.Method)
	enough := -1 // to the end
	if c.End == "open" || c.Truncated {
		enough = len(c.Responses)
	}
	request := m.request()
	if len(c.Request) > 2 {
		decode(t, c.Request, request)
	}
	got, err := collect(ctx, t, g, m, request, enough)
	if c.Error != nil {
		c.Error.check(t, err)
	} else {
		require.NoError(t, err)
	}
	require.Len(t, got, len(c.Responses))
	expected := make([]proto.Message, len(c.Responses))
	for i := range expected {
		expected[i] = decode(t, c.Responses[i], m.response())
	}
	if c.Method == "spacemesh.v1.MeshService.EpochStream" { // in any order
		byID := func(a, b proto.Message) int {
			return bytes.Compare(a.(*v1.EpochStreamResponse).GetId().GetId(),
				b.(*v1.EpochStreamResponse).GetId().GetId())
		}
		slices.SortFunc(expected, byID)
		slices.SortFunc(got, byID)
	}
	for i := range expected {
		same(t, expected[i], got[i])
	}
}

func TestStreams_Vectors(t *testing.T) {
	t.Parallel()
	g := start(t)
	vectors.Run(t, "api/v1_v2_stream", g.stream)
}

// happening is an internal event of a vector.
type happening struct {
	Event string `json:"event"`
	Args  struct {
		Layer    uint32         `json:"layer"`
		Status   string         `json:"status"`
		Coinbase string         `json:"coinbase"`
		Share    vectors.Uint64 `json:"layer_reward"`
		Total    vectors.Uint64 `json:"total"`
		Smesher  vectors.Hex    `json:"smesher"`
		Address  string         `json:"address"`
		Prefixed string         `json:"addresses_prefixed_with"`
		ID       vectors.Hex    `json:"id"`
		Message  string         `json:"msg"`
		Trace    string         `json:"trace"`
	} `json:"args"`
}

// statuses are the statuses of layers. go-spacemesh never sends the confirmed one.
var statuses = map[string]events.LayerStatus{"unknown": 0, "approved": 1, "confirmed": 2, "applied": 3}

// happen emits an event to the hub.
func (g *gateway) happen(t testing.TB, h happening) {
	t.Helper()
	ctx, db, hub := t.Context(), seedtest.Reader(t, g.URL), g.service.Hub()
	switch h.Event {
	case "layer_update":
		status, ok := statuses[h.Args.Status]
		require.True(t, ok, h.Args.Status)
		hub.Emit(live.Layer{Layer: wire.LayerID(h.Args.Layer), Status: status})
		members, err := state.BlockMembers(ctx, db, wire.LayerID(h.Args.Layer))
		require.NoError(t, err)
		hub.Emit(live.Members{Status: status, Transactions: members})
	case "reward":
		hub.Emit(live.Rewards{Rewards: []wire.Reward{{
			Layer: wire.LayerID(h.Args.Layer), TotalReward: uint64(h.Args.Total), LayerReward: uint64(h.Args.Share),
			Coinbase: g.Seed.Address(t, h.Args.Coinbase), SmesherID: wire.NodeID(h.Args.Smesher),
		}}})
	case "account":
		hub.Emit(live.Accounts{Addresses: []wire.Address{g.Seed.Address(t, h.Args.Address)}})
	case "activation":
		found, err := activation.DetailsByID(ctx, db, []wire.ATXID{wire.ATXID(h.Args.ID)})
		require.NoError(t, err)
		require.Len(t, found, 1)
		hub.Emit(live.Activation{ATX: found[0]})
	case "transaction":
		found, err := state.TransactionsByID(ctx, db, []wire.TransactionID{wire.TransactionID(h.Args.ID)})
		require.NoError(t, err)
		require.Len(t, found, 1)
		hub.Emit(live.Transactions{Transactions: found})
	case "result":
		found := []state.Result{resultOf(t, db, wire.TransactionID(h.Args.ID))}
		found[0].Result.Layer = wire.LayerID(h.Args.Layer)
		if h.Args.Prefixed != "" {
			found[0].Result.Addresses = append([]wire.Address{g.Seed.Address(t, h.Args.Prefixed)},
				found[0].Result.Addresses...)
		}
		hub.Emit(live.Results{Results: found})
	case "malfeasance":
		found, err := activation.ProofsOf(ctx, db, []wire.NodeID{wire.NodeID(h.Args.Smesher)})
		require.NoError(t, err)
		require.Len(t, found, 1)
		hub.Emit(live.Malfeasance{Node: found[0].Node, Proof: found[0].Proof})
	case "status":
		hub.Emit(live.Status{})
	case "error":
		hub.Emit(live.Error{Level: v1.LogLevel_LOG_LEVEL_ERROR, Text: h.Args.Message, Stack: h.Args.Trace})
	default:
		require.Fail(t, "unknown event", h.Event)
	}
}

// TestStreams_LiveVectors opens all streams, then emits the events once for all.
func TestStreams_LiveVectors(t *testing.T) {
	t.Parallel()
	g := start(t)
	submit(t, g)
	g.caughtUp(t, 1) // the events of the submission must precede the streams
	type opened struct {
		streamed
		Name    string            `json:"name"`
		History []json.RawMessage `json:"history"`
		Live    []json.RawMessage `json:"live"`

		method method
		stream grpc.ClientStream
	}
	var file struct {
		Events []happening `json:"events"`
		Cases  []*opened   `json:"cases"`
	}
	vectors.Load(t, "api/live_stream", &file)
	require.NotEmpty(t, file.Cases)
	require.NotEmpty(t, file.Events)
	t.Run("api/live_stream.json", func(t *testing.T) {
		ctx, cancel := context.WithTimeout(t.Context(), timeout)
		defer cancel()
		receive := func(t *testing.T, c *opened, expected []json.RawMessage) {
			for i, w := range expected {
				got := c.method.response()
				require.NoError(t, c.stream.RecvMsg(got), "%s: message %d", c.Name, i)
				same(t, decode(t, withFinalLayer(w), c.method.response()), got)
			}
		}
		subscribers := g.service.Hub().Subscriptions()
		for _, c := range file.Cases {
			c.method = lookup(t, c.Method)
			var err error
			c.stream, err = g.conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, c.method.path)
			require.NoError(t, err)
			require.NoError(t, c.stream.SendMsg(decode(t, c.Request, c.method.request())))
			require.NoError(t, c.stream.CloseSend())
		}
		require.Eventually(t, func() bool { return g.service.Hub().Subscriptions() == subscribers+len(file.Cases) },
			timeout, time.Millisecond)
		for i, c := range file.Cases {
			t.Run(fmt.Sprintf("%d/%s/history", i, c.Name), func(t *testing.T) { receive(t, c, c.History) })
		}
		for _, h := range file.Events {
			g.happen(t, h)
		}
		for i, c := range file.Cases {
			t.Run(fmt.Sprintf("%d/%s", i, c.Name), func(t *testing.T) { receive(t, c, c.Live) })
		}
	})
}

func resultOf(t testing.TB, db store.Querier, id wire.TransactionID) state.Result {
	results, err := state.ResultsBetween(t.Context(), db, 0, state.Latest)
	require.NoError(t, err)
	i := slices.IndexFunc(results, func(r state.Result) bool { return r.ID == id })
	require.GreaterOrEqual(t, i, 0)
	return results[i]
}
