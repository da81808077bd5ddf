package outbox

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// pending counts the rows that are not published yet, for metrics.
type pending struct {
	rows   atomic.Int64
	oldest atomic.Int64 // created_at in unix microseconds, 0 without rows
}

// Counting a large backlog uses one part in pollShare of the time, with pauses of at most maxPause. An alert on
// the age of rows must be longer.
const (
	pollShare = 20
	maxPause  = 10 * time.Second
)

// poll counts the pending rows until ctx ends, and notifies the relay if there are any. So an empty
// outbox costs one statement. If Postgres is unavailable, the last values stay.
func (r *Relay) poll(ctx context.Context) {
	for range r.mayHaveRows.Every(ctx, r.pollInterval) {
		began := time.Now()
		err := r.pending.count(ctx, r.db)
		if err == nil && r.pending.rows.Load() == 0 {
			continue
		}
		if err == nil {
			r.Notify()
		}
		pause := min(retryPause, r.pollInterval)
		// Counting a large backlog is expensive, so the pause grows with the time that the count took.
		if r.pending.rows.Load() > int64(r.batch) {
			pause = min(max(pause, pollShare*time.Since(began)), maxPause)
		}
		_ = actor.Sleep(ctx, pause) // the loop checks ctx
		r.mayHaveRows.Notify()
	}
}

func (p *pending) count(ctx context.Context, db store.Querier) error {
	var rows, oldest int64
	err := db.QueryRow(ctx, statement("pending")).Scan(&rows, &oldest)
	if err != nil {
		return err
	}
	p.rows.Store(rows)
	p.oldest.Store(oldest)
	return nil
}

func (p *pending) age() float64 {
	oldest := p.oldest.Load()
	if oldest == 0 {
		return 0
	}
	return time.Since(time.UnixMicro(oldest)).Seconds()
}
