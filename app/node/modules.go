package node

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/diagnostics"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/post/randomx"
	"github.com/smeshery/smeshery/internal/post/workqueue"
	"github.com/smeshery/smeshery/services/activation"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/state"
)

// service is implemented by every service package.
type service interface {
	Run(ctx context.Context) error
	Ready() error
}

// wiring has the dependencies of a service. Connections and registry are new for each start.
type wiring struct {
	db  *store.DB
	bus *bus.Conn
	// pow is shared by the services of the process: RandomX needs 256 MiB, or 2080.
	pow    *randomx.Lazy
	proofs *postdata.Scheduler
	// Activation serves localQueue. The post-worker calls queue, which differs only if it has joined a node.
	localQueue *workqueue.Local
	queue      workqueue.Queue
	// isCutOff reports whether Postgres does not reply.
	isCutOff func() bool
	log      *slog.Logger
	// levels are the log levels of the process; nil if its logger has none.
	levels   *telemetry.Levels
	registry prometheus.Registerer
	// databaseStartErr returns why a private Postgres does not start again.
	databaseStartErr func() error
	// starting returns the services of the process that were not ready yet, with the reasons.
	starting    func() map[string]string
	diagnostics *diagnostics.Process
}

// module is a service of the process.
type module struct {
	name string
	// schema that the service writes; without a name the service only reads.
	schema store.Schema
	// noDatabase: the service has no credentials for Postgres.
	noDatabase bool
	// optional: the other services do their duties without it, so its failure at the start does not stop them.
	optional bool
	// stage orders the stop: a service stops after the services of lower stages, which send requests to it.
	stage int
	build func(cfg Config, w wiring) (service, error)
}

// followerLeaseTTL is short, so that a replay that was killed resumes quickly.
const followerLeaseTTL = 3 * time.Second

// followers are the services of a node that only validates and stores what it receives, in
// the order of their start: each depends only on those before it.
func followers() []module {
	return []module{
		{name: contract.ActivationService, schema: activation.Schema(),
			build: func(cfg Config, w wiring) (service, error) {
				return activation.New(activation.Config{
					Network: cfg.Network, Seed: cfg.Seed,
					Process: lease.Process{LeaseTTL: followerLeaseTTL},
				},
					activation.Deps{
						DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now, Received: cfg.Received,
					})
			}},
		{name: contract.StateService, schema: state.Schema(), build: func(cfg Config, w wiring) (service, error) {
			return state.New(state.Config{
				Network: cfg.Network,
				Process: lease.Process{LeaseTTL: followerLeaseTTL},
			}, state.Deps{
				DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now,
			})
		}},
		{name: contract.ConsensusService, schema: consensus.Schema(),
			build: func(cfg Config, w wiring) (service, error) {
				return consensus.New(consensus.Config{Network: cfg.Network}, consensus.Deps{
					DB: w.db, Bus: w.bus, Log: w.log, Registry: w.registry, Now: cfg.Now,
				})
			}},
	}
}

// selectModules returns the services that a configuration requires.
func selectModules(cfg *Config) ([]module, error) {
	if !slices.Equal(cfg.Targets, []string{contract.PostWorkerService}) {
		if err := hostos.RequireLinux("every service but post-worker"); err != nil {
			return nil, err
		}
	}
	all := followers()
	if cfg.Settings != nil {
		all = live()
	}
	if len(cfg.Targets) == 0 {
		// Most nodes use the PoETs and the bootstrap server of others.
		all = slices.DeleteFunc(all, func(m module) bool {
			unusedPoet := m.name == contract.PoetService && cfg.poet().Listen == ""
			unusedBootstrap := m.name == contract.BootstrapService && cfg.bootstrap().BootstrapListener == ""
			return unusedPoet || unusedBootstrap
		})
		return all, nil
	}
	var out []module
	for _, m := range all {
		if slices.Contains(cfg.Targets, m.name) {
			out = append(out, m)
		}
	}
	for _, name := range cfg.Targets {
		if !slices.ContainsFunc(all, func(m module) bool { return m.name == name }) {
			return nil, fmt.Errorf("unknown service %q; expected one of %s",
				name, strings.Join(slicesx.Map(all, func(m *module) string { return m.name }), ", "))
		}
	}
	return out, nil
}

// Schemas are the database schemas of all services, for migrations.
func Schemas() []store.Schema {
	var out []store.Schema
	for _, m := range live() {
		if m.schema.Name != "" {
			out = append(out, m.schema)
		}
	}
	return out
}
