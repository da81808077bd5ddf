package scheduler

import (
	"context"
	"net"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/events"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/postservice"
)

func (s *Scheduler) hasPostListener() bool {
	return s.cfg.PostServices.Plain != "" || s.cfg.PostServices.TLS != ""
}

// listen opens the listeners for post-services.
func (s *Scheduler) listen() (err error) {
	if !s.hasPostListener() {
		return nil
	}
	s.listeners, err = postservice.New(s.cfg.PostServices, postservice.Deps{
		Queue: s.tasks, Verifier: s.deps.Posts.Pool.Local(), Log: s.deps.Log, Registry: s.deps.Registry,
		Holder: s.deps.Keys.HolderID(), Allowed: s.hasCoinbase, Identities: s.named, Unknown: s.withoutKey,
		ReportUnknown: s.reportUnknown, ReportUnproven: s.reportUnproven,
	})
	return err
}

// PostAddr returns the address of the listener "post" or "tls" once Start has returned; nil if it is
// not configured.
func (s *Scheduler) PostAddr(listener string) net.Addr {
	if s.listeners == nil {
		return nil
	}
	return s.listeners.Addr(listener)
}

// hasCoinbase reports whether a coinbase is set: post-services are accepted only then (spec 09
// §6.4).
func (s *Scheduler) hasCoinbase() bool { return s.smesher.Coinbase() != wire.Address{} }

func (s *Scheduler) named() []postservice.Identity {
	all := s.deps.Keys.All()
	out := make([]postservice.Identity, len(all))
	for i, id := range all {
		out[i] = postservice.Identity{Node: id, Name: s.deps.Keys.Name(id)}
	}
	return out
}

// withoutKey returns the identities among nodes whose key no running activation has.
func (s *Scheduler) withoutKey(ctx context.Context, nodes []wire.NodeID) ([]wire.NodeID, error) {
	nodes = slices.DeleteFunc(slices.Clone(nodes), s.deps.Keys.HasKey)
	if len(nodes) == 0 {
		return nil, nil
	}
	return read.WithoutKey(ctx, s.deps.DB, nodes)
}

func (s *Scheduler) reportUnknown(ctx context.Context, node wire.NodeID, units uint32) {
	s.report(ctx, &events.PostServiceUnknown{Node: node, Units: units})
}

func (s *Scheduler) reportUnproven(ctx context.Context, node wire.NodeID) {
	s.report(ctx, &events.PostServiceUnproven{Node: node})
}

// report publishes an event for operators, best-effort.
func (s *Scheduler) report(ctx context.Context, body events.Body) {
	message, err := events.New(contract.ActivationService, s.deps.Clock.Now(), "", body)
	if err == nil {
		err = store.InTx(ctx, s.deps.DB, func(tx pgx.Tx) error { return outbox.AddTx(ctx, tx, message) })
	}
	if err != nil {
		s.deps.Log.Warn("event not published", "err", err)
	}
	s.deps.NotifyOutbox()
}
