package bus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

var errNoLeader = errors.New("the stream has no leader among the nats servers")

// Codes of JetStream for a cluster with too few servers.
const (
	codeNoPeers       = 10005
	codeNoLeader      = 10008
	codeStreamOffline = 10118
)

// markIfLeaderless adds errNoLeader to the errors of a cluster that elects a leader, or lacks the servers
// for that. Often it does not reply at all.
func markIfLeaderless(err error) error {
	e, ok := errors.AsType[*jetstream.APIError](err)
	leaderless := ok && (e.ErrorCode == codeNoPeers || e.ErrorCode == codeNoLeader || e.ErrorCode == codeStreamOffline)
	if errors.Is(err, context.DeadlineExceeded) || leaderless {
		return fmt.Errorf("%w: %w", errNoLeader, err)
	}
	return err
}

// ErrNoJetStream means that NATS runs, but offers this account no JetStream.
var ErrNoJetStream = errclass.New(errclass.JetStream, "JetStream is not running")

func lacksJetStream(err error) bool {
	return errors.Is(err, nats.ErrNoResponders) || errors.Is(err, jetstream.ErrJetStreamNotEnabled) ||
		errors.Is(err, jetstream.ErrJetStreamNotEnabledForAccount)
}

// silence is how long a server may leave a stream's leader without a reply. It is asked each second.
const silence = 10 * time.Second

// Replicated returns nil if all servers that should store the stream of events do. Otherwise the
// error names those that are lost, or why the stream is unavailable. It takes at most 5 s.
func (c *Conn) Replicated(ctx context.Context) error {
	if err := c.Ready(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	stream, err := c.js.Stream(ctx, contract.EventsStream)
	if lacksJetStream(err) {
		return fmt.Errorf("%w at %s: %w", ErrNoJetStream, c.nc.ConnectedAddr(), err)
	}
	if err != nil {
		return fmt.Errorf("stream %s: %w", contract.EventsStream, markIfLeaderless(err))
	}
	info := stream.CachedInfo()
	if info.Config.Replicas == 1 || info.Cluster == nil {
		return nil
	}
	if info.Cluster.Leader == "" {
		return errNoLeader
	}
	var lost []string
	for _, server := range info.Cluster.Replicas {
		// A frozen server is reported as offline only minutes later, so we also look at Active, the time since its
		// last message. Active is 0 if a new leader has never heard from the server.
		neverSeen := server.Active == 0 && !server.Current
		silent := server.Active > silence || neverSeen
		if server.Offline || silent {
			lost = append(lost, server.Name)
		}
	}
	if len(lost) > 0 {
		return fmt.Errorf("%d of %d servers lost: %q", len(lost), info.Config.Replicas, lost)
	}
	return nil
}

// Ping waits for a reply of the server. Unlike Ready, it notices a frozen server at once. ctx must have a deadline.
// It also fails if the limits of the server are too low for this connection.
func (c *Conn) Ping(ctx context.Context) error {
	if err := c.nc.FlushWithContext(ctx); err != nil {
		return fmt.Errorf("ping nats: %w", err)
	}
	// The client keeps this error until it reconnects, and lacks subscriptions for as long.
	if err := c.nc.LastError(); errors.Is(err, nats.ErrMaxSubscriptionsExceeded) {
		return err
	}
	return checkMaxPayload(c.nc) // the server may have been restarted with another limit
}
