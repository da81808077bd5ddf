package tasks

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// failedPause is the time after which a change that has failed is tried again.
const failedPause = time.Hour

// Requests are what the settings of a process request of PoST data.
type Requests struct {
	// Held reports whether the process holds an identity. So only one process changes its data.
	Held func(wire.NodeID) bool
	// Units is for identities without their own. It may be meant for the new ones of a farm, so larger data is no
	// problem, except for the supervised identity, which has SupervisedUnits.
	Units, SupervisedUnits uint32
	Supervised             wire.NodeID
	// Registration returns when one of an identity's registrations closes.
	Registration func(context.Context, wire.NodeID) (time.Time, error)
}

// change is data that may differ from what is requested.
type change struct {
	node           wire.NodeID
	commitment     wire.ATXID
	units, growing uint32
	drained        bool
	// own and shrink are from the identity's options.
	own    uint32
	shrink bool
	// published: it has an ATX. proving: its data is complete, and a worker has its proof.
	remote, stopped, published, proving bool
	// These are of its last initialization; ended is in seconds.
	state     contract.TaskState
	taskUnits uint32
	failed    bool
	ended     float64
}

// Reconcile submits a PostInit for each identity whose data has another size than is requested, or is on a drained
// disk, and cancels those for sizes that are not requested any more.
func (q *Queue) Reconcile(ctx context.Context, r *Requests) error {
	all, err := store.Collect(ctx, q.db, "changes of PoST data", func(c *change) []any {
		return []any{
			store.Fixed(c.node[:]), store.Fixed(c.commitment[:]), &c.units, &c.growing, &c.drained, &c.own, &c.shrink,
			&c.remote, &c.stopped, &c.published, &c.proving, (*uint8)(&c.state), &c.taskUnits, &c.failed, &c.ended,
		}
	}, statement("changes"), int64(r.Units), r.Supervised[:])
	if err != nil {
		return err
	}
	unconfirmed := 0
	for i := range all {
		c := &all[i]
		if !r.Held(c.node) {
			continue
		}
		units := c.requested(r)
		refused := units < c.units && (!c.shrink || c.own == 0)
		if refused {
			unconfirmed++
		}
		// A first ATX needs the size of the initial proof, which PoETs have accepted with the challenge. A growth
		// without a task was requested in a database that is lost.
		stays := refused || !c.published || c.state == 0 && c.own == 0 && units == c.units
		if stays && c.growing > 0 && !c.drained {
			continue // a task for the present size would delete labels without a request
		}
		if stays || c.drained {
			units = c.units
		}
		if err := q.reconcile(ctx, r, c, units); err != nil && !errors.Is(err, bus.Conflict) {
			return fmt.Errorf("change PoST data of %s: %w", c.node, err)
		}
	}
	q.metrics.larger.Set(float64(unconfirmed))
	return nil
}

func (c *change) requested(r *Requests) uint32 {
	switch {
	case c.own > 0:
		return c.own
	case c.remote:
		return c.units
	case c.node == r.Supervised && r.SupervisedUnits > 0:
		return r.SupervisedUnits
	}
	return max(r.Units, c.units)
}

func (q *Queue) reconcile(ctx context.Context, r *Requests, c *change, units uint32) error {
	open := c.state == contract.TaskWaiting || c.state == contract.TaskRunning
	// The worker of a cancelled task must have stopped. It would take the new one for the same work.
	pause := q.cfg.WorkerTimeout
	if c.failed && c.taskUnits == units {
		pause = failedPause
	}
	switch needed := units != c.units || c.growing > 0 || c.drained || c.failed && c.taskUnits != units; {
	case open && c.taskUnits != units:
		return q.CancelInit(ctx, c.node)
	case open, !needed, c.proving, c.stopped && !c.drained,
		c.state == contract.TaskRefused && c.ended < pause.Seconds():
		return nil
	}
	registration, err := r.Registration(ctx, c.node)
	if err != nil {
		return err
	}
	input := protobuf.MustMarshal(&contract.PostInitInput{
		Commitment: c.commitment, Units: units, Shrink: units < c.units,
	})
	q.log.Info("change of PoST data requested", "smesher", c.node, "from", c.units, "units", units, "moves", c.drained)
	_, err = q.enqueue(ctx, &submission{
		kind: contract.PostInit, node: c.node, input: input, again: true, phase: new(q.phaseOf(registration)),
	})
	return err
}

// Drain stores that a disk is drained, or is not any more. Reconcile submits the tasks.
func (q *Queue) Drain(ctx context.Context, r contract.DrainRequest) (err error) {
	if r.Cancel {
		_, err = q.db.Exec(ctx, statement("cancel_drain"), r.Disk)
	} else {
		_, err = q.db.Exec(ctx, statement("drain"), r.Disk)
	}
	if err != nil {
		return fmt.Errorf("store drain of disk: %w", err)
	}
	q.notifyWaiters()
	q.notifyWorkers(contract.PostInit)
	return nil
}
