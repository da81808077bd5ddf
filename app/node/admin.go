package node

import (
	"context"
	"fmt"
	"net"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// adminConfig configures the servers of metrics, health and profiles.
type adminConfig struct {
	// listener is empty if there is no server of metrics and health.
	listener string
	// profiles adds the profiles to that server, for connections over loopback.
	profiles bool
	// profileListener is empty unless the profiles have a server of their own.
	profileListener string
}

func (c *Config) admin() adminConfig {
	main := &c.Settings.Main
	cfg := adminConfig{listener: c.Settings.Smeshery.MetricsListener}
	if main.PprofServer {
		cfg.profiles = main.PprofListener == ""
		cfg.profileListener = main.PprofListener
	}
	return cfg
}

// serveAdmin starts the admin server of the process, and that of its profiles.
func (n *Node) serveAdmin(ctx, running context.Context, metrics prometheus.Gatherer) error {
	cfg := n.cfg.admin()
	limits := n.cfg.Settings.Smeshery.Limits
	listen := func(ctx context.Context, _, address string) (net.Listener, error) {
		return connlimit.Listen(ctx, address, "admin", limits, connlimit.NewMetrics("smeshery_process", nil))
	}
	if cfg.profileListener != "" {
		l, err := listen(ctx, "tcp", cfg.profileListener)
		if err != nil {
			return fmt.Errorf("--pprof-listener: %w", err)
		}
		n.spawn(func() {
			n.supervisor.SuperviseListener(running, "profile server", l, listen, telemetry.ServeProfiles)
		})
	}
	if cfg.listener == "" {
		return nil
	}
	l, err := listen(ctx, "tcp", cfg.listener)
	if err != nil {
		return fmt.Errorf("cannot open the metrics endpoint: %w", err)
	}
	n.admin = l.Addr()
	admin := telemetry.Admin{
		Metrics: metrics,
		Ready:   make(map[string]func() error), Alive: n.alive, Profiles: cfg.profiles, Log: n.log,
	}
	admin.UntilGracefulShutdown = func() time.Duration { return n.cfg.Network.UntilGracefulShutdown(n.cfg.Now()) }
	for _, m := range n.modules {
		admin.Ready[m.name] = func() error { return n.ready(m.name) }
	}
	n.spawn(func() { n.supervisor.SuperviseListener(running, "admin server", l, listen, admin.Serve) })
	return nil
}
