package node

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// Node is safe for concurrent use.
type Node struct {
	DB  *store.DB
	Bus *bus.Conn
	// Interval is the pause between polls.
	Interval time.Duration

	latest atomic.Pointer[Snapshot]
}

// ErrStarting is the error of snapshots before the first poll.
var ErrStarting = errors.New("the operator is starting")

// Latest returns the newest snapshot.
func (n *Node) Latest() *Snapshot {
	if s := n.latest.Load(); s != nil {
		return s
	}
	return &Snapshot{Err: ErrStarting}
}

// Poll reads snapshots until ctx ends. After each it calls changed with the volume of each identity
// that differs from the one before.
func (n *Node) Poll(ctx context.Context, changed func(volume string)) {
	for {
		old := n.Latest()
		next := n.read(ctx, *old)
		n.latest.Store(next)
		for id, i := range next.Identities {
			if i != old.Identities[id] {
				changed(i.Volume)
			}
		}
		for id, i := range old.Identities {
			if _, ok := next.Identities[id]; !ok {
				changed(i.Volume)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(n.Interval):
		}
	}
}

func (n *Node) read(ctx context.Context, last Snapshot) *Snapshot {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second)
	defer cancel()
	if last.Network.LayersPerEpoch == 0 {
		if last.Network, last.Err = bus.Request(ctx, n.Bus, contract.Network(), contract.None{}); last.Err != nil {
			return &last
		}
	}
	replication := n.Bus.Replicated(ctx) // first: it may wait, and rows get stale
	next, err := last.next(ctx, n.DB)
	if err != nil {
		last.Err = fmt.Errorf("read from Postgres: %w", err)
		return &last
	}
	next.Replication = replication
	return next
}

// Available returns why requests would fail now.
func (n *Node) Available(s *Snapshot) error {
	switch {
	case s.Err != nil:
		return s.Err
	case len(s.Replicas) == 0:
		return errors.New("no activation is running")
	}
	return n.Bus.Ready()
}
