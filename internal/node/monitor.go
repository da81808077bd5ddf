package node

import (
	"context"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// How often Postgres is pinged, and the timeout of a ping.
const (
	pingInterval = time.Second
	pingTimeout  = 3 * time.Second
)

// awaitDatabase waits for a server that replies that it starts, recovers or shuts down, also through the rest of its
// restart. It leaves other errors to the next step of the start, so that a wrong URL is reported at once.
func (n *Node) awaitDatabase(ctx context.Context) error {
	for waiting := false; ; waiting = true {
		db, err := store.Open(ctx, store.Config{URL: n.url, ReadOnly: true, MaxConns: 1})
		switch {
		case err == nil:
			db.Close()
			return nil
		case !waiting && store.Code(err) == "57P03": // cannot_connect_now
			n.log.Warn("postgres accepts no connections yet; waiting", telemetry.KeyErr, err)
		case !waiting, !unavailable(err):
			return nil
		}
		if actor.Sleep(ctx, pingInterval) != nil {
			return fmt.Errorf("--database: %w: %w", context.Cause(ctx), err)
		}
	}
}

// monitorDatabase logs once when Postgres becomes unavailable and when it is back, since
// services do not log every failed statement.
func (n *Node) monitorDatabase(ctx context.Context) {
	tick := time.NewTicker(pingInterval)
	defer tick.Stop()
	var since time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		ping, done := context.WithTimeout(ctx, pingTimeout)
		err := n.reader.Ping(ping)
		done()
		switch {
		case ctx.Err() != nil:
			return
		case err != nil && since.IsZero():
			since = time.Now()
			n.log.Warn("postgres disconnected; services wait for it", "err", err)
		case err == nil && !since.IsZero():
			n.log.Info("postgres reconnected", "unavailable_s", time.Since(since).Seconds())
			since = time.Time{}
		}
	}
}
