package intake

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
)

// PipelineDepth is the number of batches that a Pipeline works on at a time.
const PipelineDepth = 3

// Pipeline handles batches that may build on each other. While one is written, the next ones verify their signatures
// and read their rows on other connections. None overtakes the one before it.
type Pipeline struct {
	intake *Intake

	mu   sync.Mutex
	last chan struct{} // closed when the latest batch is done
}

// Pipeline returns a new one, for one source of ATXs.
func (in *Intake) Pipeline() *Pipeline {
	p := &Pipeline{intake: in, last: make(chan struct{})}
	close(p.last)
	return p
}

// Handle is Intake.Handle, after all earlier calls.
func (p *Pipeline) Handle(ctx context.Context, items []Item, current wire.EpochID) ([]atx.Outcome, error) {
	done := make(chan struct{})
	defer close(done)
	p.mu.Lock()
	previousDone := p.last
	p.last = done
	p.mu.Unlock()

	entries, err := p.intake.decodeAndVerifySignatures(ctx, items)
	pending := dependencyOrder(entries, p.intake.rules.Params.Golden)
	var preloaded *View
	if err == nil && isOnlyVersion1(pending) {
		preloaded, err = p.intake.load(ctx, p.intake.db, pending)
	}

	<-previousDone // even after an error, so that the next batch does not overtake the previous one
	if err != nil {
		return nil, err
	}
	if err := p.intake.handle(ctx, preloaded, pending, current); err != nil {
		return nil, err
	}
	return outcomesOf(entries), nil
}

// loadUnlessFresh returns the preloaded view if nothing that was stored since then concerns its ATXs, and otherwise
// loads a new view.
func (in *Intake) loadUnlessFresh(ctx context.Context, q db.Batcher, preloaded *View, pending []*entry) (*View, error) {
	if preloaded == nil || !isOnlyVersion1(pending) {
		return in.load(ctx, q, pending)
	}
	ids := slices.Collect(maps.Keys(preloaded.rows.atxs))
	nodes := slicesx.Map(pending, func(e **entry) wire.NodeID { return (*e).msg.NodeID() })
	touched := false
	loader := db.NewLoader()
	loader.Touched(preloaded.heads, ids, nodes, func() { touched = true })
	heads, err := loader.Run(ctx, q)
	if err != nil {
		return nil, err
	}
	if touched || heads.Malicious != preloaded.heads.Malicious {
		return in.load(ctx, q, pending)
	}
	preloaded.heads = heads
	return preloaded, nil
}

// isOnlyVersion1 reports whether loadUnlessFresh can tell which rows concern the entries. ATXs of version 1 depend only
// on the rows of their own identities, and on the ATXs that they name.
func isOnlyVersion1(entries []*entry) bool {
	return !slices.ContainsFunc(entries, func(e *entry) bool { return e.msg.V1 == nil })
}
