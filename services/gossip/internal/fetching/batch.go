package fetching

import (
	"io"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
)

// queue has the searches that wait for a request to one peer. All are of one kind, because a response names its
// objects only by their hashes.
type queue struct {
	waiting []*search
	full    actor.Signal // notified when so many wait that the batch is sent at once
}

// enqueue has a peer asked for an object. The search gets one delivery for it. The caller holds the lock.
func (f *Fetcher) enqueue(l *link, s *search) {
	lane := l.lane(s.protocol)
	lane.asked = time.Now()
	q := l.queues[s.kind]
	if q == nil {
		q = new(queue)
		l.queues[s.kind] = q
		f.working.Spawn(func() { f.dispatch(l, lane, s.kind, q) })
	}
	q.waiting = append(q.waiting, s)
	if len(q.waiting) >= f.cfg.QueueSize {
		q.full.Notify()
	}
}

// dispatch sends the requests of a queue as its lane has room for them, and removes it when it is empty.
func (f *Fetcher) dispatch(l *link, n *lane, kind wire.Hint, q *queue) {
	_ = q.full.Sleep(l.ctx, f.cfg.BatchTimeout) // acquire fails if the peer is gone
	for more := true; more; {
		err := n.acquire(l.ctx)
		var batch []*search
		batch, more = f.takeBatch(l, kind, q)
		if err != nil {
			f.distribute(l, batch, nil, errGone)
			continue
		}
		f.working.Spawn(func() {
			defer n.release()
			switch {
			case len(batch) == 0: // its searches have ended meanwhile
			case kind == wire.HintActiveSet:
				f.requestSet(l, batch[0])
			default:
				f.request(l, batch)
			}
		})
	}
}

// takeBatch removes the searches of one request from a queue, and the queue from its link if that was the last.
func (f *Fetcher) takeBatch(l *link, kind wire.Hint, q *queue) (batch []*search, more bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	size := f.cfg.BatchSize
	if kind == wire.HintActiveSet {
		size = 1
	}
	for len(q.waiting) > 0 && len(batch) < size {
		s := q.waiting[0]
		if slices.ContainsFunc(batch, func(other *search) bool { return other.hash == s.hash }) {
			break // a response has each hash once
		}
		q.waiting = q.waiting[1:]
		if !s.ended {
			batch = append(batch, s)
		}
	}
	if len(q.waiting) == 0 {
		delete(l.queues, kind)
	}
	return batch, len(q.waiting) > 0
}

// maxBatchBytes limits the response to a batch. It is several times the largest object that is not an active set.
const maxBatchBytes = 32 << 20

func requestOf(batch []*search) *wire.RequestBatch {
	r := new(wire.RequestBatch)
	for _, s := range batch {
		r.Requests = append(r.Requests, wire.RequestMessage{Hint: s.kind, Hash: s.hash})
	}
	r.ID = r.BatchID()
	return r
}

// request sends one batch, and passes on what the peer sent. Objects that do not fit together are requested in halves,
// of the same peer: a liar only adds to its own work.
func (f *Fetcher) request(l *link, batch []*search) {
	var items []wire.ResponseMessage
	requested := requestOf(batch)
	protocol := batch[0].protocol
	start := time.Now()
	size, err := f.send(l.ctx, l, call{
		protocol: protocol, request: codec.MustEncode(requested), limit: 2 * maxBatchBytes, memory: l.memory,
		read: func(response io.Reader) (err error) {
			items, err = fetch.ReadBatch(response, requested, maxBatchBytes)
			return err
		},
	})
	if err != nil {
		items = nil
	}
	// Only the objects keep their memory until they are validated. The rest of the response is released now.
	for _, item := range items {
		size -= int64(len(item.Data))
	}
	l.memory.release(size)
	f.mu.Lock()
	l.lane(protocol).recordResult(time.Since(start), len(items) > 0, err)
	wanted := slices.ContainsFunc(batch, func(s *search) bool { return !s.ended })
	f.mu.Unlock()
	tooLargeTogether := len(batch) > 1 && neverFits(err)
	if tooLargeTogether && wanted {
		half := len(batch) / 2
		f.request(l, batch[:half])
		f.request(l, batch[half:])
		return
	}
	f.distribute(l, batch, items, err)
}

// recordResult records how a request for objects went. The caller holds the lock.
func (n *lane) recordResult(took time.Duration, delivered bool, err error) {
	if err != nil {
		n.failed = time.Now()
	} else if delivered { // an empty response is quick, and says nothing about the peer's speed
		n.sample(took)
	}
}

// distribute gives each search of a batch its delivery: the copy, the error of the request, or errAbsent. It counts
// against a holder that an object is absent.
func (f *Fetcher) distribute(l *link, batch []*search, items []wire.ResponseMessage, err error) {
	if err != nil {
		f.deps.Log.Debug("fetching objects failed", telemetry.KeyPeer, l.id, "count", len(batch), telemetry.KeyErr, err)
	}
	for _, s := range batch {
		d := delivery{from: l, err: err}
		if i := slices.IndexFunc(items, func(m wire.ResponseMessage) bool { return m.Hash == s.hash }); i >= 0 {
			d.data = items[i].Data
		} else if err == nil {
			d.err = errAbsent
			if f.isHolder(l, s) {
				f.reportWithheld(l, s.key)
			}
		}
		f.deliver(s, d)
	}
}
