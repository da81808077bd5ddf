package cluster

import (
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// Batch sends the writes of one reconciliation concurrently. It drops those above a limit, so that
// the next one decides on fresh data.
type Batch struct {
	group  actor.Group
	writes int
}

// Go starts a write.
func (b *Batch) Go(write func() error) {
	if b.writes == 0 {
		b.group.SetLimit(8)
	}
	b.writes++
	if b.writes <= 500 {
		b.group.Go(write)
	}
}

// Wait returns the first error, when all writes have ended.
func (b *Batch) Wait() error { return b.group.Wait() }
