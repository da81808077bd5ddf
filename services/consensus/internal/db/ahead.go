package db

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
)

// DigestsAhead is a DigestSource that reads the next range of layers while its caller works on one. So Postgres and the
// tortoise have a core each. It is for one goroutine, and for layers that get no ballots meanwhile.
type DigestsAhead struct {
	source  DigestSource
	readers *actor.Group
	ctx     context.Context //nolint:containedctx // of the readers, which outlive a call
	// next is nil before the first call.
	next *digestRange
}

// digestRange has the digests of some layers once done is closed.
type digestRange struct {
	from, to wire.LayerID
	done     chan struct{}
	rows     []Digest
	err      error
}

// ReadAhead returns a source that reads until ctx ends, or Stop is called. The other source must be safe for concurrent
// use, which a transaction is not.
func ReadAhead(ctx context.Context, source DigestSource) *DigestsAhead {
	readers, ctx := actor.NewGroup(ctx)
	return &DigestsAhead{source: source, readers: readers, ctx: ctx}
}

// Stop returns when nothing is being read any more.
func (a *DigestsAhead) Stop() { a.readers.Stop() }

// Digests implements DigestSource. It expects the next call to ask for as many layers after these.
func (a *DigestsAhead) Digests(_ context.Context, from, to wire.LayerID) ([]Digest, error) {
	wanted := a.next
	wasExpected := wanted != nil && wanted.from == from && wanted.to == to
	if !wasExpected {
		wanted = a.start(from, to)
	}
	a.next = a.start(to+1, to+1+(to-from))
	<-wanted.done
	return wanted.rows, wanted.err
}

func (a *DigestsAhead) start(from, to wire.LayerID) *digestRange {
	r := &digestRange{from: from, to: to, done: make(chan struct{})}
	a.readers.Spawn(func() {
		defer close(r.done)
		r.err = actor.Safely(func() (err error) {
			r.rows, err = a.source.Digests(a.ctx, from, to)
			return err
		})
	})
	return r
}
