package tasks

import (
	"context"
	"errors"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// Serve handles requests of workers until the connection drains.
func (q *Queue) Serve(ctx context.Context) error {
	queue := bus.Queue{Length: 1024, Workers: 2}
	_, e1 := bus.Serve(ctx, q.bus, contract.AcquireTasks(), queue,
		func(ctx context.Context, r contract.AcquireRequest) (contract.AcquireReply, error) {
			tasks, err := q.Acquire(ctx, r)
			return contract.AcquireReply{Tasks: tasks}, err
		})
	_, e2 := bus.Serve(ctx, q.bus, contract.HeartbeatTasks(), queue,
		func(ctx context.Context, r contract.HeartbeatRequest) (contract.HeartbeatReply, error) {
			stop, err := q.Heartbeat(ctx, r.Worker.Name(), r.Heartbeats)
			return contract.HeartbeatReply{Stop: stop}, err
		})
	_, e3 := bus.Serve(ctx, q.bus, contract.FinishTask(), queue,
		func(ctx context.Context, r contract.FinishRequest) (contract.None, error) {
			return contract.None{}, q.Finish(ctx, r)
		})
	_, e4 := bus.Serve(ctx, q.bus, contract.AnnouncePostData(), queue, q.Announce)
	_, e5 := bus.Serve(ctx, q.bus, contract.RequestK2Pow(), queue, q.RequestK2Pow)
	_, e6 := bus.Wake(ctx, q.bus, contract.NewRows(contract.ActivationService, contract.FeedTasks),
		q.waiters.notified.Notify)
	_, e7 := bus.Serve(ctx, q.bus, contract.ReportWorker(), queue, q.ReportWorker)
	return errors.Join(e1, e2, e3, e4, e5, e6, e7)
}

// OnWork calls f when there may be tasks of a kind, until ctx ends or the connection drains.
// Notifications are best-effort.
func (q *Queue) OnWork(ctx context.Context, kind contract.TaskKind, f func()) error {
	_, err := bus.Wake(ctx, q.bus, contract.Work(kind.String()), f)
	return err
}

// Run expires tasks and delivers results until ctx ends. Failures of Postgres are logged and
// retried.
func (q *Queue) Run(ctx context.Context) error {
	group, ctx := actor.NewGroup(ctx)
	group.Spawn(func() { q.deliver(ctx) })
	group.Spawn(func() { q.reap(ctx) })
	return group.Wait()
}

// reap calls Reap until ctx ends. Without open tasks it pauses for a whole WorkerTimeout, since no
// worker of a new task can be lost sooner.
func (q *Queue) reap(ctx context.Context) {
	busy := max(q.cfg.WorkerTimeout/10, 10*time.Millisecond)
	for pause := busy; q.cfg.Timer.Sleep(ctx, pause) == nil; {
		pause = busy
		if q.cfg.Paused != nil && q.cfg.Paused() {
			continue
		}
		switch err := q.Reap(ctx); {
		case err == nil && q.empty.Load():
			pause = q.cfg.WorkerTimeout
		case err != nil && ctx.Err() == nil:
			q.log.Warn("requeueing expired tasks failed", "err", err)
		}
	}
}

// RequeueAll requeues all running tasks. Call it at a start where no worker can have survived, so
// that their timeout is not waited for. A worker that did survive finds its attempt superseded.
func (q *Queue) RequeueAll(ctx context.Context) error {
	return store.Exec(ctx, q.db, statement("requeue_all"))
}

// Reap notifies workers of tasks whose worker is lost, ends late tasks and initializations with a wrong
// commitment, and deletes old tasks.
func (q *Queue) Reap(ctx context.Context) error {
	type reaped struct {
		Kind contract.TaskKind
		Lost bool
	}
	all, err := store.Query[reaped](ctx, q.db, statement("reap"), q.cfg.WorkerTimeout.Milliseconds(),
		retention.Milliseconds()).All()
	if err != nil {
		return err
	}
	woken := make(map[contract.TaskKind]bool)
	late := false
	for _, t := range all {
		if t.Lost {
			woken[t.Kind] = true
			continue
		}
		late = true
		q.metrics.ended.WithLabelValues(t.Kind.String(), "late").Inc()
	}
	for k := range woken {
		q.notifyWorkers(k)
	}
	if late {
		q.notifyWaiters()
	}
	return q.count(ctx)
}
