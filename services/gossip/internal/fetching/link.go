package fetching

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxOpenRequests is the number of open requests of one protocol to one peer. It is far below the queues of
// go-spacemesh, so that its rate limits delay requests but do not drop them.
const maxOpenRequests = 16

// link has what is known about a connected peer, and its share of each bounded resource.
type link struct {
	id     peer.ID
	name   string          // the id as Network has it
	ctx    context.Context //nolint:containedctx // ends when the peer is gone
	cancel context.CancelFunc
	// memory and disk are held by what it has sent, until that is validated.
	memory, disk *byteQuota

	// descending has a lock for long chains of ballots (true), and one for the others, on which those may depend.
	descending map[bool]chan struct{}
	tolerated  atomic.Int64

	lanes  map[string]*lane
	queues map[wire.Hint]*queue
	// dependencies is the number of objects that are fetched because its messages name them.
	dependencies int
	answered     bool // its last request succeeded
	suspect      bool // a request took too long, and is being repeated
	faults       int
	lastFault    time.Time
}

// lane has the requests of one protocol to one peer.
type lane struct {
	slots chan struct{}
	// open has the times at which the open requests were sent, in order.
	open []time.Time
	// took is the moving average of the durations of requests, of which the last ended at sampled.
	took    time.Duration
	sampled time.Time
	// asked is the time at which an object was last queued for it.
	asked time.Time
	// failed is the time at which a request last failed.
	failed time.Time
}

// lane returns the lane of a protocol. The caller holds the lock.
func (l *link) lane(protocol string) *lane {
	if l.lanes[protocol] == nil {
		// What a server does not serve within one interval would only wait in its queue, in the way of other nodes.
		slots := min(peer.ServerRate(protocol).Requests, maxOpenRequests)
		l.lanes[protocol] = &lane{slots: make(chan struct{}, slots)}
	}
	return l.lanes[protocol]
}

// acquire waits until the lane has room for a request.
func (n *lane) acquire(ctx context.Context) error {
	select {
	case n.slots <- struct{}{}:
		return nil
	case <-ctx.Done():
		return context.Cause(ctx)
	}
}

func (n *lane) release() { <-n.slots }

// removeOpen removes an open request. The caller holds the lock.
func (n *lane) removeOpen(sent time.Time) {
	i := slices.Index(n.open, sent)
	n.open = slices.Delete(n.open, i, i+1)
}

// sample records the duration of a request. The caller holds the lock.
func (n *lane) sample(took time.Duration) {
	if n.sampled.IsZero() {
		n.took = took
	}
	n.took += (took - n.took) / 4
	n.sampled = time.Now()
}

// isSlowerThan reports whether a request would take longer than limit. Past durations count only for some time, so that
// a peer that was slow is tried again. The caller holds the lock.
func (n *lane) isSlowerThan(limit time.Duration, now time.Time) bool {
	taken := cap(n.slots) == 1 && now.Sub(n.asked) < time.Second // its one turn of this second
	recently := 100 * limit
	failedRecently := now.Sub(n.failed) < recently
	slowNow := len(n.open) > 0 && now.Sub(n.open[0]) > limit
	slowRecently := n.took > limit && now.Sub(n.sampled) < recently
	return taken || failedRecently || slowNow || slowRecently
}
