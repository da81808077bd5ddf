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
func (c *core) Follow(ctx context.Context) error {
	ends, err := c.deps.DB.FeedEnds(ctx)
	if err == nil && c.index.lacks(ends) {
		err = c.index.follow(ctx)
	}
	if err != nil {
		return err
	}
	return cmp.Or(c.followSuspects(ctx), c.followBlocks(ctx, ends.Blocks))
}

// lacks reports whether the index has yet to read its feeds to these ends.
func (x *Index) lacks(ends db.FeedEnds) bool {
	x.feeding.Lock()
	defer x.feeding.Unlock()
	return x.atxs < ends.ATXs || x.malicious < ends.Malicious
}

// followSuspects reads all of them, in a network that can have any.
func (c *core) followSuspects(ctx context.Context) error {
	if c.params.ATXVersionAt(c.params.Epoch(c.current())+1) == atx.Version1 {
		return nil
	}
	ids, err := c.deps.DB.Suspects(ctx)
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, id := range ids {
		c.index.SetSuspect(id)
	}
	return err
}

func (c *core) followBlocks(ctx context.Context, end int64) error {
	c.feeding.Lock()
	defer c.feeding.Unlock()
	for c.blocksRead < end {
		rows, err := c.deps.DB.BlocksAfter(ctx, c.blocksRead, feedBatch)
		if err != nil {
			return err
		}
		c.mu.Lock()
		for i := range rows {
			c.blocksRead = rows[i].Seq
			c.tortoise.OnBlock(rows[i].Vote())
			c.adoptAwaited(rows[i].Layer)
		}
		c.mu.Unlock()
		if len(rows) < feedBatch {
			break
		}
	}
	return nil
}

// skipBlocks moves to the end of the feed of blocks, before restore reads them. The tortoise gets
// one that is stored meanwhile twice, which is harmless.
func (c *core) skipBlocks(ctx context.Context) error {
	end, err := c.deps.DB.LastBlock(ctx)
	if err != nil {
		return fmt.Errorf("position in the feed of blocks: %w", err)
	}
	c.blocksRead = end.Seq
	return nil
}

// rereadBlocks resets the position in the feed of blocks: positions in an older backup
// are lower than those that were read.
func (c *core) rereadBlocks() {
	c.feeding.Lock()
	defer c.feeding.Unlock()
	c.blocksRead = 0
}
