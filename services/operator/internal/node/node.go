package node

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	health "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// Node is safe for concurrent use.
type Node struct {
	// Address is the address of the private API, as HOST:PORT.
	Address string
	// ServerName is the host name for which its certificate must be valid.
	ServerName string
	// Certificates are read for each connection, so that a renewal needs no restart.
	Certificates mtls.Files
	// Interval is the pause before a new connection, and before controllers check the node again.
	Interval time.Duration

	latest atomic.Pointer[Snapshot]
}

// maxMessage has room for the 10,000 disks that a node reports at most.
const maxMessage = 32 << 20

// ErrStarting is the error of snapshots before the first connection has succeeded or failed.
var ErrStarting = errors.New("the operator is starting")

// Latest returns the newest snapshot.
func (n *Node) Latest() *Snapshot {
	if s := n.latest.Load(); s != nil {
		return s
	}
	return &Snapshot{Err: ErrStarting}
}

// Watch updates the snapshot until ctx ends. It calls changed with the name of each identity that differs from the
// snapshot before.
func (n *Node) Watch(ctx context.Context, changed func(name string)) {
	for {
		err := n.follow(ctx, changed)
		failed := *n.Latest()
		failed.Err = err
		n.latest.Store(&failed)
		if actor.Sleep(ctx, n.Interval) != nil {
			return
		}
	}
}

// Ping returns nil if the node accepts the operator's certificate. It works without Watch, so also on a standby.
func (n *Node) Ping(ctx context.Context) error {
	conn, err := n.dial()
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = health.NewHealthClient(conn).Check(ctx, new(health.HealthCheckRequest))
	return err
}

func (n *Node) dial() (*grpc.ClientConn, error) {
	config, err := n.Certificates.LoadClient(n.ServerName)
	if err != nil {
		return nil, fmt.Errorf("the operator's certificate: %w", err)
	}
	// Without "passthrough", gRPC would also search DNS for a service configuration.
	return grpc.NewClient("passthrough:///"+n.Address, grpc.WithTransportCredentials(credentials.NewTLS(config)),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxMessage)))
}
