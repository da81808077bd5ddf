package tasks

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// noticePause is the least time between two notices to a worker. Thousands of tasks are submitted at the start of a
// cycle gap, and each notice costs a query.
const noticePause = 50 * time.Millisecond

// followers are the workers that wait for notices at this replica.
type followers struct {
	mu  sync.Mutex
	all map[*follower]struct{}
	// offers has the checksums of the last call of offerDueTasks.
	offers map[contract.TaskKind]int64
	// quietLeft is notified when the connection of a quiet worker has ended.
	quietLeft actor.Signal
}

// follower collects notices into one, so a worker that is slow to read delays nobody and misses no work.
type follower struct {
	worker  contract.Worker
	pending contract.WorkerNotice
	changed actor.Signal
	// isQuiet is set while the worker leaves out its reports.
	isQuiet bool
}

// add keeps the parts of a notice that concern the worker.
func (f *follower) add(notice *contract.WorkerNotice) {
	pending := &f.pending
	concernsWorker := false
	for _, kind := range notice.Work {
		if f.worker.MayTake(kind) && !slices.Contains(pending.Work, kind) {
			pending.Work = append(pending.Work, kind)
			concernsWorker = true
		}
	}
	if f.worker.HasDisks() && (notice.DiskRequested || len(notice.Solutions) > 0) {
		pending.DiskRequested = pending.DiskRequested || notice.DiskRequested
		pending.Solutions = appendBounded(pending.Solutions, notice.Solutions)
		concernsWorker = true
	}
	if len(notice.LogLevels) > 0 {
		pending.LogLevels = appendBounded(pending.LogLevels, notice.LogLevels)
		concernsWorker = true
	}
	if notice.Diagnostics != nil {
		pending.Diagnostics = notice.Diagnostics
		concernsWorker = true
	}
	if concernsWorker {
		f.changed.Notify()
	}
}

// appendBounded drops the oldest entries that do not fit into a notice.
func appendBounded[T any](entries, more []T) []T {
	entries = append(entries, more...)
	return entries[max(0, len(entries)-contract.MaxNoticeEntries):]
}

// Follow implements workqueue.Queue.
func (q *Queue) Follow(ctx context.Context, worker contract.Worker, receive func(contract.WorkerNotice)) error {
	f := &follower{worker: worker}
	f.add(&contract.WorkerNotice{Work: contract.TaskKinds(), DiskRequested: true})
	q.followers.mu.Lock()
	q.followers.all[f] = struct{}{}
	q.followers.mu.Unlock()
	defer func() {
		q.followers.mu.Lock()
		defer q.followers.mu.Unlock()
		delete(q.followers.all, f)
		if f.isQuiet {
			q.followers.quietLeft.Notify()
		}
	}()

	for f.changed.Sleep(ctx, actor.Never) == nil {
		q.followers.mu.Lock()
		notice := f.pending
		f.pending = contract.WorkerNotice{}
		q.followers.mu.Unlock()
		receive(notice)
		_ = actor.Sleep(ctx, noticePause) // the loop checks ctx
	}
	return context.Cause(ctx)
}

// Notify sends a notice to the workers that are connected to this replica. It never waits for them.
func (q *Queue) Notify(notice contract.WorkerNotice) {
	q.followers.mu.Lock()
	defer q.followers.mu.Unlock()
	for f := range q.followers.all {
		f.add(&notice)
	}
}

// NotifyWorkers notifies the workers of all replicas that there may be tasks of a kind, best-effort.
func (q *Queue) NotifyWorkers(kind contract.TaskKind) {
	if err := bus.Notify(q.bus, contract.Work(kind.String()), contract.None{}); err != nil {
		q.log.Debug("workers not notified", "kind", kind.String(), "err", err)
	}
}

// offerDueTasks notifies the workers of this replica of each kind whose unassigned tasks have changed since the last
// call. That covers what no request causes, such as the end of a retry delay or the loss of a worker, and also lost
// notifications. Tasks that nobody can take cause no further notices.
func (q *Queue) offerDueTasks(ctx context.Context) error {
	type offer struct {
		Kind     contract.TaskKind
		Checksum int64
	}
	offers, err := store.Query[offer](ctx, q.db, statement("offers"), q.cfg.WorkerTimeout.Milliseconds()).All()
	if err != nil {
		return err
	}
	var changed []contract.TaskKind
	checksums := make(map[contract.TaskKind]int64)
	q.followers.mu.Lock()
	for _, o := range offers {
		checksums[o.Kind] = o.Checksum
		if last, known := q.followers.offers[o.Kind]; !known || last != o.Checksum {
			changed = append(changed, o.Kind)
		}
	}
	q.followers.offers = checksums
	q.followers.mu.Unlock()
	q.Notify(contract.WorkerNotice{Work: changed})
	return nil
}
