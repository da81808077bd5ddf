package fetching

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxDepth limits chains of dependencies. ATXs form the longest: one for each epoch.
	maxDepth = 256
	// maxObjects is the number of objects above which no dependencies are added: a peer can make up
	// trees of ATXs of any size.
	maxObjects = 1 << 14
	// maxCopies is the number of peers whose copy of an object is validated.
	maxCopies = 3
	// maxRounds is how often peers are asked again after requests to all of them failed.
	maxRounds = 5
	// maxDuration limits the work for one object, in case that objects wait for each other.
	maxDuration = 10 * time.Minute
)

// delivery is an object as a peer sent it, or no object if no peer has it.
type delivery struct {
	peer peer.ID
	data []byte
}

// object is a requested hash, for all callers that wait for it.
type object struct {
	kind   wire.Hint
	hash   wire.Hash32
	depth  int
	cancel context.CancelFunc

	deliveries chan delivery // one for each time that the hash is queued
	done       chan struct{} // closed when outcome is set
	outcome    contract.FetchOutcome

	// The lock of the Fetcher is for all below.
	callers int
	absent  map[peer.ID]bool // peers that do not have it, or sent an invalid one
	failed  map[peer.ID]bool // peers whose last request failed
	crowded bool             // one of those requests failed with errCrowded
}

// join returns the object for a hash, which the caller must leave. It is nil for a
// dependency above a limit, and after the Fetcher has stopped.
func (f *Fetcher) join(kind wire.Hint, hash wire.Hash32, depth int) *object {
	f.mu.Lock()
	defer f.mu.Unlock()
	o := f.objects[hash]
	if o == nil {
		if depth > maxDepth || depth > 0 && len(f.objects) >= maxObjects || f.ctx.Err() != nil {
			return nil
		}
		ctx, cancel := context.WithTimeout(f.ctx, maxDuration)
		o = &object{
			kind: kind, hash: hash, depth: depth, cancel: cancel,
			deliveries: make(chan delivery, 1), done: make(chan struct{}),
			absent: make(map[peer.ID]bool), failed: make(map[peer.ID]bool),
		}
		f.objects[hash] = o
		f.working.Spawn(func() { f.obtain(ctx, o) })
	}
	o.callers++
	return o
}

func (f *Fetcher) leave(o *object) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if o.callers--; o.callers == 0 {
		o.cancel()
		f.remove(o)
	}
}

// remove forgets an object, unless a new one has its hash. The caller holds the lock.
func (f *Fetcher) remove(o *object) {
	if f.objects[o.hash] == o {
		delete(f.objects, o.hash)
		f.queue.Finish(o.hash)
	}
}

// obtain sets the outcome of an object.
func (f *Fetcher) obtain(ctx context.Context, o *object) {
	o.outcome = f.validCopy(ctx, o)
	f.mu.Lock()
	f.remove(o)
	select {
	case d := <-o.deliveries: // it arrived after the last caller had left
		f.memory.Release(int64(len(d.data)))
	default:
	}
	f.mu.Unlock()
	o.cancel()
	f.deps.Finished(o.kind, o.outcome)
	close(o.done)
}

// validCopy requests the object from peers until its owner has stored it.
func (f *Fetcher) validCopy(ctx context.Context, o *object) (outcome contract.FetchOutcome) {
	for range maxCopies {
		d, ok := f.download(ctx, o)
		if !ok {
			return outcome
		}
		result, err := f.submit(ctx, o, d)
		f.memory.Release(int64(len(d.data)))
		switch {
		case err != nil, len(result.Missing) > 0:
			return contract.FetchFailed
		case result.Action == validation.Accept:
			return contract.FetchStored
		case result.Action == validation.Reject:
			outcome = contract.FetchRejected
			f.deps.Network.Disconnect(d.peer.String(), result.Rule)
		}
		f.mu.Lock()
		o.absent[d.peer] = true
		f.mu.Unlock()
	}
	return outcome
}

// download queues the hash until a peer has sent the object. ok is false if no peer has it.
func (f *Fetcher) download(ctx context.Context, o *object) (d delivery, ok bool) {
	for rounds := 0; rounds < maxRounds; {
		f.enqueue(o)
		select {
		case d := <-o.deliveries:
			if d.peer != "" {
				return d, true
			}
		case <-ctx.Done():
			return delivery{}, false
		}
		retry, crowded := f.mayRetry(o)
		if !retry || actor.Sleep(ctx, f.cfg.RetryDelay) != nil {
			return delivery{}, false
		}
		if !crowded { // a slow owner is no reason to abort
			rounds++
		}
	}
	return delivery{}, false
}

func (f *Fetcher) enqueue(o *object) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.objects[o.hash] != o {
		return // its last caller has left
	}
	f.queue.Finish(o.hash)
	if f.queue.Add(o.hash, o.kind) {
		signal(f.full)
	}
	signal(f.queued)
}

// mayRetry reports whether some requests failed, and whether one had to wait for memory. It allows
// to send them again.
func (f *Fetcher) mayRetry(o *object) (retry, crowded bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	retry, crowded = len(o.failed) > 0, o.crowded
	clear(o.failed)
	o.crowded = false
	return retry, crowded
}

// deliver passes an object on. If a late response has brought a second copy, it is dropped.
func (f *Fetcher) deliver(o *object, d delivery) {
	select {
	case o.deliveries <- d:
	default:
		f.memory.Release(int64(len(d.data)))
	}
}
