package tasks

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// SetQuiet notes whether a worker wants to leave out its reports, and returns whether it may. That needs a connection
// for notices to this replica.
func (q *Queue) SetQuiet(worker contract.Worker, isQuiet bool) (mayPause bool) {
	q.followers.mu.Lock()
	defer q.followers.mu.Unlock()
	for f := range q.followers.all {
		if f.worker.Secret == worker.Secret && f.worker.Name == worker.Name {
			f.isQuiet = isQuiet
			mayPause = isQuiet
		}
	}
	return mayPause
}

// renewQuietWorkers stores that the quiet workers are still connected, with one statement for all of them, until ctx
// ends.
func (q *Queue) renewQuietWorkers(ctx context.Context) {
	var renewed map[string]time.Time
	for range q.followers.quietLeft.Every(ctx, contract.WorkerReportInterval) {
		quiet := q.quietWorkers()
		if len(quiet)+len(renewed) == 0 {
			continue
		}
		var err error
		renewed, err = q.renew(ctx, slices.Collect(maps.Keys(quiet)), renewed)
		health.Report(ctx, q.log, "storing which workers are connected", err)
		maps.DeleteFunc(quiet, func(name string, _ *follower) bool { return !renewed[name].IsZero() })
		q.requestReports(quiet)
	}
}

// quietWorkers returns them by the names of their processes.
func (q *Queue) quietWorkers() map[string]*follower {
	q.followers.mu.Lock()
	defer q.followers.mu.Unlock()
	quiet := make(map[string]*follower)
	for f := range q.followers.all {
		if f.isQuiet {
			quiet[f.worker.Process()] = f
		}
	}
	return quiet
}

// renew returns the times that it has stored. last has those of the previous call.
func (q *Queue) renew(ctx context.Context, quiet []string, last map[string]time.Time) (map[string]time.Time, error) {
	ctx, cancel := context.WithTimeout(ctx, contract.WorkerTimeout)
	defer cancel()
	var lastNames []string
	var lastTimes []time.Time
	for name, seen := range last {
		lastNames, lastTimes = append(lastNames, name), append(lastTimes, seen)
	}
	return store.Map[string, time.Time](ctx, q.db, statement("renew_quiet_workers"), pgx.StrictNamedArgs{
		"quiet": quiet, "last_names": lastNames, "last_times": lastTimes,
		"unnoticed_seconds": (contract.WorkerPingInterval + contract.WorkerPingTimeout).Seconds(),
	})
}

// requestReports has workers report again, because their rows are gone or cannot be written.
func (q *Queue) requestReports(workers map[string]*follower) {
	q.followers.mu.Lock()
	defer q.followers.mu.Unlock()
	for _, f := range workers {
		f.isQuiet = false
		f.pending.DiskRequested = true
		f.changed.Notify()
	}
}
