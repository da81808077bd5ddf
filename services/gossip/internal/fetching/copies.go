package fetching

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/validation"
)

const (
	// maxCopies is the number of different copies of an object that are validated.
	maxCopies = 3
	// maxValidations is how often a copy is validated. A ballot needs the most: it lacks
	// other ballots, then its active set, then the ATXs in that.
	maxValidations = 5
	// dependencyTime is how many times longer than a request a copy may wait for its dependencies before another
	// copy is requested. A peer can change what a ballot builds on without changing its hash.
	dependencyTime = 8
)

// validCopy requests copies of the object from peers until its owner has stored one.
func (f *Fetcher) validCopy(ctx context.Context, o *object) (outcome contract.FetchOutcome) {
	f.offer(o)
	var seen []uint64
	var spoilers []*link // their copies were not accepted
	for {
		d, ok := f.next(ctx, o.search)
		if !ok {
			return outcome
		}
		checksum := d.checksum(f.seed)
		if d.validations == 0 {
			if slices.Contains(seen, checksum) || len(seen) == maxCopies {
				// Further peers would send the same. To try each would multiply the work with each level of a chain.
				d.release()
				if o.settled = true; o.open == 0 {
					return outcome
				}
				continue
			}
			seen = append(seen, checksum)
		}
		var final bool
		switch outcome, final = f.tryCopy(ctx, o, d, checksum); {
		case outcome == contract.FetchStored:
			for _, l := range spoilers { // they have changed a part that the hash does not cover
				f.fault(l, ruleSpoiled)
			}
		case outcome == contract.FetchRejected:
			spoilers = append(spoilers, d.from)
		}
		if final {
			return outcome
		}
	}
}

// count counts a validation, unless it reports the next part of a long list. An active set can lack millions of ATXs.
func (d *delivery) count(missing []validation.Missing) {
	if d.validations == 0 || len(missing) < window || missing[0].Hash == d.lacked {
		d.validations++
	}
	if len(missing) > 0 {
		d.lacked = missing[0].Hash
	}
}

// offer makes the copy that came with a need the first delivery, if it fits into its sender's memory.
func (f *Fetcher) offer(o *object) {
	if d := o.need.copy; d != nil && len(d.data) > 0 && d.from.memory.grow(0, int64(len(d.data))) == nil {
		o.open, o.asked, o.delay = 1, append(o.asked, d.from.id), overdue*firstGuess
		o.deliveries <- *d
	}
}

// tryCopy has a copy validated. If it lacks dependencies, it is delivered again when they are fetched. final is false
// if another copy may have a better outcome.
func (f *Fetcher) tryCopy(
	ctx context.Context, o *object, d delivery, checksum uint64,
) (outcome contract.FetchOutcome, final bool) {
	if d.validations > 0 && d.dependencies != contract.FetchStored {
		d.release()
		return d.dependencies, false
	}
	r, err := f.submit(ctx, o.key, d)
	if d.count(r.Missing); err == nil && len(r.Missing) > 0 && d.validations < maxValidations {
		o.open++
		o.delay *= dependencyTime
		f.working.Spawn(func() {
			d.from.memory.pin(int64(len(d.data)))
			d.dependencies = f.dependencies(ctx, d.from, o.need.depth+1, r.Missing)
			d.from.memory.pin(-int64(len(d.data)))
			f.deliver(o.search, d)
		})
		return contract.FetchFailed, false
	}
	d.release()
	switch {
	case err != nil:
		return contract.FetchFailed, true
	case r.Action == validation.Accept:
		return contract.FetchStored, true
	case r.Action == validation.Reject && f.blame(d.from, offence{o.key, checksum}):
		f.Ban(d.from.id, r.Rule)
	}
	return contract.FetchRejected, false
}
