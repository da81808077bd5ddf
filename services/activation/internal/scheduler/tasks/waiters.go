package tasks

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// waiters are callers in this process that wait for tasks to end. One query serves all of them.
type waiters struct {
	mu       sync.Mutex
	tasks    map[uint64][]chan Status
	notified actor.Signal
}

func newWaiters() *waiters {
	return &waiters{tasks: make(map[uint64][]chan Status)}
}

func (w *waiters) add(id uint64) chan Status {
	reply := make(chan Status, 1)
	w.mu.Lock()
	w.tasks[id] = append(w.tasks[id], reply)
	w.mu.Unlock()
	w.notified.Notify()
	return reply
}

func (w *waiters) remove(id uint64, reply chan Status) {
	w.mu.Lock()
	defer w.mu.Unlock()
	rest := slices.DeleteFunc(w.tasks[id], func(other chan Status) bool { return other == reply })
	if len(rest) == 0 {
		delete(w.tasks, id)
	} else {
		w.tasks[id] = rest
	}
}

func (w *waiters) count() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.tasks)
}

func (w *waiters) ids() []int64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	out := make([]int64, 0, len(w.tasks))
	for id := range w.tasks {
		out = append(out, int64(id))
	}
	return out
}

func (w *waiters) deliver(status Status) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, reply := range w.tasks[status.ID] {
		reply <- status // has room for the one reply
	}
	delete(w.tasks, status.ID)
}

// Await returns when a task has ended, or with ctx's error.
func (q *Queue) Await(ctx context.Context, id uint64) (Status, error) {
	reply := q.waiters.add(id)
	defer q.waiters.remove(id, reply)
	select {
	case status := <-reply:
		return status, nil
	case <-ctx.Done():
		return Status{}, ctx.Err()
	}
}

// Waiters returns the number of tasks for which callers of this process wait.
func (q *Queue) Waiters() int { return q.waiters.count() }

// NotifyWaiters notifies waiters of this and other processes.
func (q *Queue) NotifyWaiters() {
	q.waiters.notified.Notify()
	if err := bus.Notify(q.bus, contract.NewRows(contract.ActivationService, contract.FeedTasks),
		contract.None{}); err != nil {
		q.log.Debug("waiters not notified", "err", err)
	}
}

// pauseForEachWaiter separates the queries for results. Each reads the tasks of all waiters, so a query for each result
// would cost the square of their number.
const pauseForEachWaiter = 200 * time.Microsecond

// deliver passes results to waiters until ctx ends.
func (q *Queue) deliver(ctx context.Context) {
	interval := func() time.Duration { return contract.ScanInterval(q.cfg.Poll, q.waiters.count()) }
	for range q.waiters.notified.EveryVarying(ctx, interval) {
		err := q.deliverOnce(ctx)
		health.Report(ctx, q.log, "reading task results", err)
		if err != nil {
			_ = actor.Sleep(ctx, q.cfg.Poll) // the loop checks ctx
			q.waiters.notified.Notify()
		}
		_ = actor.Sleep(ctx, time.Duration(q.waiters.count())*pauseForEachWaiter)
	}
}

func (q *Queue) deliverOnce(ctx context.Context) error {
	ids := q.waiters.ids()
	if len(ids) == 0 {
		return nil
	}
	ended, err := store.Query[Status](ctx, q.db, statement("ended"), ids).All()
	for _, status := range ended {
		q.waiters.deliver(status)
	}
	return err
}
