package client_test

import (
	"context"
	"io/fs"
	"net"
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

func connect(t *testing.T, cfg client.Config) *grpc.ClientConn {
	conn, err := client.New(cfg)
	require.NoError(t, err)
	t.Cleanup(func() { conn.Close() })
	return conn
}

func call(t *testing.T, conn *grpc.ClientConn) error {
	_, err := pb.NewNodeServiceClient(conn).GetStatus(t.Context(), &pb.GetStatusRequest{})
	return err
}

func tlsConfig(n *fakeNode) client.Config {
	return client.Config{Address: n.Address, TLS: client.TLS{
		CAFile: n.file("ca.crt"), CertFile: n.file("tls.crt"), KeyFile: n.file("tls.key"),
		ServerName: "node.example.org",
	}}
}

func TestToken_IsReadAgain(t *testing.T) {
	node := startNodeWithToken()
	defer node.Stop()
	conn := connect(t, client.Config{Address: node.Address, TokenFile: node.file("private-api.token")})
	require.NoError(t, call(t, conn))
	node.renewToken()
	require.NoError(t, call(t, conn))
}

func TestToken_StaysOnTheMachine(t *testing.T) {
	node := startNodeWithToken()
	defer node.Stop()
	cfg := client.Config{Address: "0.0.0.0:9093", TokenFile: node.file("private-api.token")}
	require.ErrorContains(t, call(t, connect(t, cfg)), "only to a loopback address")

	uncheckedDial := func(context.Context, string) (net.Conn, error) { return net.Dial("tcp", node.Address) }
	conn, err := client.New(cfg, grpc.WithContextDialer(uncheckedDial))
	require.NoError(t, err)
	defer conn.Close()
	require.ErrorContains(t, call(t, conn), "only to a loopback address", "a dialer of the caller")
}

func TestTLS_ReconnectsWithRenewedFiles(t *testing.T) {
	node := newNode()
	node.Address = porttest.Reserve(t)
	node.serve("tcp", node.renewCertificates())
	defer node.Stop()
	conn := connect(t, tlsConfig(node))
	require.NoError(t, call(t, conn))

	node.server.Stop()
	conn.WaitForStateChange(t.Context(), connectivity.Ready)
	node.serve("tcp", node.renewCertificates())
	require.NoError(t, call(t, conn))
}

func TestTLS_VerifiesTheNode(t *testing.T) {
	node := startNodeWithTLS()
	defer node.Stop()
	cfg := tlsConfig(node)
	cfg.TLS.ServerName = "other.example.org"
	require.ErrorContains(t, call(t, connect(t, cfg)), "not other.example.org")
	cfg.TLS.ServerName = ""
	require.ErrorContains(t, call(t, connect(t, cfg)), "127.0.0.1 because it doesn't contain any IP SANs")

	impostor := startNodeWithTLS()
	defer impostor.Stop()
	cfg = tlsConfig(node)
	cfg.Address = impostor.Address
	require.ErrorContains(t, call(t, connect(t, cfg)), "unknown authority")
}

func TestNew_ReachesANodeBehindTLS(t *testing.T) {
	ca := certtest.New(t)
	ofProxy, err := credentials.NewServerTLSFromFile(ca.Issue(t))
	require.NoError(t, err)
	node := newNode()
	node.serve("tcp", grpc.Creds(ofProxy))
	defer node.Stop()
	call := func(address, caFile string) error {
		conn, err := client.New(client.Config{Address: address, TLS: client.TLS{CAFile: caFile}})
		if err != nil {
			return err
		}
		defer conn.Close()
		_, err = pb.NewNodeServiceClient(conn).GetStatus(t.Context(), &pb.GetStatusRequest{})
		return err
	}
	require.NoError(t, call(node.Address, ca.File))
	require.NoError(t, call("https://"+node.Address+"/", ca.File))
	require.ErrorContains(t, call("https://"+node.Address, ""), "x509", "the system does not know the CA")
	for _, address := range []string{"https://", "ftp://localhost", "https://localhost/api", "https://ada@localhost"} {
		require.ErrorIs(t, call(address, ""), client.ErrAddress, address)
	}
}

func TestNew_RefusesUnusableFiles(t *testing.T) {
	node := startNodeWithTLS()
	defer node.Stop()
	_, err := client.New(client.Config{Address: node.Address, TokenFile: node.file("missing")})
	require.ErrorIs(t, err, client.ErrToken)
	require.ErrorIs(t, err, fs.ErrNotExist)

	for name, spoil := range map[string]func(*client.TLS){
		"no CA":       func(c *client.TLS) { c.CAFile = node.file("missing") },
		"a key as CA": func(c *client.TLS) { c.CAFile = c.KeyFile },
		"another key": func(c *client.TLS) { c.KeyFile = node.file("server/tls.key") },
		"only a key":  func(c *client.TLS) { c.CertFile = "" },
	} {
		cfg := tlsConfig(node)
		spoil(&cfg.TLS)
		_, err := client.New(cfg)
		require.ErrorIs(t, err, client.ErrCertificate, name)
	}
}

func TestDialSocket_FailsWithoutANode(t *testing.T) {
	_, err := client.DialSocket(t.Context(), t.TempDir()+"/socket")
	require.ErrorIs(t, err, fs.ErrNotExist)
}

func TestPackage_NeedsOnlyTheModulesOfGRPC(t *testing.T) {
	modulesOf := func(pkg string) []string {
		const foreignModule = "{{with .Module}}{{if not .Main}}{{.Path}}{{end}}{{end}}"
		out, err := exec.Command("go", "list", "-deps", "-f", foreignModule, pkg).Output()
		require.NoError(t, err)
		return strings.Fields(string(out))
	}
	require.Subset(t, modulesOf("google.golang.org/grpc"), modulesOf("."))
}
