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
	// maxCopies is the number of different copies of an object that are validated, besides the copies from holders.
	maxCopies = 3
	// maxTolerated is the number of tolerable objects for which a peer is not banned. Each may cost a PoST proof.
	maxTolerated = 256
	// maxEvictions is how often an active set is fetched again for one copy.
	maxEvictions = 2
	// dependencyWaitFactor is how many times longer than a request a copy may wait for its dependencies before another
	// copy is requested. A peer can change what a ballot builds on without changing its hash.
	dependencyWaitFactor = 8
)

// validCopy requests copies of the object from peers until its owner has stored one.
func (f *Fetcher) validCopy(ctx context.Context, o *object) (outcome contract.FetchOutcome) {
	f.deliverKnownCopy(o)
	var rejectedSenders []*link // their copies were not accepted
	for {
		delivered, checksum, ok := f.nextUntried(ctx, o)
		if !ok {
			if o.holderFailed || ctx.Err() != nil { // the copies so far may have been forged
				return contract.FetchFailed
			}
			return outcome
		}
		var final bool
		outcome, final = f.tryCopy(ctx, o, delivered, checksum)
		switch {
		case outcome == contract.FetchStored:
			for _, sender := range rejectedSenders { // they have changed a part that the hash does not cover
				f.countFault(sender, ruleSpoiled)
			}
		case outcome == contract.FetchRejected && o.kind != wire.HintActiveSet:
			// Sets are exempt, because honest go-spacemesh nodes serve some with a false epoch.
			rejectedSenders = append(rejectedSenders, delivered.from)
		}
		if final {
			return outcome
		}
	}
}

// nextUntried returns the next copy that is worth a validation, with its checksum. It skips copies that were tried
// before, and after maxCopies different ones it accepts only copies from holders.
func (f *Fetcher) nextUntried(ctx context.Context, o *object) (delivery, uint64, bool) {
	for {
		delivered, ok := f.nextCopy(ctx, o.search)
		if !ok {
			return delivery{}, 0, false
		}
		checksum := delivered.checksum(f.seed)
		if len(delivered.lacked) > 0 { // it comes back after its dependencies were fetched
			return delivered, checksum, true
		}
		hasRoom := len(o.tried) < maxCopies || f.isHolder(delivered.from, o.search)
		if hasRoom && !slices.Contains(o.tried, checksum) {
			o.tried = append(o.tried, checksum)
			return delivered, checksum, true
		}
		// Further peers would send the same. To try each would multiply the work with each level of a chain.
		delivered.release()
		o.holdersOnly = true
	}
}

// lackHistory has the first object that each validation of a copy has lacked. An active set can lack millions of ATXs,
// of which a result has some thousand, so that the validations are not counted.
type lackHistory []validation.Missing

// recordIfNew records what a validation lacks, and reports whether that is new. What it lacks again is of no use to it,
// unless that is an active set: consensus may evict one until the ballot is stored.
func (p *lackHistory) recordIfNew(missing []validation.Missing) bool {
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
	if lacksSet(missing) {
		return repeats <= maxEvictions
	}
	return repeats == 0
}

// lacksSet reports whether a validation lacks an active set. It then reports nothing else.
func lacksSet(missing []validation.Missing) bool {
	return len(missing) > 0 && missing[0].Hint == wire.HintActiveSet
}

// deliverKnownCopy makes the copy that came with a need the first delivery, if it fits into its sender's memory.
func (f *Fetcher) deliverKnownCopy(o *object) {
	offered := o.need.copy
	if offered == nil || len(offered.data) == 0 {
		return
	}
	if err := offered.from.memory.grow(nothingHeld, int64(len(offered.data))); err != nil {
		return
	}
	o.open = 1
	o.asked = append(o.asked, offered.from.id)
	o.overdueAfter = overdueFactor * assumedDuration
	o.deliveries <- *offered
}

// tryCopy has a copy validated. If it lacks dependencies, it is delivered again when they are fetched. final is false
// if another copy may have a better outcome.
func (f *Fetcher) tryCopy(
	ctx context.Context, o *object, delivered delivery, checksum uint64,
) (outcome contract.FetchOutcome, final bool) {
	dependenciesFailed := len(delivered.lacked) > 0 && delivered.dependencyOutcome != contract.FetchStored
	if dependenciesFailed {
		delivered.release()
		return delivered.dependencyOutcome, false
	}
	result, err := f.submit(ctx, o.key, delivered)
	if err == nil && delivered.lacked.recordIfNew(result.Missing) {
		o.open++ // the search waits for this copy as for another response
		o.overdueAfter = min(o.overdueAfter*dependencyWaitFactor, maxDuration)
		f.working.Spawn(func() {
			delivered.from.memory.pin(int64(len(delivered.data)))
			delivered.dependencyOutcome = f.fetchDependencies(ctx, delivered.from, o.kind, o.need.depth+1,
				result.Missing)
			delivered.from.memory.pin(-int64(len(delivered.data)))
			f.deliver(o.search, delivered)
		})
		return contract.FetchFailed, false
	}
	delivered.release()
	if err != nil {
		return contract.FetchFailed, true
	}
	outcome = f.judgeCopy(delivered.from, offence{o.key, checksum}, result)
	return outcome, outcome != contract.FetchRejected
}

// judgeCopy returns the outcome of a copy's last validation, and bans the peer for an invalid one.
func (f *Fetcher) judgeCopy(from *link, sent offence, result validation.Result) contract.FetchOutcome {
	switch {
	case result.Action == validation.Accept:
		return contract.FetchStored
	case lacksSet(result.Missing): // consensus has evicted the set, which does not make the copy invalid
		return contract.FetchFailed
	case result.Action == validation.Reject && f.blameIfFirst(from, sent):
		tolerated := tolerable(result.Rule) && from.tolerated.Add(1) <= maxTolerated
		if !tolerated {
			f.Ban(from.id, result.Rule)
		}
	}
	f.deps.Log.Debug("object not accepted", "kind", sent.kind, "hash", sent.hash, telemetry.KeyPeer, from.id,
		"rule", result.Rule, "detail", result.Detail)
	return contract.FetchRejected
}

// tolerable reports whether an honest peer can have accepted what breaks a rule, because it knew more, or less, or
// got it in another epoch.
func tolerable(rule string) bool {
	return rule == string(malfeasance.RuleUnknownIdentity) || rule == string(atx.RuleIndexOfMalicious) ||
		rule == string(proposal.RuleSlotCount) || rule == string(proposal.RuleActiveSetWeight)
}
