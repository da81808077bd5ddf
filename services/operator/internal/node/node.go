package node

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	health "google.golang.org/grpc/health/grpc_health_v1"

	"github.com/smeshery/smeshery/client"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Node is safe for concurrent use.
type Node struct {
	// Config has the address of the private API, and the operator's certificate.
	client.Config
	// Interval is the pause before a new connection, and before controllers check the node again.
	Interval time.Duration

	latest atomic.Pointer[Snapshot]
}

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
	conn, err := client.New(n.Config)
	if err != nil {
		return err
	}
	defer conn.Close()
	_, err = health.NewHealthClient(conn).Check(ctx, new(health.HealthCheckRequest))
	return err
}
