package storage

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/metric"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/placement"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// Config of a Controller. Zero values take the defaults.
type Config struct {
	// Queue lacks PowDifficulty, which comes from the verifier.
	Queue tasks.Config
	settings.Activation
	// Epoch is the time between two registrations of an identity; default 14 days. Now returns the time that they
	// refer to; default time.Now.
	Epoch time.Duration
	Now   func() time.Time
	// Registration returns when one of an identity's registrations closes; by default now.
	Registration func(context.Context, store.Querier, wire.NodeID) (time.Time, error)
	// Outlook, if set, keeps new copies off the disks on which proofs would be late.
	Outlook *outlook.Node
	// NotifyOutbox is optional.
	NotifyOutbox func()
}

func (c *Config) setDefaults() {
	c.Epoch = cmp.Or(c.Epoch, 14*24*time.Hour)
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Registration == nil {
		c.Registration = func(context.Context, store.Querier, wire.NodeID) (time.Time, error) { return c.Now(), nil }
	}
}

// Controller keeps the inventory of disks and copies, and gives its queue the tasks that follow from it. Together with
// that queue it implements workqueue.Queue.
type Controller struct {
	*tasks.Queue
	Placer   *placement.Placer
	db       *store.DB
	bus      *bus.Conn
	log      *slog.Logger
	cfg      Config
	verifier Verifier
	// Reconcile sets these gauges.
	unavailable, otherSize prometheus.Gauge
}

// New returns a controller on activation's tables. registry may be nil.
func New(
	db *store.DB, conn *bus.Conn, verifier Verifier, cfg Config, log *slog.Logger, registry prometheus.Registerer,
) *Controller {
	cfg.setDefaults()
	params := verifier.Params()
	cfg.Queue.PowDifficulty = params.PowDifficulty
	queue := tasks.New(db, conn, cfg.Queue, log, registry)
	placing := placement.Config{
		LabelsPerUnit: params.LabelsPerUnit, Epoch: cfg.Epoch, Now: cfg.Now, Outlook: cfg.Outlook,
	}
	return &Controller{
		Queue: queue, Placer: placement.New(db, queue, placing, log),
		db: db, bus: conn, log: log, cfg: cfg, verifier: verifier,
		unavailable: metric.Gauge(registry, "smeshery_activation_post_data_unavailable",
			"Identities whose PoST data is missing or damaged."),
		otherSize: metric.Gauge(registry, "smeshery_activation_post_data_other_size",
			"Identities whose PoST data is larger than requested or smaller than before, "+
				"and that need a size to be chosen."),
	}
}

// Run runs the queue and the placement until ctx ends.
func (ctl *Controller) Run(ctx context.Context) error {
	group, ctx := actor.NewGroup(ctx)
	group.Go(func() error { return ctl.Queue.Run(ctx) })
	group.Spawn(func() { ctl.Placer.Run(ctx) })
	return group.Wait()
}

func (ctl *Controller) labelsPerUnit() uint64 { return ctl.verifier.Params().LabelsPerUnit }

func (ctl *Controller) unitBytes() uint64 { return ctl.labelsPerUnit() * post.LabelSize }
