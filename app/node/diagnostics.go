package node

import (
	"context"
	"slices"
	"strings"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/diagnostics"
	"github.com/smeshery/smeshery/internal/platform/bundle"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

func (n *Node) newDiagnostics(metrics prometheus.Gatherer) *diagnostics.Process {
	// Processes with different services may have the same name.
	name := strings.Join(slices.Concat([]string{n.cfg.replicaName()}, n.cfg.Settings.Smeshery.Targets), ".")
	return &diagnostics.Process{
		Name: name, Settings: n.cfg.sharedSettings, Metrics: metrics, Log: n.log,
	}
}

// sharedSettings returns the settings for a support bundle. It omits the addresses of Postgres and NATS entirely,
// because their clients accept credentials in more forms than a URL has.
func (c *Config) sharedSettings() ([]byte, error) {
	shared := *c.Settings
	own := &shared.Smeshery
	for _, address := range []*string{&own.Database, &own.DatabaseAdmin, &own.NATS} {
		if *address != "" {
			*address = bundle.Redacted
		}
	}
	return shared.Export()
}

// serveDiagnostics lets a service reply for this process. The post-worker leaves that to the other services,
// because the whole process would be listed as a worker.
func (n *Node) serveDiagnostics(ctx context.Context, conn *bus.Conn) error {
	if n.diagnostics == nil || conn.Service() == contract.PostWorkerService {
		return nil
	}
	return n.diagnostics.Serve(ctx, conn)
}
