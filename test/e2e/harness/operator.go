package harness

import (
	"bytes"
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// Operator connects to the private API with its token.
func (s *Node) Operator() *grpc.ClientConn {
	s.t.Helper()
	require.NotEmpty(s.t, s.private)
	return operatorAt(s.t, s.private, s.Dir)
}

// Operator connects to the private API of a node with its token.
func (c *Testnet) Operator(node string) *grpc.ClientConn {
	c.t.Helper()
	return operatorAt(c.t, c.node(node).Private, filepath.Join(c.Dir, node))
}

// operatorAt connects to the private API of a data directory's node.
func operatorAt(t *testing.T, address, dir string) *grpc.ClientConn {
	t.Helper()
	token, err := os.ReadFile(filepath.Join(dir, "private-api.token"))
	require.NoError(t, err)
	conn, err := grpc.NewClient(address, grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithPerRPCCredentials(bearer(token)))
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// bearer sends the token of the private API.
type bearer []byte

func (b bearer) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	return map[string]string{"authorization": "Bearer " + string(bytes.TrimSpace(b))}, nil
}

func (bearer) RequireTransportSecurity() bool { return false }
