package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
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
	err := n.awaitPassword(ctx)
	if store.Code(err) != cannotConnectNow {
		return nil
	}
	n.log.Warn("postgres accepts no connections yet; waiting", telemetry.KeyErr, err)
	for err != nil && unavailable(err) {
		if actor.Sleep(ctx, pingInterval) != nil {
			return fmt.Errorf("--database: %w: %w", context.Cause(ctx), err)
		}
		err = store.CheckLogin(ctx, n.url, store.ReaderRole)
	}
	return nil
}

// awaitPassword returns the error of a login. It repeats a wrong password for some time, because a process may start
// between the change of its password file and the change in the server.
func (n *Node) awaitPassword(ctx context.Context) error {
	const invalidPassword, attempts = "28P01", 30
	for attempt := 1; ; attempt++ {
		err := store.CheckLogin(ctx, n.url, store.ReaderRole)
		if store.Code(err) != invalidPassword || attempt == attempts {
			return err
		}
		if attempt == 1 {
			n.log.Warn("postgres refuses the password; retrying", telemetry.KeyErr, err)
		}
		if actor.Sleep(ctx, pingInterval) != nil {
			return err
		}
	}
}

// monitorDatabase logs once when Postgres becomes unavailable and when it is back, since services do not log every
// failed statement. It notices a failover or a restore.
func (n *Node) monitorDatabase(ctx context.Context) {
	var failingSince time.Time
	interval := func() time.Duration {
		switch {
		case n.cfg.DatabaseURL != "":
			return pingInterval
		case failingSince.IsZero(): // a private Postgres has no other replicas, so an outage may be noticed later
			return n.cfg.soleLeaseTTL() / 5
		default:
			return pingTimeout
		}
	}
	for range new(actor.Signal).EveryVarying(ctx, interval) {
		ping, done := context.WithTimeout(ctx, pingTimeout)
		err := n.watch.database().check(ping, n.reader)
		done()
		if errors.Is(err, store.ErrReplaced) {
			err = nil // the successor has replied
		}
		// One late ping is no outage, and neither is an error that the server has sent for a statement.
		isSilent := err != nil && store.Code(err) == ""
		hasNoConnection := isSilent || store.LoginRefused(err)
		n.setCutOff(hasNoConnection && !failingSince.IsZero())
		n.check.Reporter(ctx, "").Set(err != nil, health.Finding{Code: health.DatabaseDown, Err: err})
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
