package keys

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// hangAfter is the time after which an access to the journal counts as hung. It is not cancelled.
const hangAfter = 10 * time.Second

// reconciled is what the comparisons of the signing records have shown. Each opens the journal for writing, and
// repeats a write that has failed, so it fails or hangs whenever signing would.
type reconciled struct {
	// comparing is held during a comparison.
	comparing sync.Mutex

	mu sync.Mutex
	// keys are the identities that the last successful comparison has covered, in ascending order.
	keys []wire.NodeID
	err  error
}

// reconcile has the guard compare both copies of the signing records, and keeps the result for reconciledKeys.
func (h *Holder) reconcile(ctx context.Context) (err error) {
	result := &h.reconciled
	result.comparing.Lock()
	defer result.comparing.Unlock()
	keys, _ := h.reconciledKeys()
	if len(keys) != h.guard.CountKeys() {
		keys = h.All()
		slices.SortFunc(keys, wire.Compare)
	}
	if h.cfg.Identities != "" {
		err = h.guard.Reconcile(ctx, h.deps.HasCurrentATXs())
	}
	// An outage of Postgres is not this replica's fault, and must not move its identities once it has ended.
	isLocalFault := err != nil && h.deps.DB.Ping(ctx) == nil
	result.mu.Lock()
	defer result.mu.Unlock()
	if err == nil {
		result.keys = keys
		result.err = nil
	} else if isLocalFault {
		result.err = err
	}
	return err
}

// reconciledKeys returns the keys whose records were compared, and why this process cannot sign with them.
func (h *Holder) reconciledKeys() ([]wire.NodeID, error) {
	r := &h.reconciled
	r.mu.Lock()
	defer r.mu.Unlock()
	if h.guard.DiskWait() > hangAfter {
		return r.keys, fmt.Errorf("reconcile signing records: %w", diskwatch.ErrHung)
	}
	return r.keys, r.err
}

// Writable returns nil while this process can write the signing records.
func (h *Holder) Writable() error {
	_, err := h.reconciledKeys()
	return err
}
