package node

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// How often the credentials for an external Postgres are tried while they work, and while they are refused.
const (
	loginInterval        = 30 * time.Second
	refusedLoginInterval = 5 * time.Second
)

// monitorLogins reports wrong credentials while the open connections still work, so that the operator has time to act.
func (n *Node) monitorLogins(ctx context.Context, refused prometheus.Gauge) {
	for ctx.Err() == nil {
		interval := loginInterval
		err := n.refusedLogin(ctx)
		n.check.Reporter(ctx, "").Set(err != nil, health.Finding{Code: health.DatabaseLoginRefused, Err: err})
		if err != nil {
			n.log.Warn("postgres login failed", telemetry.KeyErr, err)
			refused.Set(1)
			interval = refusedLoginInterval
		} else {
			refused.Set(0)
		}
		_ = actor.Sleep(ctx, interval) // the loop checks ctx
	}
}

// refusedLogin returns the error of the first role of this process whose credentials fail. It leaves other errors to
// monitorDatabase.
func (n *Node) refusedLogin(ctx context.Context) error {
	roles := []string{store.ReaderRole}
	for _, m := range n.modules {
		if m.schema.Name != "" {
			roles = append(roles, store.WriterRole(m.schema.Name))
		}
	}
	for _, role := range roles {
		if err := store.CheckLogin(ctx, n.url, role); store.LoginRefused(err) {
			return err
		}
	}
	return nil
}
