package activation

import (
	"context"
	"net"
	"slices"

	"github.com/jackc/pgx/v5"
	"golang.org/x/sync/errgroup"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/postservice"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/settings"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// PostServices configures the listeners for post-services on other machines.
type PostServices = postservice.Config

// PostProvider returns the provider that uses connected post-services and post-workers. It works
// while Run does.
func (s *Service) PostProvider() smeshing.PostProvider {
	return &tasks.Provider{Queue: s.tasks, Now: s.deps.Now}
}

// usesQueue reports whether PoST tasks go to the queue, unless Deps has a PostProvider.
func (s *Service) usesQueue() bool {
	return len(s.cfg.Smeshing.InitKeys) > 0 || s.cfg.PostServices.Plain != "" || s.cfg.PostServices.TLS != ""
}

// cancelInits cancels initialisations that started under other settings: they would make data that
// the identities' post-services have already.
func (w *working) cancelInits(ctx context.Context) error {
	local, err := settings.WithUnits(ctx, w.deps.DB)
	if err != nil {
		return err
	}
	remote := slices.DeleteFunc(w.guard.All(), func(id wire.NodeID) bool { return local[id] || w.cfg.Smeshing.InitKeys.Match(w.names.of(id)) })
	return w.tasks.CancelInit(ctx, remote...)
}

// PostAddr returns the address of the listener "post" or "tls"; nil while it is closed.
func (s *Service) PostAddr(listener string) net.Addr {
	if l := s.listeners.Load(); l != nil {
		return l.Addr(listener)
	}
	return nil
}

// servePostServices opens the listeners and serves them until ctx ends.
func (w *working) servePostServices(ctx context.Context, group *errgroup.Group) error {
	cfg := w.cfg.PostServices
	if cfg.Plain == "" && cfg.TLS == "" {
		return nil
	}
	server, err := postservice.New(cfg, postservice.Deps{
		Queue: w.tasks, Verifier: w.post, Log: w.deps.Log, Registry: w.deps.Registry,
		Allowed: w.hasCoinbase, Identities: w.named, Unknown: w.withoutKey, ReportUnknown: w.reportUnknown, ReportUnproven: w.reportUnproven,
	})
	if err != nil {
		return err
	}
	w.listeners.Store(server)
	group.Go(func() error {
		defer w.listeners.Store(nil)
		return server.Run(ctx)
	})
	return nil
}

// hasCoinbase reports whether a coinbase is set: post-services are accepted only then (spec 09
// §6.4).
func (w *working) hasCoinbase() bool {
	if w.smesher != nil {
		return w.smesher.Coinbase() != wire.Address{}
	}
	return w.cfg.Coinbase != wire.Address{}
}

func (w *working) named() []postservice.Identity {
	all := w.guard.All()
	out := make([]postservice.Identity, len(all))
	for i, id := range all {
		out[i] = postservice.Identity{Node: id, Name: w.names.of(id)}
	}
	return out
}

// withoutKey returns those of nodes whose key no running activation has.
func (w *working) withoutKey(ctx context.Context, nodes []wire.NodeID) ([]wire.NodeID, error) {
	nodes = slices.DeleteFunc(slices.Clone(nodes), w.guard.HasKey)
	if len(nodes) == 0 {
		return nil, nil
	}
	return read.WithoutKey(ctx, w.deps.DB, nodes)
}

func (w *working) reportUnknown(ctx context.Context, node wire.NodeID, units uint32) {
	w.report(ctx, &events.PostServiceUnknown{Node: node, Units: units})
}

func (w *working) reportUnproven(ctx context.Context, node wire.NodeID) {
	w.report(ctx, &events.PostServiceUnproven{Node: node})
}

// report publishes an event for operators, best-effort.
func (w *working) report(ctx context.Context, body events.Body) {
	message, err := events.New(contract.ActivationService, w.deps.Now(), "", body)
	if err == nil {
		err = store.InTx(ctx, w.deps.DB, func(tx pgx.Tx) error { return outbox.AddTx(ctx, tx, message) })
	}
	if err != nil {
		w.deps.Log.Warn("event not published", "err", err)
	}
	w.outbox.Notify()
}
