package tasks

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// Serve passes the notifications of all replicas to the workers and the waiters of this one, until the connection
// drains.
func (q *Queue) Serve(ctx context.Context) error {
	_, waitersErr := bus.Wake(ctx, q.bus, contract.NewRows(contract.ActivationService, contract.FeedTasks),
		q.waiters.notified.Notify)
	_, disksErr := bus.Wake(ctx, q.bus, contract.DiskRequested(), func() {
		q.Notify(contract.WorkerNotice{DiskRequested: true})
	})
	_, solvedErr := bus.Subscribe(ctx, q.bus, contract.K2PowSolved(), bus.Queue{Length: contract.MaxNoticeEntries},
		func(_ context.Context, solution contract.K2PowSolution) {
			q.Notify(contract.WorkerNotice{Solutions: []contract.K2PowSolution{solution}})
		})
	errs := []error{waitersErr, disksErr, solvedErr}
	for _, kind := range contract.TaskKinds() {
		notice := contract.WorkerNotice{Work: []contract.TaskKind{kind}}
		errs = append(errs, q.OnWork(ctx, kind, func() { q.Notify(notice) }))
	}
	q.Notify(contract.WorkerNotice{Work: contract.TaskKinds(), DiskRequested: true}) // for workers that came earlier
	return errors.Join(errs...)
}

// OnWork calls f when there may be tasks of a kind, until ctx ends or the connection drains.
// Notifications are best-effort.
func (q *Queue) OnWork(ctx context.Context, kind contract.TaskKind, f func()) error {
	_, err := bus.Wake(ctx, q.bus, contract.Work(kind.String()), f)
	return err
}

// Run expires tasks, delivers results and renews the rows of quiet workers, until ctx ends. Failures of Postgres are
// logged and retried.
func (q *Queue) Run(ctx context.Context) error {
	group, ctx := actor.NewGroup(ctx)
	group.Spawn(func() { q.deliver(ctx) })
	group.Spawn(func() { q.reap(ctx) })
	group.Spawn(func() { q.renewQuietWorkers(ctx) })
	return group.Wait()
}
