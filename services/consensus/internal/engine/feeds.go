package engine

import (
	"cmp"
	"context"
	"fmt"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// feedBatch is how many rows are read at a time.
const feedBatch = 5000

// Follow reads the feeds of the other services to their ends. A repeat is harmless:
// positions only grow, and the index ignores known entries.
func (e *Engine) Follow(ctx context.Context) error {
	ends, err := e.deps.DB.FeedEnds(ctx)
	if err != nil {
		return err
	}
	if e.index.isBehind(ends) {
		if err := e.index.follow(ctx); err != nil {
			return err
		}
	}
	return cmp.Or(e.followSuspects(ctx), e.followBlocks(ctx, ends.Blocks))
}

// isBehind reports whether the index has yet to read its feeds to these ends.
func (x *Index) isBehind(ends db.FeedEnds) bool {
	x.feedMu.Lock()
	defer x.feedMu.Unlock()
	return x.atxsRead < ends.ATXs || x.maliciousRead < ends.Malicious
}

// followSuspects marks all identities in the index that activation suspects. Only ATXs of version 2 cause any.
func (e *Engine) followSuspects(ctx context.Context) error {
	if e.params.ATXVersionAt(e.params.Epoch(e.currentLayer())+1) == atx.Version1 {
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

// followBlocks gives new blocks to the tortoise, until their feed is read to the position end.
func (e *Engine) followBlocks(ctx context.Context, end int64) error {
	e.feedMu.Lock()
	defer e.feedMu.Unlock()
	for e.blocksRead < end {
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
			break
		}
	}
	return nil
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

// rereadBlocks resets the position in the feed of blocks: positions in an older backup
// are lower than those that were read.
func (e *Engine) rereadBlocks() {
	e.feedMu.Lock()
	defer e.feedMu.Unlock()
	e.blocksRead = 0
}
