package beacon

import (
	"math"
	"math/bits"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// weighedThresholds let a proposal pass with a chance that grows with the weight of its identity. With one chance for
// each ATX, many small identities could make all proposals, and withhold them (spec 10 §9).
type weighedThresholds struct {
	params *Params
	total  uint64
	// byPeers caches the thresholds, each of which takes a millisecond to compute.
	byPeers map[int]*Threshold
}

// significantBits is the precision of the number of peers, which keeps the number of different thresholds small.
const significantBits = 5

// of returns the threshold that an identity would have if the whole weight belonged to identities of its size.
func (w *weighedThresholds) of(weight uint64) *Threshold {
	if weight == 0 {
		return new(Threshold)
	}
	exact := min(max(w.total/weight, 1), math.MaxInt32)
	dropped := max(bits.Len64(exact)-significantBits, 0)
	peers := int(exact >> dropped << dropped)
	if w.byPeers == nil {
		w.byPeers = make(map[int]*Threshold)
	}
	if w.byPeers[peers] == nil {
		w.byPeers[peers] = new(NewThreshold(w.params.Kappa, w.params.Q, peers))
	}
	return w.byPeers[peers]
}

func (s *epochState) isStrict() bool { return s.weighed != nil }

// thresholdsOf returns the thresholds that make a member's proposal potentially valid, and valid. Under the strict
// rules, the first is that of twice the weight, so that nodes with different totals still vote on the same proposals.
func (s *epochState) thresholdsOf(member *ATX) (loose, tight *Threshold) {
	if !s.isStrict() {
		return &s.loose, &s.strict
	}
	return s.weighed.of(2 * member.Weight), s.weighed.of(member.Weight)
}

// repeatsProposal reports whether a first vote lists a proposal twice, which would count its weight twice.
func repeatsProposal(m *wire.FirstVotingMessage) bool {
	list := slices.Concat(m.ValidProposals, m.PotentiallyValidProposals)
	return len(newSet(list)) != len(list)
}
