package tasks

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// Serve handles requests of workers until the connection drains.
func (q *Queue) Serve(ctx context.Context) error {
	queue := bus.Queue{Length: 1024, Workers: 2}
	_, acquireErr := bus.Serve(ctx, q.bus, contract.AcquireTasks(), queue,
		func(ctx context.Context, r contract.AcquireRequest) (contract.AcquireReply, error) {
			tasks, err := q.Acquire(ctx, r)
			return contract.AcquireReply{Tasks: tasks, GPUWorkers: q.cfg.GPUWorkers}, err
		})
	_, heartbeatErr := bus.Serve(ctx, q.bus, contract.HeartbeatTasks(), queue,
		func(ctx context.Context, r contract.HeartbeatRequest) (contract.HeartbeatReply, error) {
			stop, err := q.Heartbeat(ctx, r.Worker.Name(), r.Heartbeats)
			return contract.HeartbeatReply{Stop: stop}, err
		})
	_, finishErr := bus.Serve(ctx, q.bus, contract.FinishTask(), queue,
		func(ctx context.Context, r contract.FinishRequest) (contract.None, error) {
			return contract.None{}, q.Finish(ctx, r)
		})
	_, announceErr := bus.Serve(ctx, q.bus, contract.AnnouncePostData(), queue, q.Announce)
	_, k2powErr := bus.Serve(ctx, q.bus, contract.RequestK2Pow(), queue, q.RequestK2Pow)
	_, wakeErr := bus.Wake(ctx, q.bus, contract.NewRows(contract.ActivationService, contract.FeedTasks),
		q.waiters.notified.Notify)
	_, reportErr := bus.Serve(ctx, q.bus, contract.ReportWorker(), queue, q.ReportWorker)
	_, hiddenErr := bus.Serve(ctx, q.bus, contract.ReportHidden(), queue, q.ReportHidden)
	_, permitErr := bus.Serve(ctx, q.bus, contract.PermitCopy(), queue, q.PermitCopy)
	return errors.Join(acquireErr, heartbeatErr, finishErr, announceErr, k2powErr, wakeErr, reportErr, hiddenErr,
		permitErr)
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
