package placement

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

const (
	// idleInterval is the time after which a notification is made up for that was lost with its replica.
	idleInterval = time.Minute
	// minPause lets the changes of one moment share an update.
	minPause = 50 * time.Millisecond
	// An update of a large farm takes a second. The pause after it is at least pauseFactor times as long, and
	// intervalFactor times as long unless something changes.
	pauseFactor, intervalFactor = 4, 200
)

// Config of a Placer.
type Config struct {
	LabelsPerUnit uint64
	// Epoch is the time between two registrations of an identity. Now returns the time that they refer to.
	Epoch time.Duration
	Now   func() time.Time
	// Outlook, if set, keeps new copies off the disks on which proofs would be late.
	Outlook *outlook.Node
}

// Placer places the initializations of a queue. It is safe for concurrent use.
type Placer struct {
	db    *store.DB
	queue *tasks.Queue
	log   *slog.Logger
	cfg   Config

	changed actor.Signal
	// hasRequests is set unless the last update has found no open initialization.
	hasRequests atomic.Bool
}

// New returns a Placer, which does nothing by itself until Run is called.
func New(db *store.DB, queue *tasks.Queue, cfg Config, log *slog.Logger) *Placer {
	return &Placer{db: db, queue: queue, log: log, cfg: cfg}
}

// TasksChanged asks for an update, because an initialization may have been added, changed or ended.
func (p *Placer) TasksChanged() { p.changed.Notify() }

// FarmChanged asks for an update if there are initializations, because a disk or the debt of a worker has changed.
func (p *Placer) FarmChanged() {
	if p.hasRequests.Load() {
		p.changed.Notify()
	}
}

// Run updates the placements until ctx ends. Failures are logged and retried.
func (p *Placer) Run(ctx context.Context) {
	for ctx.Err() == nil {
		began := time.Now()
		err := p.Update(ctx)
		health.Report(ctx, p.log, "placing PoST data", err)
		took := min(time.Since(began), time.Second) // Postgres may have been away
		interval := idleInterval
		switch {
		case err != nil:
			interval = time.Second
		case p.hasRequests.Load(): // nothing announces a lost worker, or free space
			interval = max(contract.WorkerTimeout, intervalFactor*took)
		}
		_ = actor.Sleep(ctx, max(minPause, pauseFactor*took)) // the loop checks ctx
		_ = p.changed.Sleep(ctx, interval)
	}
}

// Update places all open initializations, and notifies the workers if there are any.
func (p *Placer) Update(ctx context.Context) error {
	p.hasRequests.Store(true) // a change that the snapshot misses must cause another update
	snapshot := pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly}
	var state *farm.State
	var stored map[int64]farm.Placement
	err := pgx.BeginTxFunc(ctx, p.db, snapshot, func(q pgx.Tx) error {
		requests, err := read.InitRequests(ctx, q)
		if err != nil {
			return err
		}
		p.hasRequests.Store(len(requests) > 0)
		if stored, err = storedPlacements(ctx, q); err != nil {
			return err
		}
		state = new(farm.State)
		if len(requests) > 0 {
			state, err = p.stateFor(ctx, q, requests)
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("read initializations: %w", err)
	}
	if err := p.store(ctx, state.Requests, farm.Place(state).Placements, stored); err != nil {
		return fmt.Errorf("store placements: %w", err)
	}
	if len(state.Requests) > 0 {
		p.queue.NotifyWorkers(contract.PostInit)
	}
	return nil
}

func (p *Placer) stateFor(ctx context.Context, q store.Querier, requests []farm.Request) (*farm.State, error) {
	state, err := read.PlacementState(ctx, q, requests)
	if err != nil {
		return nil, err
	}
	state.Unit = p.unitBytes()
	state.Outlook = p.cfg.Outlook
	return state, nil
}

func (p *Placer) unitBytes() uint64 { return p.cfg.LabelsPerUnit * post.LabelSize }

func storedPlacements(ctx context.Context, q store.Querier) (map[int64]farm.Placement, error) {
	type row struct {
		Task int64
		farm.Placement
	}
	stored := make(map[int64]farm.Placement)
	err := store.Query[row](ctx, q, statement("placements")).Each(func(r row) { stored[r.Task] = r.Placement })
	return stored, err
}

// store writes the placements that differ from the stored ones, and deletes those of other tasks. It changes stored.
func (p *Placer) store(
	ctx context.Context, requests []farm.Request, placements []farm.Placement, stored map[int64]farm.Placement,
) error {
	var ids []int64
	var disks, places, obstacles []string
	var units []uint32
	for i, placement := range placements {
		id := requests[i].Task
		if stored[id] != placement {
			ids = append(ids, id)
			disks = append(disks, placement.Disk)
			places = append(places, placement.Place)
			units = append(units, placement.Units)
			obstacles = append(obstacles, string(placement.Obstacle))
		}
		delete(stored, id)
	}
	if len(ids)+len(stored) == 0 {
		return nil
	}
	return store.RetryTx(ctx, p.db, func(tx pgx.Tx) error {
		return store.Exec(ctx, tx, statement("store_placements"), pgx.StrictNamedArgs{
			"tasks": ids, "disks": disks, "places": places, "units": units, "obstacles": obstacles,
			"ended": slices.Collect(maps.Keys(stored)),
		})
	})
}
