package outbox

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/internal/platform/store"
)

// countInterval is how often pending rows are counted. An alert on their age must be
// longer.
const countInterval = 10 * time.Second

// pending counts the rows that are not published yet, for metrics.
type pending struct {
	rows   atomic.Int64
	oldest atomic.Int64 // created_at in unix microseconds, 0 without rows
}

// run counts until ctx ends. If Postgres is unavailable, the last values stay.
func (p *pending) run(ctx context.Context, db *store.DB) {
	tick := time.NewTicker(countInterval)
	defer tick.Stop()
	for {
		_ = p.count(ctx, db)
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

func (p *pending) count(ctx context.Context, db store.Querier) error {
	var rows, oldest int64
	err := db.QueryRow(ctx, `SELECT count(*), coalesce(extract(epoch FROM min(created_at)) * 1e6, 0)::bigint
		FROM outbox WHERE sent_at IS NULL`).Scan(&rows, &oldest)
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
