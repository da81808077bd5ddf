package apigateway_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/api-gateway/gatewaytest"
)

// gateway is a running gateway with the rows of the seed and every service on the public
// listener.
type gateway struct {
	*seedtest.World
	service *apigateway.Service
	conn    *grpc.ClientConn
	audit   auditLog
}

func start(t testing.TB, change ...func(*apigateway.Config)) *gateway {
	t.Helper()
	return (&gateway{World: seedtest.Start(t)}).another(t, change...)
}

// another starts another gateway with the same database and NATS.
func (g *gateway) another(t testing.TB, change ...func(*apigateway.Config)) *gateway {
	t.Helper()
	g = &gateway{World: g.World}
	cfg := gatewaytest.Config()
	cfg.Network, cfg.Version, cfg.Build = g.Seed.Network(), g.Seed.Version, g.Seed.Build
	cfg.PublicServices = append(append(cfg.PublicServices, cfg.PrivateServices...), "postInfo")
	cfg.CheckpointDir = t.TempDir()
	cfg.PrivateAuth = apigateway.AuthNone // so that all services may be public
	cfg.PublicListener, cfg.PrivateListener, cfg.JSONListener = "127.0.0.1:0", "", "127.0.0.1:0"
	for _, f := range change {
		f(&cfg)
	}
	var err error
	g.service, err = apigateway.New(cfg, g.deps(t))
	require.NoError(t, err)
	seedtest.Run(t, g.service)
	g.conn = dial(t, g.service.Addr("public").String())
	return g
}

func (g *gateway) deps(t testing.TB) apigateway.Deps {
	d := apigateway.Deps{
		DB: seedtest.Reader(t, g.URL), Bus: g.Connect(contract.APIService), Now: g.Seed.Now,
		Levels: telemetry.LevelsOf(telemetry.NewLogger(io.Discard, telemetry.LogConfig{
			Modules: telemetry.Modules{"mesh": {"mesh"}, "hare": {"hare"}},
		})),
	}
	f := readFacts(t)
	return d.WithBackends(newSmeshing(t, g.Seed, f), peers{f}, f.params())
}

func dial(t testing.TB, address string) *grpc.ClientConn {
	t.Helper()
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()))
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// method is a method of a vector. Its messages are empty if the current API no longer has
// it.
type method struct {
	path              string
	request, response func() proto.Message
}

func lookup(t testing.TB, name string) method {
	t.Helper()
	dot := strings.LastIndex(name, ".")
	m := method{path: "/" + name[:dot] + "/" + name[dot+1:]}
	nothing := func() proto.Message { return &emptypb.Empty{} }
	m.request, m.response = nothing, nothing
	d, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(name))
	if err != nil {
		return m
	}
	desc := d.(protoreflect.MethodDescriptor)
	m.request, m.response = maker(t, desc.Input()), maker(t, desc.Output())
	return m
}

func maker(t testing.TB, d protoreflect.MessageDescriptor) func() proto.Message {
	t.Helper()
	kind, err := protoregistry.GlobalTypes.FindMessageByName(d.FullName())
	require.NoError(t, err)
	return func() proto.Message { return kind.New().Interface() }
}

func decode(t testing.TB, raw json.RawMessage, m proto.Message) proto.Message {
	t.Helper()
	require.NoError(t, protojson.Unmarshal(raw, m), string(raw))
	return m
}

// apiError is the expected error of a vector.
type apiError struct {
	Code    codes.Code `json:"code"`
	Name    string     `json:"code_name"`
	Message string     `json:"message"`
}

func (r *apiError) check(t testing.TB, err error) {
	t.Helper()
	require.Error(t, err)
	s := status.Convert(err)
	require.Equal(t, r.Code.String(), s.Code().String(), s.Message())
	require.Equal(t, r.Name, s.Code().String())
	require.Equal(t, r.Message, s.Message())
	require.Empty(t, s.Details())
}

// query is a vector of a unary method.
type query struct {
	Method   string          `json:"method"`
	Request  json.RawMessage `json:"request"`
	Response json.RawMessage `json:"response"`
	Wire     string          `json:"response_wire"`
	Error    *apiError       `json:"error"`
	Override struct {
		Synced *bool `json:"synced"`
	} `json:"state_override"`
}

func (g *gateway) query(t *testing.T, c query) {
	if c.Override.Synced != nil {
		g.Synced.Store(*c.Override.Synced)
		defer g.Synced.Store(g.Seed.Synced)
	}
	m := lookup(t, c.Method)
	request := m.request()
	if _, removed := request.(*emptypb.Empty); !removed || len(c.Request) > 2 {
		decode(t, c.Request, request)
	}
	got := m.response()
	err := g.conn.Invoke(t.Context(), m.path, request, got)
	if c.Error != nil {
		expected := *c.Error
		if strings.HasPrefix(expected.Message, "cannot find logger") {
			expected.Message += "; there are *, hare, mesh" // the error lists the modules, unlike in go-spacemesh
		}
		expected.check(t, err)
		return
	}
	require.NoError(t, err)
	expected := decode(t, withFinalLayer(c.Response), m.response())
	if ids, ok := got.(*v1.SmesherIDsResponse); ok { // in any order
		slices.SortFunc(ids.PublicKeys, bytes.Compare)
		slices.SortFunc(expected.(*v1.SmesherIDsResponse).PublicKeys, bytes.Compare)
	}
	same(t, expected, got)
}

// same requires equal messages and prints the difference.
func same(t testing.TB, expected, got proto.Message) {
	t.Helper()
	if !proto.Equal(expected, got) {
		require.JSONEq(t, protojson.Format(expected), protojson.Format(got))
		require.Fail(t, "messages differ in what JSON does not show")
	}
}

// collect reads a stream until it ends, or until it has enough messages; -1 is no limit.
func collect(
	ctx context.Context, t testing.TB, g *gateway, m method, request proto.Message, enough int,
) ([]proto.Message, error) {
	t.Helper()
	stream, err := g.conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true}, m.path)
	require.NoError(t, err)
	require.NoError(t, stream.SendMsg(request))
	require.NoError(t, stream.CloseSend())
	var out []proto.Message
	for len(out) != enough {
		response := m.response()
		if err := stream.RecvMsg(response); errors.Is(err, io.EOF) {
			return out, nil
		} else if err != nil {
			return out, err
		}
		out = append(out, response)
	}
	return out, nil
}

const timeout = 20 * time.Second
