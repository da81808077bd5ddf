package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
)

const (
	// maxCutOff is the time after which the kubelet restarts a container without a backoff. So while the whole node is
	// down, the replicas of the operator take turns, and one of them always leads.
	maxCutOff    = 10 * time.Minute
	pingInterval = 30 * time.Second
)

// ErrCutOff means that this replica should leave its work to another one.
var ErrCutOff = errors.New("no API gateway has replied for " + maxCutOff.String())

// RequireContact pings the node until ctx ends, or fails with ErrCutOff. A leader whose machine still reaches
// Kubernetes would otherwise keep its lease, although it can get no token for a pod.
func RequireContact(ctx context.Context, ping func(context.Context) error) error {
	lastReply := time.Now()
	for actor.Sleep(ctx, pingInterval) == nil {
		bounded, cancel := context.WithTimeout(ctx, pingInterval)
		err := ping(bounded)
		cancel()
		if err == nil {
			lastReply = time.Now()
		} else if time.Since(lastReply) > maxCutOff {
			return fmt.Errorf("%w: %w", ErrCutOff, err)
		}
	}
	return nil
}
