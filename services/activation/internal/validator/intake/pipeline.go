package intake

import (
	"context"
	"sync"

	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PipelineDepth is the number of batches that a Pipeline works on at a time.
const PipelineDepth = 2

// Pipeline handles batches that may build on each other. The signatures of one are verified while
// the one before it waits for the database, and it never overtakes that one.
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
	<-before
	if err != nil {
		return nil, err
	}
	return p.intake.finish(ctx, entries, current)
}
