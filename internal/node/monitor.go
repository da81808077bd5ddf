package node

import (
	"context"
	"time"
)

// How often Postgres is pinged, and the timeout of a ping.
const (
	pingInterval = time.Second
	pingTimeout  = 3 * time.Second
)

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
