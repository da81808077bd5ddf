package fetching

import (
	"context"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// A peer can make up trees of ATXs of any size. So its messages add no dependencies above maxDependencies, nor
	// above minDependencies while maxObjects are fetched in all.
	minDependencies, maxDependencies, maxObjects = 64, 1 << 13, 1 << 15
	// maxDuration limits the work for one object, in case that objects wait for each other.
	maxDuration = 10 * time.Minute
)

// need is what a caller knows about an object that it needs.
type need struct {
	key
	holders []peer.ID
	// sender sent what depends on the object, through depth objects; nil if nothing does.
	sender *link
	depth  int
	// copy was received before, and is validated first. It does not count against memory.
	copy *delivery
}

// object is the work for one key, for all callers that wait for it.
type object struct {
	*search
	need    need
	cancel  context.CancelFunc
	done    chan struct{} // closed when outcome is set
	outcome contract.FetchOutcome

	// tried has the checksums of the copies that were validated.
	tried []uint64

	// The lock of the Fetcher guards the fields below.
	callers int
	stored  time.Time // of a large set, which lingers
}

// join returns the object for a need, and starts to fetch it unless another caller has. The caller must leave it. The
// object is nil for a dependency above a limit, and after the Fetcher has stopped.
func (f *Fetcher) join(n *need) *object {
	f.mu.Lock()
	defer f.mu.Unlock()
	o := f.objects[n.key]
	if o == nil {
		if f.ctx.Err() != nil {
			return nil
		}
		if n.sender != nil && !f.admitDependency(n) {
			return nil
		}
		ctx, cancel := context.WithTimeout(f.ctx, maxDuration)
		o = &object{search: newSearch(n.key), need: *n, cancel: cancel, done: make(chan struct{})}
		f.objects[n.key] = o
		f.working.Spawn(func() { f.obtain(ctx, o) })
	}
	o.addHolders(n.holders)
	o.callers++
	o.unwanted = false
	return o
}

// admitDependency counts a dependency against the share of its sender, unless that is used up. The caller holds the
// lock.
func (f *Fetcher) admitDependency(n *need) bool {
	share := maxDependencies
	if len(f.objects) >= maxObjects {
		share = minDependencies
	}
	if n.sender.dependencies >= share {
		return false
	}
	n.sender.dependencies++
	return true
}

// await returns the outcome of an object; FetchFailed if ctx ends before it has one.
func (o *object) await(ctx context.Context) contract.FetchOutcome {
	select {
	case <-o.done:
	case <-ctx.Done():
	}
	select {
	case <-o.done:
		return o.outcome
	default:
		return contract.FetchFailed
	}
}

// leave ends the work with its last caller, except for what can take longer than any caller waits: a large set, and a
// ballot that is a dependency, below which there may be a long chain. That still counts against its sender's share.
func (f *Fetcher) leave(o *object) {
	f.mu.Lock()
	defer f.mu.Unlock()
	o.callers--
	o.unwanted = o.callers == 0
	mayLeadChain := o.kind == wire.HintBallot && o.need.sender != nil
	lengthy := o.isLargeSet || mayLeadChain
	if o.unwanted && !lengthy {
		f.remove(o)
	}
}

// remove ends the work for an object and forgets it, unless that was done before. The caller holds the lock.
func (f *Fetcher) remove(o *object) {
	o.cancel()
	if f.objects[o.key] != o {
		return
	}
	delete(f.objects, o.key)
	if o.need.sender != nil {
		o.need.sender.dependencies--
	}
}

// validateNoticingEviction returns the result of validate. If that lacks a set which was stored before it began, the
// set was evicted, and its lingering outcome is removed.
func (f *Fetcher) validateNoticingEviction(validate func() (validation.Result, error)) (validation.Result, error) {
	began := time.Now()
	r, err := validate()
	if lacksSet(r.Missing) {
		f.mu.Lock()
		defer f.mu.Unlock()
		o := f.objects[key{kind: wire.HintActiveSet, hash: r.Missing[0].Hash}]
		lingers := o != nil && !o.stored.IsZero()
		if lingers && !o.stored.After(began) {
			f.remove(o)
		}
	}
	return r, err
}

// obtain fetches an object, sets its outcome, and wakes its callers. The object is then forgotten, except for a large
// set that was stored, whose outcome lingers for a while.
func (f *Fetcher) obtain(ctx context.Context, o *object) {
	start := time.Now()
	o.outcome = f.validCopy(ctx, o)
	f.endSearch(o.search)
	remove := func() {
		f.mu.Lock()
		defer f.mu.Unlock()
		f.remove(o)
	}
	if o.isLargeSet && o.outcome == contract.FetchStored {
		// Ballots that were validated before the set was stored are about to request it.
		f.mu.Lock()
		o.stored = time.Now()
		f.mu.Unlock()
		time.AfterFunc(validationTimeout, remove)
	} else {
		remove()
	}
	f.deps.Finished(o.kind, o.outcome, time.Since(start))
	close(o.done)
}
