package apigateway_test

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	reflectionpb "google.golang.org/grpc/reflection/grpc_reflection_v1"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/known/emptypb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/api-gateway/gatewaytest"
)

// private starts a gateway with every service on its private listener.
func private(t *testing.T, change ...func(*apigateway.Config)) (conn *grpc.ClientConn, g *gateway) {
	g = start(t, append([]func(*apigateway.Config){func(c *apigateway.Config) {
		c.PrivateServices, c.PublicServices = c.PublicServices, []string{"node"}
		c.PrivateListener, c.PrivateAuth = "127.0.0.1:0", apigateway.AuthToken
		c.TokenFile = filepath.Join(t.TempDir(), "private-api.token")
		require.NoError(t, os.WriteFile(c.TokenFile, []byte(operatorToken+"\n"), 0o600))
	}}, change...)...)
	return dial(t, g.service.Addr("private").String()), g
}

// methods returns all methods of a listener, except for health and reflection.
func methods(t *testing.T, conn *grpc.ClientConn) (out []protoreflect.MethodDescriptor) {
	stream, err := reflectionpb.NewServerReflectionClient(conn).ServerReflectionInfo(t.Context())
	require.NoError(t, err)
	require.NoError(t, stream.Send(&reflectionpb.ServerReflectionRequest{
		MessageRequest: &reflectionpb.ServerReflectionRequest_ListServices{},
	}))
	response, err := stream.Recv()
	require.NoError(t, err)
	for _, s := range response.GetListServicesResponse().Service {
		if strings.HasPrefix(s.Name, "grpc.") {
			continue
		}
		d, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(s.Name))
		require.NoError(t, err)
		all := d.(protoreflect.ServiceDescriptor).Methods()
		for i := range all.Len() {
			out = append(out, all.Get(i))
		}
	}
	return out
}

func call(ctx context.Context, conn *grpc.ClientConn, m protoreflect.MethodDescriptor) error {
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true},
		"/"+string(m.Parent().FullName())+"/"+string(m.Name()))
	if err != nil {
		return err
	}
	if err := stream.SendMsg(&emptypb.Empty{}); err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	return stream.RecvMsg(&emptypb.Empty{})
}

func with(ctx context.Context, authorization ...string) context.Context {
	for _, a := range authorization {
		ctx = metadata.AppendToOutgoingContext(ctx, "authorization", a)
	}
	return ctx
}

func TestPrivate_NeedsTheToken(t *testing.T) {
	t.Parallel()
	conn, _ := private(t)
	all := methods(t, conn)
	require.Greater(t, len(all), 80, "the test needs methods")
	for _, m := range all {
		err := call(within(t), conn, m)
		require.Equal(t, codes.Unauthenticated, status.Code(err), m.FullName())
		require.ErrorContains(t, err, "/private-api.token")
		require.ErrorContains(t, err, "--private-api-auth=none")
	}
	smesher := v1.NewSmesherServiceClient(conn)
	for _, wrong := range [][]string{
		{"Bearer " + viewerToken}, {"Bearer " + operatorToken[:len(operatorToken)-1]}, {"Bearer "}, {"Bearer"}, {""},
		{operatorToken}, {"Basic " + operatorToken},
		{"Bearer x", "Bearer " + operatorToken},
	} {
		_, err := smesher.IsSmeshing(with(within(t), wrong...), &emptypb.Empty{})
		require.Equal(t, codes.Unauthenticated, status.Code(err), wrong)
	}
	_, err := smesher.IsSmeshing(with(within(t), "Bearer "+operatorToken), &emptypb.Empty{})
	require.NoError(t, err)
}

func TestPrivate_FollowsTheFileOfTheToken(t *testing.T) {
	t.Parallel()
	var file string
	conn, _ := private(t, func(c *apigateway.Config) { file = c.TokenFile })
	ask := func(token string) codes.Code {
		_, err := v1.NewSmesherServiceClient(conn).IsSmeshing(with(within(t), "Bearer "+token), &emptypb.Empty{})
		return status.Code(err)
	}
	require.Equal(t, codes.OK, ask(operatorToken))
	const renewed = operatorToken + "-renewed"
	require.NoError(t, os.WriteFile(file, []byte(renewed), 0o600))
	require.Equal(t, codes.OK, ask(renewed))
	require.Equal(t, codes.Unauthenticated, ask(operatorToken))

	require.NoError(t, os.WriteFile(file, nil, 0o600))
	require.Equal(t, codes.Unauthenticated, ask(renewed))
	require.Equal(t, codes.Unauthenticated, ask(""))
}

func TestPrivate_WithoutAToken(t *testing.T) {
	t.Parallel()
	conn, _ := private(t, func(c *apigateway.Config) { c.PrivateAuth, c.TokenFile = apigateway.AuthNone, "" })
	_, err := v1.NewSmesherServiceClient(conn).IsSmeshing(within(t), &emptypb.Empty{})
	require.NoError(t, err)
}

func TestPrivate_NeedsACertificate(t *testing.T) {
	t.Parallel()
	ca, operators := certtest.New(t), certtest.New(t)
	_, g := private(t, func(c *apigateway.Config) {
		c.PrivateAuth, c.TokenFile = apigateway.AuthMTLS, ""
		c.TLSCACert, c.PrivateCA = ca.File, operators.File
		c.TLSCert, c.TLSKey = ca.Issue(t)
	})
	ask := func(creds credentials.TransportCredentials) error {
		conn, err := grpc.NewClient(g.service.Addr("private").String(), grpc.WithTransportCredentials(creds))
		require.NoError(t, err)
		defer func() { _ = conn.Close() }()
		_, err = v1.NewSmesherServiceClient(conn).IsSmeshing(within(t), &emptypb.Empty{})
		return err
	}
	person := operators.Client(t, ca)
	require.NoError(t, ask(person))
	for _, other := range []credentials.TransportCredentials{
		insecure.NewCredentials(), (*certtest.CA)(nil).Client(t, ca), ca.Client(t, ca),
	} {
		require.Equal(t, codes.Unavailable, status.Code(ask(other)))
	}

	operators.CommonName = "kubernetes-operator"
	confined := operators.Client(t, ca)
	require.Equal(t, codes.PermissionDenied, status.Code(ask(confined)))
	conn, err := grpc.NewClient(g.service.Addr("private").String(), grpc.WithTransportCredentials(confined))
	require.NoError(t, err)
	defer func() { _ = conn.Close() }()
	_, err = pb.NewActionServiceClient(conn).RetireIdentity(within(t), new(pb.RetireIdentityRequest))
	require.Equal(t, codes.InvalidArgument, status.Code(err))

	shortage := &pb.ReportGPUShortageRequest{Reason: strings.Repeat("ä", 5000)}
	_, err = pb.NewActionServiceClient(conn).ReportGPUShortage(within(t), shortage)
	require.NoError(t, err)
	ofPerson, err := grpc.NewClient(g.service.Addr("private").String(), grpc.WithTransportCredentials(person))
	require.NoError(t, err)
	defer func() { _ = ofPerson.Close() }()
	_, err = pb.NewActionServiceClient(ofPerson).ReportGPUShortage(within(t), shortage)
	require.Equal(t, codes.PermissionDenied, status.Code(err))
}

func TestPrivate_RejectsExposedConfigurations(t *testing.T) {
	for name, c := range map[string]struct {
		change   func(*apigateway.Config)
		expected string
	}{
		"everywhere":   {func(c *apigateway.Config) { c.PrivateListener = "0.0.0.0:9093" }, "--private-api-auth=mtls"},
		"every host":   {func(c *apigateway.Config) { c.PrivateListener = ":9093" }, "--private-api-auth=none"},
		"a network":    {func(c *apigateway.Config) { c.PrivateListener = "192.168.1.2:9093" }, "in plain text"},
		"unknown":      {func(c *apigateway.Config) { c.PrivateAuth = "" }, "token, mtls or none"},
		"certificates": {func(c *apigateway.Config) { c.PrivateAuth = apigateway.AuthMTLS }, "needs grpc-tls-cert"},
		"public": {
			func(c *apigateway.Config) { c.PublicServices = []string{"node", "smesher"} },
			`publicservices: anyone could use "smesher"`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			cfg := gatewaytest.Config()
			require.NoError(t, cfg.Validate())
			c.change(&cfg)
			require.ErrorContains(t, cfg.Validate(), c.expected)
			if name != "unknown" {
				cfg.PrivateAuth = apigateway.AuthNone
				require.NoError(t, cfg.Validate())
			}
		})
	}
	for _, address := range []string{"localhost:9093", "[::1]:9093", "127.0.0.2:9093"} {
		cfg := gatewaytest.Config()
		cfg.PrivateListener = address
		require.NoError(t, cfg.Validate())
	}
}
