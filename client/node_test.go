package client_test

import (
	"context"
	"crypto/rand"
	"crypto/x509"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/testutil/leaktest"
)

func TestMain(m *testing.M) { leaktest.Main(m) }

// fakeNode authenticates its clients as a node does. Its helpers panic, because examples have no testing.T.
type fakeNode struct {
	pb.UnimplementedNodeServiceServer
	// Dir has the files that a client needs.
	Address, Dir string

	server  *grpc.Server
	serving actor.Group
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func newNode() *fakeNode {
	dir, err := os.MkdirTemp("", "node")
	check(err)
	return &fakeNode{Address: "127.0.0.1:0", Dir: dir}
}

func startNodeWithToken() *fakeNode {
	n := newNode()
	n.renewToken()
	n.serve("tcp", grpc.UnaryInterceptor(n.requireToken))
	return n
}

func startNodeWithTLS() *fakeNode {
	n := newNode()
	n.serve("tcp", n.renewCertificates())
	return n
}

func startNodeWithSocket() *fakeNode {
	n := newNode()
	check(os.Mkdir(n.file("api"), 0o700))
	n.Address = n.file("api/socket")
	n.serve("unix")
	return n
}

func (n *fakeNode) file(name string) string { return filepath.Join(n.Dir, name) }

func (n *fakeNode) renewToken() {
	check(os.WriteFile(n.file("private-api.token"), []byte(rand.Text()+"\n"), 0o600))
}

func (n *fakeNode) requireToken(
	ctx context.Context, request any, _ *grpc.UnaryServerInfo, next grpc.UnaryHandler,
) (any, error) {
	line, err := os.ReadFile(n.file("private-api.token"))
	check(err)
	expected := []string{"Bearer " + string(line[:len(line)-1])}
	if !slices.Equal(metadata.ValueFromIncomingContext(ctx, "authorization"), expected) {
		return nil, status.Error(codes.Unauthenticated, "wrong token")
	}
	return next(ctx, request)
}

// renewCertificates replaces the CA and the certificates of both sides.
func (n *fakeNode) renewCertificates() grpc.ServerOption {
	expires := time.Now().Add(time.Hour)
	ca, err := mtls.NewCA("test", expires)
	check(err)
	check(os.RemoveAll(n.Dir))
	issue(ca, mtls.ClientTemplate("client", expires), n.Dir)
	config, err := issue(ca, mtls.ServerTemplate("node.example.org", expires), n.file("server")).Load()
	check(err)
	return grpc.Creds(credentials.NewTLS(config))
}

func issue(ca *mtls.CA, template *x509.Certificate, dir string) mtls.Files {
	key, err := mtls.NewKey()
	check(err)
	cert, err := ca.Issue(template, key.Public())
	check(err)
	encodedKey, err := mtls.EncodeKey(key)
	check(err)
	files := mtls.Files{CA: dir + "/ca.crt", Cert: dir + "/tls.crt", Key: dir + "/tls.key"}
	check(os.MkdirAll(dir, 0o700))
	check(os.WriteFile(files.CA, mtls.EncodeCertificates(ca.Cert), 0o600))
	check(os.WriteFile(files.Cert, mtls.EncodeCertificates(cert), 0o600))
	check(os.WriteFile(files.Key, encodedKey, 0o600))
	return files
}

func (n *fakeNode) serve(network string, options ...grpc.ServerOption) {
	listener, err := net.Listen(network, n.Address)
	check(err)
	server := grpc.NewServer(options...)
	pb.RegisterNodeServiceServer(server, n)
	n.Address = listener.Addr().String()
	n.server = server
	n.serving.Spawn(func() { _ = server.Serve(listener) })
}

func (n *fakeNode) Stop() {
	n.server.Stop()
	n.serving.Join()
	check(os.RemoveAll(n.Dir))
}

func (*fakeNode) GetStatus(context.Context, *pb.GetStatusRequest) (*pb.Status, error) {
	return &pb.Status{Network: "standalone", Layer: 42, Synced: true}, nil
}
