package block

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Read decodes and validates a block that was requested by its id (spec 06 §10.7). The
// ATXs of rewards and the transactions must be fetched afterwards, and CheckWeights called. Errors are a
// *RuleError; all rules except RuleDuplicateTx count against the peer.
func Read(raw []byte, id wire.BlockID, genesis wire.LayerID) (*wire.Block, error) {
	var b wire.Block
	if err := codec.Decode(raw, &b); err != nil {
		return nil, violation(RuleMalformed, "%v", err)
	}
	if got := b.ID(); got != id {
		return nil, violation(RuleWrongID, "got %s, expected %s", got, id)
	}
	if b.LayerIndex <= genesis {
		return nil, violation(RuleBeforeGenesis, "layer %d", b.LayerIndex)
	}
	if err := CheckWeights(b.Rewards, func(wire.ATXID) bool { return true }); err != nil {
		return nil, err
	}
	seen := make(map[wire.TransactionID]struct{}, len(b.TxIDs))
	for _, tx := range b.TxIDs {
		if _, twice := seen[tx]; twice {
			return nil, violation(RuleDuplicateTx, "%s", tx)
		}
		seen[tx] = struct{}{}
	}
	return &b, nil
}

// CheckWeights is CheckRewards, but allows that some of the rewards are zero because their ATXs have no weight. All
// nodes make such a block of hare's output, although go-spacemesh does not accept it from a peer (spec 06 §10.7).
func CheckWeights(rewards []wire.AnyReward, weightless func(wire.ATXID) bool) error {
	if slices.ContainsFunc(rewards, func(r wire.AnyReward) bool { return r.Weight.Num > 0 }) {
		rewards = slices.Clone(rewards)
		for i := range rewards {
			if r := &rewards[i]; r.Weight.Num == 0 && weightless(r.AtxID) {
				r.Weight.Num = 1
			}
		}
	}
	return CheckRewards(rewards)
}

// CheckRewards returns a *RuleError if the rewards of a block are invalid (spec 06 §10.7).
func CheckRewards(rewards []wire.AnyReward) error {
	if len(rewards) == 0 {
		return violation(RuleNoRewards, "")
	}
	seen := make(map[wire.ATXID]struct{}, len(rewards))
	for _, r := range rewards {
		if r.Weight.Num == 0 || r.Weight.Denom == 0 {
			return violation(RuleZeroWeight, "atx %s: %d/%d", r.AtxID, r.Weight.Num, r.Weight.Denom)
		}
		if _, twice := seen[r.AtxID]; twice {
			return violation(RuleDuplicateReward, "atx %s", r.AtxID)
		}
		seen[r.AtxID] = struct{}{}
	}
	return nil
}
