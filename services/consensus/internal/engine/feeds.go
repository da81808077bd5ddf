package engine

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

// positions are the last rows that were read of each feed.
type positions struct{ atxs, malicious, blocks int64 }

// feedBatch is how many rows are read at a time.
const feedBatch = 5000

// Follow reads the feeds of the other services to their ends. A repeat is harmless:
// positions only grow, and the index ignores known entries.
func (e *Engine) Follow(ctx context.Context) error {
	e.feeding.Lock()
	defer e.feeding.Unlock()
	if err := e.followMalicious(ctx); err != nil {
		return err
	}
	if err := e.followATXs(ctx); err != nil {
		return err
	}
	return e.followBlocks(ctx)
}

func (e *Engine) followATXs(ctx context.Context) error {
	for {
		rows, err := e.deps.DB.ATXsAfter(ctx, e.positions.atxs, feedBatch)
		if err != nil {
			return err
		}
		e.mu.Lock()
		for i := range rows {
			e.onATX(&rows[i])
		}
		e.mu.Unlock()
		if err := e.reportATXs(ctx, rows); err != nil {
			return err
		}
		if len(rows) < feedBatch {
			return nil
		}
	}
}

// onATX adds an ATX to the index and the tortoise. The lock is held.
func (e *Engine) onATX(a *activation.ATX) {
	e.positions.atxs = a.Seq
	entry := cacheEntry(a)
	if !e.index.Add(a.TargetEpoch(), entry) {
		return
	}
	if err := e.tortoise.OnATX(a.TargetEpoch(), countedATX(&entry)); err != nil {
		e.deps.Log.Warn("ATX weight not counted", telemetry.KeyATX, a.ID, telemetry.KeyErr, err)
	}
}

func (e *Engine) followMalicious(ctx context.Context) error {
	for {
		rows, err := e.deps.DB.MaliciousAfter(ctx, e.positions.malicious, feedBatch)
		if err != nil {
			return err
		}
		e.mu.Lock()
		for _, m := range rows {
			e.positions.malicious = m.Seq
			e.index.SetMalicious(m.Node)
			e.tortoise.OnMalfeasance(m.Node)
		}
		e.mu.Unlock()
		if len(rows) < feedBatch {
			return nil
		}
	}
}

func (e *Engine) followBlocks(ctx context.Context) error {
	for {
		rows, err := e.deps.DB.BlocksAfter(ctx, e.positions.blocks, feedBatch)
		if err != nil {
			return err
		}
		e.mu.Lock()
		for i := range rows {
			e.positions.blocks = rows[i].Seq
			e.mesh.Seen(rows[i].Layer)
			e.tortoise.OnBlock(rows[i].Vote())
			e.adoptAwaited(rows[i].Layer)
		}
		e.mu.Unlock()
		if len(rows) < feedBatch {
			return nil
		}
	}
}

// skipTo reads the feeds to their ends into the index alone; restore fills the tortoise.
// The lock is held.
func (e *Engine) skipTo(ctx context.Context) (malicious []wire.NodeID, err error) {
	// Blocks first: the tortoise gets one that is stored meanwhile twice, which is
	// harmless.
	end, err := e.deps.DB.LastBlock(ctx)
	if err != nil {
		return nil, fmt.Errorf("position in the feed of blocks: %w", err)
	}
	e.positions.blocks = end.Seq
	for {
		rows, err := e.deps.DB.MaliciousAfter(ctx, e.positions.malicious, feedBatch)
		if err != nil {
			return nil, err
		}
		for _, m := range rows {
			e.positions.malicious = m.Seq
			e.index.SetMalicious(m.Node)
			malicious = append(malicious, m.Node)
		}
		if len(rows) < feedBatch {
			break
		}
	}
	for {
		rows, err := e.deps.DB.ATXsAfter(ctx, e.positions.atxs, feedBatch)
		if err != nil {
			return nil, err
		}
		for i := range rows {
			e.positions.atxs = rows[i].Seq
			e.index.Add(rows[i].TargetEpoch(), cacheEntry(&rows[i]))
		}
		if len(rows) < feedBatch {
			return malicious, nil
		}
	}
}
