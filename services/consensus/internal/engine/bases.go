package engine

import (
	"cmp"
	"slices"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/hare"
)

const (
	// maxBases is the number of ballots that are preferred as bases. Each may cost a pass over the window.
	maxBases = 8
	// maxUnservable is above the number of ballots in the layers from which bases are preferred.
	maxUnservable = 1 << 15
)

// Agreed makes later ballots build on the ballots of hare's output. Most of the network has accepted these, while any
// other may have been given to this node alone, at a time at which it was still valid. The largest identities come
// first, because anyone can choose a low id.
func (e *Engine) Agreed(proposals []hare.Accepted) {
	type candidate struct {
		id     wire.BallotID
		weight uint64
	}
	all := slicesx.Map(proposals, func(p *hare.Accepted) candidate {
		atx, _ := e.ATX(e.params.Epoch(p.Proposal.Layer), p.Proposal.AtxID)
		return candidate{p.Proposal.Ballot.ID(), atx.Weight}
	})
	slices.SortStableFunc(all, func(a, b candidate) int { return cmp.Compare(b.weight, a.weight) })
	ids := slicesx.Map(all, func(c *candidate) wire.BallotID { return c.id })
	// The heaviest ballot is the last choice, even if a new node cannot validate it.
	lastResort := slices.Clone(ids[:min(len(ids), 1)])
	e.mu.Lock()
	defer e.mu.Unlock()
	servable := slices.DeleteFunc(ids, func(id wire.BallotID) bool { return peek(e.unservable, wire.Pad32(id)) > 0 })
	preferred := slices.Concat(servable, e.bases)
	preferred = preferred[:min(len(preferred), maxBases-1)]
	e.bases = slices.Concat(preferred, lastResort)
}
