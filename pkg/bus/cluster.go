package bus

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/pkg/contract"
)

// silence is how long a server may leave a stream's leader without a reply. It is asked each second.
const silence = 10 * time.Second

// Replicated returns nil if all servers that should store the stream of events do. Otherwise the
// error names those that are lost, or why the stream is unavailable.
func (c *Conn) Replicated(ctx context.Context) error {
	if err := c.Ready(); err != nil {
		return err
	}
	ctx, cancel := c.deadline(ctx)
	defer cancel()
	stream, err := c.js.Stream(ctx, contract.EventsStream)
	if err != nil {
		return fmt.Errorf("stream %s: %w", contract.EventsStream, err)
	}
	info := stream.CachedInfo()
	if info.Config.Replicas == 1 || info.Cluster == nil {
		return nil
	}
	if info.Cluster.Leader == "" {
		return errors.New("the servers have no leader")
	}
	var lost []string
	for _, server := range info.Cluster.Replicas {
		if server.Offline || server.Active > silence {
			lost = append(lost, server.Name)
		}
	}
	if len(lost) > 0 {
		return fmt.Errorf("%d of %d servers lost: %q", len(lost), info.Config.Replicas, lost)
	}
	return nil
}
