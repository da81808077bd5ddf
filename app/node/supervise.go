package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/errtext"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/gossip/p2p"
)

// pollReady is how often a starting service is polled for readiness.
const pollReady = 5 * time.Millisecond

// frozenAfter is the silence after which a replica loses the locks that another one waits for.
const frozenAfter = 4 * time.Second

// stopLimit is the time in which a service should stop.
const stopLimit = time.Minute

// errExited is the error of a service whose Run returned nil before its context ended.
var errExited = errors.New("service exited unexpectedly")

// supervise runs a service until ctx ends, and restarts it when it fails or panics. An error before
// it was ever ready stops the node, unless the service is optional, Postgres, NATS or another service is
// unavailable, its login is refused, the database was replaced, or the other replicas have another database or
// release.
func (n *Node) supervise(ctx context.Context, m module) {
	supervisor := n.supervisor
	supervisor.Log = health.Attach(n.logOf(m.name), n.check.Reporter(ctx, m.name))
	supervisor.Supervise(ctx, m.name, func(ctx context.Context) error {
		err := n.run(ctx, m)
		if err == nil {
			err = errExited
		}
		transient := unavailable(err) || bus.Unreachable(err) || errors.Is(err, bus.Unavailable) ||
			errors.Is(err, store.ErrReplaced) || errors.Is(err, ErrTwoDatabases) || store.LoginRefused(err) ||
			errors.Is(err, bus.OtherProtocol)
		neverReady := n.markFailed(m.name, err)
		cannotStart := neverReady && !transient && !n.dispensable(m)
		isFatal := permanent(err) || cannotStart
		if isFatal && ctx.Err() == nil {
			n.fail(fmt.Errorf("service %s: %w", m.name, err))
			return nil
		}
		return err
	})
}

// run connects a service to Postgres and NATS, and runs it until it fails, ctx ends, the database is replaced, or the
// client of NATS gives up.
func (n *Node) run(ctx context.Context, m module) error {
	registry := telemetry.NewRegistry()
	log := health.Attach(n.logOf(m.name), n.check.Reporter(ctx, m.name))
	deps := wiring{
		log: log, levels: telemetry.LevelsOf(n.log), registry: registry,
		pow: n.pow, proofs: n.proofs, starting: n.startingReasons, diagnostics: n.diagnostics,
		databaseStartErr: n.database.StartErr, localQueue: n.queue, queue: n.queue, isCutOff: n.cutOff.Load,
	}
	if n.cfg.Observe != nil {
		deps.registry = n.cfg.Observe(registry)
	}
	if n.cfg.Joined != nil {
		return n.runJoined(ctx, m, deps, registry)
	}
	serving, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	var replaced <-chan struct{}
	var err error
	if !m.noDatabase {
		database := n.watch.database()
		replaced = database.replaced
		conns := n.poolConfig(m, deps.registry)
		conns.Health = health.Of(log)
		conns.Admit = func(ctx context.Context, conn store.Querier) error {
			return cmp.Or(n.refuseNewerSchema(ctx, conn), database.check(ctx, conn))
		}
		if deps.db, err = store.Open(ctx, conns); err != nil {
			return err
		}
		defer deps.db.Close()
		if conns.Replicated {
			stopWatching := terminateFrozen(ctx, deps.db, deps.log)
			defer stopWatching()
		}
	}
	deps.bus, err = bus.Connect(n.cfg.bus(m.name, n.server), bus.Deps{Log: deps.log, Registry: deps.registry})
	if err != nil {
		return err
	}
	defer deps.bus.Close()
	if err := cmp.Or(followLogLevels(serving, deps), n.serveDiagnostics(serving, deps.bus)); err != nil {
		return err
	}
	watch, watching := actor.NewGroup(ctx)
	defer watch.Stop()
	if n.mayHaveOtherDatabases(m) {
		check := &databaseCheck{db: deps.db, bus: deps.bus, user: m.name + " of " + n.cfg.replicaName(), stop: stop}
		if err := check.join(serving); err != nil {
			return cmp.Or(context.Cause(serving), err)
		}
		watch.Spawn(func() { check.run(watching) })
	}
	instance, err := m.build(n.cfg, deps)
	if err != nil {
		return err
	}
	watchLoad(m.name, deps)
	n.register(m.name, running{service: instance, db: deps.db, bus: deps.bus, registry: registry})
	watch.Spawn(func() { n.markWhenReady(watching, m.name, instance) })
	watch.Spawn(func() {
		select {
		case <-replaced:
			deps.db.Disconnect() // the former server may be frozen
			stop(store.ErrReplaced)
		case <-deps.bus.Closed():
			stop(deps.bus.Err())
		case <-watching.Done():
			return
		}
		// If the service does not stop, only a restart of the process helps.
		defer deps.bus.Work().Begin("stopping for a restart", stopLimit)()
		<-watching.Done()
	})
	return runUntilStopped(ctx, serving, instance)
}

// runUntilStopped runs a service until serving ends. If only this service was stopped, the reason decides about its
// restart, and not the error of its interrupted work.
func runUntilStopped(ctx, serving context.Context, instance service) error {
	// A panic is an error here, so that the node stops if its service panics before it was ever ready.
	err := actor.Safely(func() error { return instance.Run(serving) })
	if ctx.Err() == nil {
		return cmp.Or(context.Cause(serving), err)
	}
	return cmp.Or(err, context.Cause(serving))
}

// poolConfig configures the connections of a service to Postgres.
func (n *Node) poolConfig(m module, registry prometheus.Registerer) store.Config {
	writes := m.schema.Name != ""
	pool := store.Config{
		URL: n.url, Schema: m.schema.Name, ReadOnly: !writes, MaxConns: 16,
		Registry: registry, Service: m.name, Replicated: n.cfg.DatabaseURL != "" && writes,
	}
	if n.cfg.Settings != nil {
		pool.MaxConns = liveConnections
	}
	if n.cfg.DatabaseURL == "" { // each connection is a process on this machine, and each layer needs the same ones
		pool.MaxIdle = max(n.cfg.Network.LayerDuration, time.Minute)
	}
	return pool
}

// terminateFrozen ends the sessions of frozen replicas whose locks this one waits for. It goes on until stop is called,
// also after ctx has ended, because a service that stops may wait for such a lock too.
func terminateFrozen(ctx context.Context, db *store.DB, log *slog.Logger) (stop func()) {
	watching, untilStopped := actor.NewGroup(context.WithoutCancel(ctx))
	watching.Spawn(func() { db.TerminateFrozen(untilStopped, frozenAfter, log) })
	return watching.Stop
}

// markWhenReady polls a service until it is ready for the first time, or until ctx ends.
func (n *Node) markWhenReady(ctx context.Context, name string, s service) {
	for actor.Sleep(ctx, pollReady) == nil {
		if s.Ready() == nil {
			n.markReady(name)
			return
		}
	}
}

func (n *Node) register(name string, r running) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.running[name] = r
}

// permanent reports whether a restart of the service cannot fix an error.
func permanent(err error) bool {
	for _, e := range []error{
		store.ErrSchemaTooNew, store.ErrSchemaTooOld, store.ErrMigrationEdited, p2p.ErrClock, consensus.ErrRestored,
	} {
		if errors.Is(err, e) {
			return true
		}
	}
	return false
}

// Full reports whether an error means a full disk: Postgres's disk_full, or the system's
// text for ENOSPC in an error that came over the bus.
func Full(err error) bool {
	return store.Code(err) == "53100" || errtext.DiskFull(err)
}

// unavailable reports whether an error means that Postgres cannot be reached at present.
func unavailable(err error) bool {
	switch store.Code(err) {
	case "57P01", "57P02", "57P03", "08000", "08003", "08006": // shutting down, starting up, connection lost
		return true
	case "":
		return errtext.PostgresUnreachable(err)
	}
	return false
}
