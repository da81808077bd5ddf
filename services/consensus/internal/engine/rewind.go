package engine

import (
	"context"

	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Ahead reports whether layers of the future count as processed, and Rewind can undo that. It cannot if they have
// blocks: those are signed, and it is more likely that the clock is behind now.
func (e *Engine) Ahead() bool {
	s := e.Status()
	return s.Processed > max(s.Current, e.genesis) && s.LastBlock <= s.Current
}

// Rewind undoes the progress of a clock that was ahead, if there is any. Some of the layers that it took for empty have
// happened since, so that all after the last verified block are synced again. It reverts no block. The engine must be
// idle, and is useless afterwards.
func (e *Engine) Rewind(ctx context.Context) error {
	if !e.Ahead() {
		return nil
	}
	status := e.Status()
	lastWithBlock, err := e.deps.DB.LastAppliedBlock(ctx)
	if err != nil {
		return err
	}
	if err := e.revert(ctx, max(lastWithBlock, e.genesis)); err != nil {
		return err
	}
	to := max(min(lastWithBlock, status.Verified), e.genesis)
	current := max(status.Current, e.genesis)
	e.deps.Log.Warn("layers of the future rewound", "from", status.Processed, "to", to)
	// The marks of processed layers are cleared last, so that the rewind is repeated after a crash.
	return e.deps.DB.Write(ctx, func(tx db.Queries) error {
		return tx.Rewind(ctx, to, current, e.params.Epoch(current))
	})
}
