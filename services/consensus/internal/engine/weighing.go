package engine

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ActiveSetWeight implements proposal.World (spec 06 §7.4). A set may have 256 MB. So we ask for it only when the
// ballot lacks nothing else, and a chain of ballots cannot have many sets fetched before any ballot is stored.
func (v *ballotValidation) ActiveSetWeight(b *wire.Ballot) (uint64, error) {
	if weight, ok := v.engine.Sets.weights.Peek(b.EpochData.ActiveSetHash); ok {
		return weight, nil
	}
	if err := v.Obtain(b); err != nil {
		return 0, err
	}
	if !v.engine.budget.spend(v.engine.currentLayer(), b) {
		return 0, &proposal.RuleError{
			Rule: ruleDelayed, Action: validation.Ignore, Detail: "the ATX has named too many new sets in this layer",
		}
	}
	return v.weigh(b, b.EpochData.ActiveSetHash)
}

// weigh returns the weight of a stored active set. If the set or some of its ATXs are not stored, it records them as
// missing. A set is only fetched for a ballot that passes the check of its first proof.
func (v *ballotValidation) weigh(b *wire.Ballot, hash wire.Hash32) (uint64, error) {
	set, err := v.engine.Sets.resolve(v.ctx, hash)
	if errors.Is(err, consensus.ErrNoActiveSet) {
		if err := v.engine.validator.CheckFirstProof(v, b); err != nil {
			return 0, err
		}
		v.missing = missingObjects(wire.HintActiveSet, hash)
		return 0, fmt.Errorf("active set %s: %w", hash, err)
	}
	v.internalErr = err
	if err != nil {
		return 0, err
	}
	v.engine.budget.recordSize(hash, set.Size)
	if !set.isComplete() {
		v.missing = missingObjects(wire.HintATX, set.Missing...)
		return 0, fmt.Errorf("at least %d ATXs of active set %s are missing", len(v.missing), hash)
	}
	v.setWeight = new(set.Weight)
	return set.Weight, proposal.CheckSetSize(hash, set.Size)
}
