package engine

import (
	"context"

	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Trusted returns the last layer that a trusted history decides; 0 if there is none.
func (e *Engine) Trusted() wire.LayerID {
	e.mu.RLock()
	defer e.mu.RUnlock()
	return e.tortoise.Trusted()
}

// Trust makes a history decide its layers, also after a restart. It may fail with tortoise.ErrContradiction.
func (e *Engine) Trust(ctx context.Context, h tortoise.History) error {
	e.processing.Lock()
	defer e.processing.Unlock()
	e.mu.RLock()
	err := e.tortoise.CheckHistory(&h)
	e.mu.RUnlock()
	if err != nil {
		return err
	}
	if err := e.deps.DB.Write(ctx, func(tx db.Queries) error { return tx.SetTrustedHistory(ctx, &h) }); err != nil {
		return err
	}
	e.mu.Lock()
	defer e.mu.Unlock()
	e.tortoise.Trust(h)
	return nil
}
