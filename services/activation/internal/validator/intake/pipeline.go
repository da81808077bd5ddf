package intake

import (
	"context"
	"maps"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/platform/store"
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
	before := p.last
	p.last = done
	p.mu.Unlock()

	entries, err := p.intake.prepare(ctx, items)
	var view *View
	pending := arrange(entries, p.intake.rules.Params.Golden)
	if err == nil && !slices.ContainsFunc(pending, func(e *entry) bool { return e.msg.V1 == nil }) {
		view, err = p.intake.load(ctx, p.intake.db, pending)
	}
	<-before
	if err == nil {
		err = p.intake.handle(ctx, view, pending, current)
	}
	if err != nil {
		return nil, err
	}
	return outcomesOf(entries), nil
}

// reload returns the view that was read early for ATXs of version 1, unless there is none, or what was stored since
// concerns them. Such ATXs depend only on rows of their own identities, and on the ATXs that they name.
func (in *Intake) reload(ctx context.Context, early *View, pending []*entry) (*View, error) {
	if early != nil {
		nodes := store.Column(pending, func(e **entry) wire.NodeID { return (*e).msg.NodeID() })
		touched := false
		l := db.NewLoader()
		l.Touched(early.heads, slices.Collect(maps.Keys(early.rows.atxs)), nodes, func() { touched = true })
		heads, err := l.Run(ctx, in.db)
		if err != nil || !touched && heads.Malicious == early.heads.Malicious {
			early.heads = heads
			return early, err
		}
	}
	return in.load(ctx, in.db, pending)
}
