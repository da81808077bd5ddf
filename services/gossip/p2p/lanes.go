package p2p

import (
	"context"
	"slices"
	"sync"
	"time"

	libpeer "github.com/libp2p/go-libp2p/core/peer"

	"github.com/smeshery/smeshery/internal/contract"
)

const (
	// maxWait is for how long a message waits in lanes. After that it is ignored.
	maxWait = time.Minute
	// placeBytes is the size for which a message occupies a further place in a lane, because the queues
	// of owners also have limits in bytes.
	placeBytes = 32 << 10
)

// width is the number of places in a lane: the part of the queue and of the workers of a topic's owner
// that one peer can occupy.
func width(topic contract.GossipTopic) int {
	switch topic {
	case contract.TopicATX, contract.TopicTransaction: // validated in batches
		return 512
	case contract.TopicMalfeasance:
		return 64
	case contract.TopicProposal: // they share a transaction; consensus has 128 workers
		return 32
	default:
		return 8
	}
}

// lanes limits how many messages of one topic each peer has in validation (docs/design/consensus.md). Further ones wait
// in the peer's lane. Gossip passes on only the first copy of a message, so that a peer could delay messages of
// others by delivering them first. Therefore a message waits in the lanes of all peers that delivered it.
type lanes struct {
	width     int
	connected func(libpeer.ID) bool

	mu      sync.Mutex
	peers   map[libpeer.ID]*lane
	waiting map[string]*waiter // by message id
}

type lane struct {
	used  int
	queue []*waiter
}

type waiter struct {
	places  int
	senders []libpeer.ID
	// queuedIn is the number of lanes in which it waits; 0 once it has left.
	queuedIn int
	// admitted receives the peer whose lane has room, and is closed if all senders are disconnected.
	admitted chan libpeer.ID
}

func newLanes(width int, connected func(libpeer.ID) bool) *lanes {
	return &lanes{
		width: width, connected: connected, peers: make(map[libpeer.ID]*lane), waiting: make(map[string]*waiter),
	}
}

// do calls validate with the first sender of a message whose lane has room. It does not if the message waits
// too long, or its senders disconnect meanwhile: what they leave behind must not occupy the owner.
func (l *lanes) do(ctx context.Context, from libpeer.ID, id string, size int, validate func(sender libpeer.ID)) {
	w := &waiter{places: 1 + size/placeBytes, admitted: make(chan libpeer.ID, 1)}
	l.mu.Lock()
	l.waiting[id] = w
	l.enqueue(from, w)
	l.mu.Unlock()

	ctx, cancel := context.WithTimeout(ctx, maxWait)
	defer cancel()
	stop := context.AfterFunc(ctx, func() { l.expire(w) })
	sender, ok := <-w.admitted
	stop()
	l.mu.Lock()
	delete(l.waiting, id)
	l.mu.Unlock()
	if ok {
		defer l.release(sender, w.places)
		validate(sender)
	}
}

// duplicate records that a peer delivered a message that is known.
func (l *lanes) duplicate(from libpeer.ID, id string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	w := l.waiting[id]
	stillWaits := w != nil && w.queuedIn > 0
	if stillWaits && !slices.Contains(w.senders, from) {
		l.enqueue(from, w)
	}
}

// enqueue admits a message at once if the peer's lane has room, and otherwise queues it there. The caller holds the
// lock.
func (l *lanes) enqueue(p libpeer.ID, w *waiter) {
	own := l.peers[p]
	if own == nil {
		own = new(lane)
		l.peers[p] = own
	}
	if own.used < l.width { // so its queue is empty
		own.admit(p, w)
		return
	}
	w.senders = append(w.senders, p)
	w.queuedIn++
	own.queue = append(own.queue, w)
}

func (own *lane) admit(p libpeer.ID, w *waiter) {
	own.used += w.places
	w.queuedIn = 0
	w.admitted <- p
}

func (l *lanes) expire(w *waiter) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if w.queuedIn > 0 {
		w.queuedIn = 0
		close(w.admitted)
	}
}

// release frees places in a peer's lane for the messages that wait there.
func (l *lanes) release(p libpeer.ID, places int) {
	connected := l.connected(p)
	l.mu.Lock()
	defer l.mu.Unlock()
	own := l.peers[p]
	own.used -= places
	for own.used < l.width && len(own.queue) > 0 {
		w := own.queue[0]
		own.queue = own.queue[1:]
		switch {
		case w.queuedIn == 0: // it has expired, or another lane has admitted it
		case connected:
			own.admit(p, w)
		default: // the peer has left, so the message only waits in the lanes of its other senders
			w.queuedIn--
			if w.queuedIn == 0 {
				close(w.admitted)
			}
		}
	}
	if own.used == 0 {
		delete(l.peers, p)
	}
}
