package node

import (
	"context"
	"errors"
	"fmt"
	"sync"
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
	const cannotConnectNow = "57P03"
	err := n.tryDatabase(ctx)
	if store.Code(err) != cannotConnectNow {
		return nil
	}
	n.log.Warn("postgres accepts no connections yet; waiting", telemetry.KeyErr, err)
	for err != nil && unavailable(err) {
		if actor.Sleep(ctx, pingInterval) != nil {
			return fmt.Errorf("--database: %w: %w", context.Cause(ctx), err)
		}
		err = n.tryDatabase(ctx)
	}
	return nil
}

// tryDatabase returns why the database accepts no connection, or nil.
func (n *Node) tryDatabase(ctx context.Context) error {
	db, err := store.Open(ctx, store.Config{URL: n.url, ReadOnly: true, Probe: true, MaxConns: 1})
	if err != nil {
		return err
	}
	db.Close()
	return nil
}

// errReplaced is why services restart when the database may have lost commits.
var errReplaced = errors.New("the database was replaced")

// databaseWatch ends the services that have read from a database when that is replaced. What they have in memory may
// be ahead of the rows: a cursor would skip new ATXs, and sync would not fetch the lost ones.
type databaseWatch struct {
	mu   sync.Mutex
	last store.Position
	// replaced is closed when the database next loses commits.
	replaced chan struct{}
}

func (w *databaseWatch) next() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.replaced == nil {
		w.replaced = make(chan struct{})
	}
	return w.replaced
}

// check reports whether the database is another one than at the last check.
func (w *databaseWatch) check(ctx context.Context, db store.Querier) (replaced bool, err error) {
	now, err := store.ReadPosition(ctx, db)
	if err != nil {
		return false, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	replaced = !now.Continues(w.last)
	if replaced && w.replaced != nil {
		close(w.replaced)
		w.replaced = nil
	}
	w.last = now
	return replaced, nil
}

// monitorDatabase logs once when Postgres becomes unavailable and when it is back, since services do not log every
// failed statement. It notices a failover or a restore.
func (n *Node) monitorDatabase(ctx context.Context) {
	var failingSince time.Time
	interval := pingInterval
	if n.cfg.DatabaseURL == "" { // a private Postgres has no other replicas, so an outage may be noticed later
		interval = pingTimeout
	}
	for range actor.Every(ctx, interval) {
		ping, done := context.WithTimeout(ctx, pingTimeout)
		replaced, err := n.watch.check(ping, n.reader)
		done()
		if replaced {
			n.log.Warn("postgres was restored or failed over; restarting services")
		}
		// One late ping is no outage, and neither is an error that the server has sent.
		isSilent := err != nil && store.Code(err) == ""
		n.setCutOff(isSilent && !failingSince.IsZero())
		switch {
		case ctx.Err() != nil:
			return
		case err != nil && failingSince.IsZero():
			failingSince = time.Now()
			n.reader.Reset() // each idle connection would cost another timeout
			n.log.Warn("postgres disconnected; services wait for it", "err", err)
		case err == nil && !failingSince.IsZero():
			n.log.Info("postgres reconnected", "unavailable_s", time.Since(failingSince).Seconds())
			failingSince = time.Time{}
		}
	}
}
