package tasks

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// retention is how long an ended task is stored. It is also stored until its deadline.
const retention = 24 * time.Hour

func (q *Queue) busyPause() time.Duration { return max(q.cfg.WorkerTimeout/10, 10*time.Millisecond) }

// pauseWith returns the pause between two calls of Reap while some tasks are open.
func (q *Queue) pauseWith(open []openTasks) time.Duration {
	if len(open) == 0 {
		return q.cfg.WorkerTimeout // no worker of a new task can be lost sooner
	}
	waiting := 0
	for _, group := range open {
		if group.State == contract.TaskStateRunning {
			return q.busyPause()
		}
		waiting += int(group.Open)
	}
	return min(contract.ScanInterval(q.busyPause(), waiting), q.cfg.WorkerTimeout)
}

// reap calls Reap until ctx ends. Most rounds look only at the open tasks, or only check that there are none.
func (q *Queue) reap(ctx context.Context) {
	const shortRounds = 25
	pause := q.busyPause()
	left := 0 // short rounds until the next call of Reap
	for q.cfg.Timer.Sleep(ctx, pause) == nil {
		run := q.checkOpenTasks
		left--
		if left < 0 {
			run, left = q.Reap, shortRounds
		} else if q.staysIdle(ctx) {
			continue
		}
		pause = q.busyPause()
		clockIsWrong := q.cfg.Paused != nil && q.cfg.Paused()
		if clockIsWrong {
			left = 0
			continue
		}
		err := run(ctx)
		health.Report(ctx, q.log, "requeueing expired tasks", err)
		if err != nil {
			left = 0
			continue
		}
		pause = q.pauseWith(*q.open.Load())
	}
}

// staysIdle reports whether no task was open at the last count, and none is now.
func (q *Queue) staysIdle(ctx context.Context) bool {
	return len(*q.open.Load()) == 0 && q.updateGauges(ctx) == nil && len(*q.open.Load()) == 0
}

// Reap does what no request triggers: it fails tasks that have become useless, notifies workers of tasks that have
// become due, updates the gauges, and deletes old tasks.
func (q *Queue) Reap(ctx context.Context) error {
	if err := q.checkOpenTasks(ctx); err != nil {
		return err
	}
	return q.deleteOldTasks(ctx)
}

func (q *Queue) checkOpenTasks(ctx context.Context) error {
	steps := []func(context.Context) error{
		q.failLateTasks, q.failInitsWithWrongCommitment, q.offerDueTasks, q.updateGauges,
	}
	for _, step := range steps {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (q *Queue) failLateTasks(ctx context.Context) error {
	late, err := store.Query[contract.TaskKind](ctx, q.db, statement("select_late")+statement("fail"),
		pgx.StrictNamedArgs{"error": "not finished in time", "error_class": errclass.TaskDeadline}).All()
	if err != nil || len(late) == 0 {
		return err
	}
	for _, kind := range late {
		q.metrics.count(kind, eventLate)
	}
	q.NotifyWaiters()
	return nil
}

// failInitsWithWrongCommitment is needed because an identity's first ATX may arrive after its data was begun.
func (q *Queue) failInitsWithWrongCommitment(ctx context.Context) error {
	failed, err := q.db.Exec(ctx, statement("select_inits_with_wrong_commitment")+statement("fail"),
		pgx.StrictNamedArgs{
			"error":       "the data's commitment does not match the identity's first ATX",
			"error_class": errclass.Unknown,
		})
	if failed.RowsAffected() > 0 {
		q.NotifyWaiters()
	}
	return err
}

func (q *Queue) deleteOldTasks(ctx context.Context) error {
	kept := contract.TaskKindsWith(func(t contract.TaskTraits) bool { return t.KeptForever })
	return store.Exec(ctx, q.db, statement("delete_old_tasks"),
		pgx.StrictNamedArgs{"retention_ms": retention.Milliseconds(), "kept_kinds": kept})
}

// RequeueAll requeues all running tasks. Call it at a start that no worker can have survived, so that their timeout is
// not waited for. A worker that did survive finds its attempt superseded.
func (q *Queue) RequeueAll(ctx context.Context) error {
	return store.Exec(ctx, q.db, statement("select_all_running")+statement("requeue"))
}
