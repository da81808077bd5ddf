package bus

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// Refill calls republish at the start, and whenever a stream was created again, until ctx ends. Messages from before
// the stream's creation may be lost, so republish gets its age, which does not depend on our clock. A failed call is
// repeated.
func Refill(ctx context.Context, c *Conn, name string, republish func(context.Context, time.Duration) error) {
	if c.js == nil {
		return // a Memory has no streams
	}
	var refilled time.Time
	for range actor.Every(ctx, streamsInterval) {
		stream, err := c.js.Stream(ctx, name)
		if err != nil {
			continue // the connection and the outbox report an outage
		}
		info := stream.CachedInfo()
		if info.Created.Equal(refilled) {
			continue
		}
		err = republish(ctx, info.TimeStamp.Sub(info.Created))
		if err == nil {
			refilled = info.Created
		} else if ctx.Err() == nil {
			c.log.Warn("refilling a stream failed; retrying", "stream", name, telemetry.KeyErr, err)
		}
	}
}
