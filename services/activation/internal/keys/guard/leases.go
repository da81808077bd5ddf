package guard

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// AuditLeases writes changes of leases into the audit table.
func (g *Guard) AuditLeases(ctx context.Context, db store.Execer, changes []lease.Change) error {
	if len(changes) == 0 {
		return nil
	}
	return store.Exec(ctx, db, statement("audit_leases"),
		slicesx.Map(changes, func(c *lease.Change) string { return string(c.Event) }),
		slicesx.Map(changes, func(c *lease.Change) int64 { return int64(c.Term) }),
		slicesx.Map(changes, func(c *lease.Change) string { return c.Name }))
}

// Terms returns the identities that may sign now, with the terms of their leases.
func (g *Guard) Terms() map[wire.NodeID]lease.Term {
	keys := *g.keys.Load()
	held := make(map[wire.NodeID]lease.Term, len(keys))
	for id := range keys {
		if term, ok := g.deps.Terms.Term(LeaseName(id)); ok {
			held[id] = term
		}
	}
	return held
}
