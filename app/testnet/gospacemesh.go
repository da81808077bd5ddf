package testnet

import (
	"context"
	"net"
	"path/filepath"

	v2 "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"google.golang.org/grpc"
)

// forGoSpacemesh changes the settings of a node to the settings of go-spacemesh, which refuses unknown keys.
func (n *Node) forGoSpacemesh(all map[string]section) {
	delete(all, "smeshery")
	delete(all["api"], "publicservices")
	all["api"]["grpc-post-listener"] = n.Post
	all["p2p"]["p2p-reachability"] = "public"
}

// goSpacemeshArgs returns a command line that moves all files of go-spacemesh into the node's directory.
func (n *Node) goSpacemeshArgs(config, home string) []string {
	_, port, _ := net.SplitHostPort(n.Metric)
	return []string{
		"--config", config, "--data-folder", home, "--filelock", filepath.Join(home, "lock"),
		"--smeshing-opts-datadir", filepath.Join(home, "post"), "--metrics", "--metrics-port", port,
	}
}

// readGoSpacemesh reads the columns that Spacemesh's API has.
func (s *Status) readGoSpacemesh(ctx context.Context, conn *grpc.ClientConn) error {
	now, err := v2.NewNodeServiceClient(conn).Status(ctx, new(v2.NodeStatusRequest))
	if err != nil {
		return err
	}
	s.Peers = now.ConnectedPeers
	s.Synced = now.Status == v2.NodeStatusResponse_SYNC_STATUS_SYNCED
	s.Layer = now.CurrentLayer
	s.Applied = now.AppliedLayer
	return nil
}
