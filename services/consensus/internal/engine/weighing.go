package engine

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ActiveSetWeight implements proposal.World (spec 06 §7.4). A set may have 256 MB. So it comes after all else that
// the ballot lacks, and each set of a chain leads to a stored ballot.
func (c *ballotCase) ActiveSetWeight(b *wire.Ballot) (uint64, error) {
	if weight, ok := c.engine.Sets.weights.Peek(b.EpochData.ActiveSetHash); ok {
		return weight, nil
	}
	switch err := c.Obtain(b); {
	case err != nil:
		return 0, err
	case !c.engine.budget.spend(c.engine.current(), b):
		return 0, &proposal.RuleError{
			Rule: ruleDelayed, Action: validation.Ignore, Detail: "the ATX has named too many new sets in this layer",
		}
	}
	return c.weigh(b, b.EpochData.ActiveSetHash)
}

func (c *ballotCase) weigh(b *wire.Ballot, hash wire.Hash32) (uint64, error) {
	set, err := c.engine.Sets.resolve(c.ctx, hash)
	if errors.Is(err, consensus.ErrNoActiveSet) {
		if err := c.engine.validator.CheckFirstProof(c, b); err != nil {
			return 0, err
		}
		c.missing = missing(wire.HintActiveSet, hash)
		return 0, fmt.Errorf("active set %s: %w", hash, err)
	}
	c.failure = err
	if err != nil {
		return 0, err
	}
	c.engine.budget.refund(hash, set.Size)
	if !set.complete() {
		c.missing = missing(wire.HintATX, set.Missing...)
		return 0, fmt.Errorf("at least %d ATXs of active set %s are missing", len(c.missing), hash)
	}
	c.setWeight = new(set.Weight)
	return set.Weight, proposal.CheckSetSize(hash, set.Size)
}
