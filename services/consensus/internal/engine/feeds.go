package engine

import (
	"cmp"
	"context"
	"fmt"

	"github.com/smeshery/smeshery/pkg/atx"
)

// feedBatch is how many rows are read at a time.
const feedBatch = 5000

// Follow reads the feeds of the other services to their ends. A repeat is harmless:
// positions only grow, and the index ignores known entries.
func (e *Engine) Follow(ctx context.Context) error {
	if err := e.index.follow(ctx); err != nil {
		return err
	}
	return cmp.Or(e.followSuspects(ctx), e.followBlocks(ctx))
}

// followSuspects reads all of them, in a network that can have any.
func (e *Engine) followSuspects(ctx context.Context) error {
	if e.params.ATXVersionAt(e.params.Epoch(e.current())+1) == atx.Version1 {
		return nil
	}
	ids, err := e.deps.DB.Suspects(ctx)
	e.mu.Lock()
	defer e.mu.Unlock()
	for _, id := range ids {
		e.index.SetSuspect(id)
	}
	return err
}

func (e *Engine) followBlocks(ctx context.Context) error {
	e.feeding.Lock()
	defer e.feeding.Unlock()
	for {
		rows, err := e.deps.DB.BlocksAfter(ctx, e.blocksRead, feedBatch)
		if err != nil {
			return err
		}
		e.mu.Lock()
		for i := range rows {
			e.blocksRead = rows[i].Seq
			e.tortoise.OnBlock(rows[i].Vote())
			e.adoptAwaited(rows[i].Layer)
		}
		e.mu.Unlock()
		if len(rows) < feedBatch {
			return nil
		}
	}
}

// skipBlocks moves to the end of the feed of blocks, before restore reads them. The tortoise gets
// one that is stored meanwhile twice, which is harmless.
func (e *Engine) skipBlocks(ctx context.Context) error {
	end, err := e.deps.DB.LastBlock(ctx)
	if err != nil {
		return fmt.Errorf("position in the feed of blocks: %w", err)
	}
	e.blocksRead = end.Seq
	return nil
}
