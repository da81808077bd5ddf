package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// pollReady is how often a starting service is polled for readiness.
const pollReady = 5 * time.Millisecond

// frozenAfter is the silence after which a replica loses the locks that another one waits for.
const frozenAfter = 4 * time.Second

// errExited is the error of a service whose Run returned nil before its context ended.
var errExited = errors.New("service exited unexpectedly")

// supervise runs a service until ctx ends, and restarts it when it fails or panics. An error before
// it was ever ready stops the node, unless the service is optional, Postgres, NATS or another service is
// unavailable, or the database was replaced.
func (n *Node) supervise(ctx context.Context, m module) {
	n.supervisor.Supervise(ctx, m.name, func(ctx context.Context) error {
		err := n.run(ctx, m)
		if err == nil {
			err = errExited
		}
		transient := unavailable(err) || bus.Unreachable(err) || errors.Is(err, bus.Unavailable) ||
			errors.Is(err, errReplaced)
		first := n.markFailed(m.name, err)
		if ctx.Err() == nil && (permanent(err) || first && !transient && !n.dispensable(m)) {
			n.fail(fmt.Errorf("service %s: %w", m.name, err))
			return nil
		}
		return err
	})
}

// run runs a service once.
func (n *Node) run(ctx context.Context, m module) error {
	registry := telemetry.NewRegistry()
	w := wiring{
		log: n.logOf(m.name), levels: telemetry.LevelsOf(n.log), registry: registry,
		pow: n.pow, proofs: n.proofs, starting: n.startingReasons,
	}
	if n.cfg.Observe != nil {
		w.registry = n.cfg.Observe(registry)
	}
	var replaced <-chan struct{}
	var err error
	if !m.noDatabase {
		replaced = n.watch.next()
		conns := store.Config{
			URL: n.url, Schema: m.schema.Name, ReadOnly: m.schema.Name == "", MaxConns: 16,
			Registry: w.registry, Service: m.name, Replicated: n.cfg.DatabaseURL != "" && m.schema.Name != "",
		}
		if n.cfg.Settings != nil {
			conns.MaxConns = liveConnections
		}
		if w.db, err = store.Open(ctx, conns); err != nil {
			return err
		}
		defer w.db.Close()
		if conns.Replicated {
			watching, untilStopped := actor.NewGroup(context.WithoutCancel(ctx))
			defer watching.Stop()
			watching.Spawn(func() { w.db.TerminateFrozen(untilStopped, frozenAfter, w.log) })
		}
	}
	w.bus, err = bus.Connect(n.cfg.bus(m.name, n.server), bus.Deps{Log: w.log, Registry: w.registry})
	if err != nil {
		return err
	}
	defer w.bus.Close()
	following, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	if err := followLogLevels(following, w); err != nil {
		return err
	}
	s, err := m.build(n.cfg, w)
	if err != nil {
		return err
	}
	n.register(m.name, running{s, w.db, w.bus, registry})
	watch, starting := actor.NewGroup(ctx)
	defer watch.Stop()
	watch.Spawn(func() {
		for actor.Sleep(starting, pollReady) == nil {
			if s.Ready() == nil {
				n.markReady(m.name)
				return
			}
		}
	})
	watch.Spawn(func() {
		select {
		case <-replaced:
			w.db.Disconnect() // the former server may be frozen
			stop(errReplaced)
		case <-starting.Done():
		}
	})
	// A panic is an error here, so that the node stops if its service panics before it was ever ready.
	return cmp.Or(actor.Safely(func() error { return s.Run(following) }), context.Cause(following))
}

func (n *Node) register(name string, r running) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.running[name] = r
}

// permanent reports whether a restart cannot fix an error.
func permanent(err error) bool {
	for _, e := range []error{store.ErrSchemaTooNew, store.ErrSchemaTooOld, store.ErrMigrationEdited, p2p.ErrClock} {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}

// Full reports whether an error means a full disk: Postgres's disk_full, or the system's
// text for ENOSPC in an error that came over the bus.
func Full(err error) bool {
	return err != nil && (store.Code(err) == "53100" || strings.Contains(err.Error(), "No space left on device") ||
		strings.Contains(err.Error(), "no space left on device"))
}

// unavailable reports whether an error means that Postgres cannot be reached at present.
func unavailable(err error) bool {
	switch store.Code(err) {
	case "57P01", "57P02", "57P03", "08000", "08003", "08006": // shutting down, starting up, connection lost
		return true
	case "":
		text := err.Error()
		return strings.Contains(text, "failed to connect") || strings.Contains(text, "unexpected EOF") ||
			strings.Contains(text, "connection refused") || strings.Contains(text, "conn closed")
	}
	return false
}
