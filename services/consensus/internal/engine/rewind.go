package engine

import (
	"context"

	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Ahead reports whether layers of the future count as processed, and Rewind can undo that. It cannot if they have
// blocks: those are signed, and it is more likely that the clock is behind now.
func (p *Progress) Ahead() bool {
	s := p.Status()
	return s.Processed > max(s.Current, p.genesis) && s.LastBlock <= s.Current
}

// Rewind undoes the progress of a clock that was ahead, if there is any. Some of the layers that it took for empty have
// happened since, so that all after the last verified block are synced again. It reverts no block. The engine must be
// idle, and is useless afterwards.
func (p *Progress) Rewind(ctx context.Context) error {
	if !p.Ahead() {
		return nil
	}
	s := p.Status()
	block, err := p.deps.DB.LastAppliedBlock(ctx)
	if err != nil {
		return err
	}
	if err := p.revert(ctx, max(block, p.genesis)); err != nil {
		return err
	}
	to := max(min(block, s.Verified), p.genesis)
	present := max(s.Current, p.genesis)
	p.deps.Log.Warn("layers of the future rewound", "from", s.Processed, "to", to)
	// The marks go last: after a crash, they have this repeated.
	return p.deps.DB.Write(ctx, func(tx db.Queries) error {
		return tx.Rewind(ctx, to, present, p.params.Epoch(present))
	})
}
