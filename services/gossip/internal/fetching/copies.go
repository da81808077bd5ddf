package fetching

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/malfeasance"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// maxCopies is the number of different copies of an object that are validated, besides those of holders.
	maxCopies = 3
	// maxExcused is the number of excusable objects for which a peer is not banned. Each may cost a PoST proof.
	maxExcused = 256
	// maxEvictions is how often an active set is fetched again for one copy.
	maxEvictions = 2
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
		if !ok && (o.unheard || ctx.Err() != nil) { // the copies so far may have been forged
			return contract.FetchFailed
		}
		if !ok {
			return outcome
		}
		checksum := d.checksum(f.seed)
		if len(d.lacked) == 0 {
			if slices.Contains(seen, checksum) || len(seen) >= maxCopies && !f.holds(d.from, o.search) {
				// Further peers would send the same. To try each would multiply the work with each level of a chain.
				d.release()
				o.settled = true
				continue
			}
			seen = append(seen, checksum)
		}
		var final bool
		outcome, final = f.tryCopy(ctx, o, d, checksum)
		switch {
		case outcome == contract.FetchStored:
			for _, l := range spoilers { // they have changed a part that the hash does not cover
				f.fault(l, ruleSpoiled)
			}
		case outcome == contract.FetchRejected && o.kind != wire.HintActiveSet: // go-spacemesh serves false epochs
			spoilers = append(spoilers, d.from)
		}
		if final {
			return outcome
		}
	}
}

// progress has the first object that each validation of a copy has lacked. An active set can lack millions of ATXs, of
// which a result has some thousand, so that the validations are not counted.
type progress []validation.Missing

// advances reports whether a validation lacks something new. What it lacks again is of no use to it, unless that is an
// active set: consensus may evict one until the ballot is stored.
func (p *progress) advances(missing []validation.Missing) bool {
	if len(missing) == 0 {
		return false
	}
	repeats := 0
	for _, m := range *p {
		if m == missing[0] {
			repeats++
		}
	}
	*p = append(*p, missing[0])
	return repeats == 0 || lacksSet(missing) && repeats <= maxEvictions
}

// lacksSet reports whether a validation lacks an active set. It then reports nothing else.
func lacksSet(missing []validation.Missing) bool {
	return len(missing) > 0 && missing[0].Hint == wire.HintActiveSet
}

// offer makes the copy that came with a need the first delivery, if it fits into its sender's memory.
func (f *Fetcher) offer(o *object) {
	if d := o.need.copy; d != nil && len(d.data) > 0 && d.from.memory.grow(0, int64(len(d.data))) == nil {
		o.open = 1
		o.asked = append(o.asked, d.from.id)
		o.delay = overdue * firstGuess
		o.deliveries <- *d
	}
}

// tryCopy has a copy validated. If it lacks dependencies, it is delivered again when they are fetched. final is false
// if another copy may have a better outcome.
func (f *Fetcher) tryCopy(
	ctx context.Context, o *object, d delivery, checksum uint64,
) (outcome contract.FetchOutcome, final bool) {
	if len(d.lacked) > 0 && d.dependencies != contract.FetchStored {
		d.release()
		return d.dependencies, false
	}
	r, err := f.submit(ctx, o.key, d)
	if err == nil && d.lacked.advances(r.Missing) {
		o.open++
		o.delay = min(o.delay*dependencyTime, maxDuration)
		f.working.Spawn(func() {
			d.from.memory.pin(int64(len(d.data)))
			d.dependencies = f.dependencies(ctx, d.from, o.kind, o.need.depth+1, r.Missing)
			d.from.memory.pin(-int64(len(d.data)))
			f.deliver(o.search, d)
		})
		return contract.FetchFailed, false
	}
	d.release()
	if err != nil {
		return contract.FetchFailed, true
	}
	outcome = f.conclude(d.from, offence{o.key, checksum}, r)
	return outcome, outcome != contract.FetchRejected
}

// conclude returns the outcome of a copy's last validation, and bans the peer for an invalid one.
func (f *Fetcher) conclude(from *link, sent offence, r validation.Result) contract.FetchOutcome {
	switch {
	case r.Action == validation.Accept:
		return contract.FetchStored
	case lacksSet(r.Missing): // an eviction is no verdict, and all copies name the same set
		return contract.FetchFailed
	case r.Action == validation.Reject && f.blame(from, sent) &&
		(!excusable(r.Rule) || from.excused.Add(1) > maxExcused):
		f.Ban(from.id, r.Rule)
	}
	f.deps.Log.Debug("object not accepted", "kind", sent.kind, "hash", sent.hash, telemetry.KeyPeer, from.id,
		"rule", r.Rule, "detail", r.Detail)
	return contract.FetchRejected
}

// excusable reports whether an honest peer can have accepted what breaks a rule, because it knew more, or less, or
// got it in another epoch.
func excusable(rule string) bool {
	return rule == string(malfeasance.RuleUnknownIdentity) || rule == string(atx.RuleIndexOfMalicious) ||
		rule == string(proposal.RuleSlotCount) || rule == string(proposal.RuleActiveSetWeight)
}
