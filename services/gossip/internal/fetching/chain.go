package fetching

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/wire"
)

// FetchBallots downloads at most contract.MaxChainBallots ballots that are ordered by layer. submit has them validated
// and stored, and returns their outcomes. holders returns the peers that have claimed to have one.
//
// Each ballot builds on one of an earlier layer, so that with Fetch every layer waits for the commit of
// the one before. Here consensus gets many layers at once. Only the ballots that it leaves out go the way of
// Fetch, which asks other peers, fetches dependencies and bans those who send invalid objects.
func (f *Fetcher) FetchBallots(
	ctx context.Context, hashes []wire.Hash32, holders func(wire.Hash32) []peer.ID,
) (submit func() []contract.FetchOutcome) {
	all := needs(wire.HintBallot, hashes, need{})
	for i := range all {
		all[i].holders = holders(all[i].hash)
	}
	f.download(ctx, all)
	return func() []contract.FetchOutcome { return f.submitChain(ctx, all) }
}

// submitChain has consensus import the downloaded ballots together, and fetches those that it leaves out one by one. A
// ballot that no peer has delivered has failed.
func (f *Fetcher) submitChain(ctx context.Context, all []need) []contract.FetchOutcome {
	outcomes := make([]contract.FetchOutcome, len(all))
	// An outcome that is not set below stays FetchFailed, the zero value.
	var rest []need
	var places []int // the index in all of each need in rest
	stored := f.importChain(ctx, all)
	for i, n := range all {
		switch {
		case stored[n.hash]:
			outcomes[i] = contract.FetchStored
		case n.copy != nil:
			rest = append(rest, n)
			places = append(places, i)
			continue
		}
		const notTimed = 0
		f.deps.Finished(wire.HintBallot, outcomes[i], notTimed)
	}
	for i, outcome := range f.fetch(ctx, rest) {
		outcomes[places[i]] = outcome
	}
	return outcomes
}

// download sets the copy of each need for which a peer has one. One that has no bytes was too large for a chain.
func (f *Fetcher) download(ctx context.Context, all []need) {
	f.refreshLinks()
	room := &byteQuota{limit: contract.MaxChainBytes}
	var searches actor.Group
	for i := range all {
		searches.Spawn(func() {
			s := newSearch(all[i].key)
			s.holders = all[i].holders
			defer f.endSearch(s)
			if d, ok := f.nextCopy(ctx, s); ok {
				d.release() // from here on the copy counts against room, and not against its peer
				if room.grow(nothingHeld, int64(len(d.data))) != nil {
					d.data = nil
				}
				all[i].copy = &d
			}
		})
	}
	searches.Join()
}

// importChain submits the downloaded copies to consensus in one request, and returns the ballots that it has stored.
func (f *Fetcher) importChain(ctx context.Context, all []need) map[wire.Hash32]bool {
	var chain contract.BallotChain
	for _, n := range all {
		if n.copy == nil || len(n.copy.data) == 0 {
			continue
		}
		chain.Ballots = append(chain.Ballots, contract.FetchedBallot{ID: wire.BallotID(n.hash[:]), Body: n.copy.data})
	}
	if len(chain.Ballots) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, validationTimeout)
	defer cancel()
	reply, err := bus.Request(ctx, f.deps.Bus, contract.ImportBallots(), chain)
	if err != nil {
		f.deps.Log.Debug("importing ballots failed; submitting them one by one", telemetry.KeyErr, err)
	}
	stored := make(map[wire.Hash32]bool, len(reply.IDs))
	for _, id := range reply.IDs {
		stored[wire.Pad32(id)] = true
	}
	return stored
}
