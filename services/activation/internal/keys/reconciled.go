package keys

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// hangAfter is the time after which a comparison of the signing records counts as hung. It is not cancelled.
const hangAfter = 10 * time.Second

// reconciled is what the comparisons of the signing records have shown. Each opens the journal for writing, and
// repeats a write that has failed, so it fails or hangs whenever signing would.
type reconciled struct {
	// turn is held during a comparison.
	turn sync.Mutex

	mu sync.Mutex
	// keys are those of the last comparison that succeeded.
	keys []wire.NodeID
	// began is zero between comparisons.
	began time.Time
	err   error
}

func (h *Holder) reconcile(ctx context.Context) (err error) {
	r := &h.reconciled
	r.turn.Lock()
	defer r.turn.Unlock()
	keys := h.All()
	r.mu.Lock()
	r.began = time.Now()
	r.mu.Unlock()
	if h.cfg.Dir != "" {
		err = h.guard.Reconcile(ctx, h.deps.Listed())
	}
	// An outage of Postgres must not move identities once it has ended.
	local := err != nil && h.deps.DB.Ping(ctx) == nil
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.began = (time.Time{}); err == nil {
		r.keys, r.err = keys, nil
	} else if local {
		r.err = err
	}
	return err
}

func (r *reconciled) result() ([]wire.NodeID, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.began.IsZero() && time.Since(r.began) > hangAfter {
		return r.keys, fmt.Errorf("reconcile signing records: %w", diskwatch.ErrHung)
	}
	return r.keys, r.err
}

// Writable returns nil while this process can write the signing records.
func (h *Holder) Writable() error {
	_, err := h.reconciled.result()
	return err
}
