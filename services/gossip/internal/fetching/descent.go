package fetching

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxChain limits the hashes of a descent. A longer chain takes several, each of which stores its lowest part.
const maxChain = 1 << 16

// firstDepth is the depth of the direct dependencies of a message or an object.
const firstDepth = 1

// maxDepth returns the length up to which a chain of dependencies waits in memory. Honest ATXs form chains of one for
// each epoch, thousands at a time. A ballot can have megabytes.
func maxDepth(kind wire.Hint) int {
	if kind == wire.HintBallot {
		return 8
	}
	return 256
}

// descend fetches the rest of a long chain. That continues after ctx has ended, or each attempt would begin at the top
// and store nothing. A peer causes one descent of a kind at a time.
func (f *Fetcher) descend(ctx context.Context, sender *link, top key) contract.FetchOutcome {
	// Ballots have a lock of their own, because their descent may wait for a descent of ATXs.
	lock := sender.descending[top.kind == wire.HintBallot]
	select {
	case lock <- struct{}{}:
	case <-ctx.Done():
		return contract.FetchFailed
	}
	outcome := make(chan contract.FetchOutcome, 1)
	f.working.Spawn(func() {
		defer func() { <-lock }()
		outcome <- f.walk(sender, top)
	})
	select {
	case o := <-outcome:
		return o
	case <-ctx.Done():
		return contract.FetchFailed
	}
}

// step is an object of a chain that waits for those below it.
type step struct {
	key
	lacked lackHistory
}

// walk fetches a chain of objects of one kind, depth first: it goes down until an object can be stored, and then stores
// the objects that have waited for it. It holds only hashes on its way down, and requests each object again on its way
// up.
func (f *Fetcher) walk(sender *link, top key) (outcome contract.FetchOutcome) {
	waiting := map[key]bool{top: true}
	chain := []step{{key: top}}
	for len(chain) > 0 {
		lowest := &chain[len(chain)-1]
		var missing []validation.Missing
		outcome, missing = f.trySendersCopy(sender, lowest.key)
		if outcome == contract.FetchStored {
			delete(waiting, lowest.key)
			chain = chain[:len(chain)-1]
			continue
		}
		if !lowest.lacked.recordIfNew(missing) {
			return outcome
		}
		next := key{kind: missing[0].Hint, hash: missing[0].Hash}
		switch {
		case next.kind != top.kind: // no part of the chain, so it is fetched in the usual way
			others := slices.DeleteFunc(missing, func(m validation.Missing) bool { return m.Hint == top.kind })
			outcome = f.fetchDependencies(sender.ctx, sender, top.kind, firstDepth, others)
			if outcome != contract.FetchStored {
				return outcome
			}
		case waiting[next]: // the chain is a cycle
			return contract.FetchRejected
		case len(chain) == maxChain: // forget the upper half, which is found again from the top
			clear(waiting)
			chain[0].lacked = nil
			chain = append(slices.Delete(chain, 1, maxChain/2), step{key: next})
		default:
			waiting[next] = true
			chain = append(chain, step{key: next})
		}
	}
	return outcome
}

// trySendersCopy has the sender's copy of an object validated. No other peer is asked, because its copy might lead to a
// chain that it invents.
func (f *Fetcher) trySendersCopy(sender *link, k key) (contract.FetchOutcome, []validation.Missing) {
	ctx, cancel := context.WithTimeout(sender.ctx, maxDuration)
	defer cancel()
	s := newSearch(k)
	s.holders = []peer.ID{sender.id}
	s.holdersOnly = true
	defer f.endSearch(s)
	delivered, ok := f.nextCopy(ctx, s)
	if !ok {
		return contract.FetchFailed, nil
	}
	defer delivered.release()
	result, err := f.submit(ctx, k, delivered)
	if err != nil {
		return contract.FetchFailed, nil
	}
	return f.judgeCopy(delivered.from, offence{k, delivered.checksum(f.seed)}, result), result.Missing
}
