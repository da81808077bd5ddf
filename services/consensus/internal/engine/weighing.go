package engine

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/read/consensus"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ActiveSetWeight implements proposal.World (spec 06 §7.4).
func (c *ballotCase) ActiveSetWeight(b *wire.Ballot) (uint64, error) {
	hash := b.EpochData.ActiveSetHash
	if weight, ok := c.engine.sets.weight(hash); ok {
		return weight, nil
	}
	if err := c.requireOwnATX(b); err != nil {
		return 0, err
	}
	if !c.engine.budget.spend(c.engine.current(), b) {
		return 0, fmt.Errorf("active set %s: %w", hash, errOverBudget)
	}
	set, err := c.resolve(hash)
	if errors.Is(err, consensus.ErrNoActiveSet) && c.eligible(b) && c.request(wire.HintActiveSet, hash) {
		set, err = c.resolve(hash)
	}
	for found := -1; err == nil && !set.complete; {
		ids := store.Column(set.Missing, func(id *wire.ATXID) wire.Hash32 { return wire.Hash32(*id) })
		if set.Found == found || !c.request(wire.HintATX, ids...) {
			return 0, fmt.Errorf("at least %d ATXs of active set %s are missing", len(ids), hash)
		}
		found = set.Found
		set, err = c.resolve(hash)
	}
	switch {
	case err != nil:
		return 0, fmt.Errorf("active set %s: %w", hash, err)
	case set.Found == 0:
		return 0, &proposal.RuleError{
			Rule: proposal.RuleActiveSetEmpty, Action: validation.Reject, Detail: hash.String(),
		}
	}
	c.missing, c.setWeight = nil, new(set.Weight)
	return set.Weight, nil
}

// eligible reports whether the first proof of a first ballot is valid for its layer. Only the number of slots
// depends on the set.
func (c *ballotCase) eligible(b *wire.Ballot) bool {
	epoch := c.engine.params.Epoch(b.Layer)
	atx, ok := c.ATX(epoch, b.AtxID)
	if !ok || len(b.EligibilityProofs) == 0 {
		return false
	}
	p := &b.EligibilityProofs[0]
	return vrf.EligibleLayer(p.Sig, epoch, c.engine.params.LayersPerEpoch) == b.Layer &&
		c.VerifyVRF(b.SmesherID, proposal.SlotMessage(b.EpochData.Beacon, epoch, atx.Nonce, p.J), &p.Sig)
}

// sponsor lets the ATX of a ballot pay for the sets of its base and its reference ballot, if those are missing.
func (c *ballotCase) sponsor(b *wire.Ballot) {
	for _, id := range [...]wire.BallotID{b.Votes.Base, b.RefBallot} {
		if wire.IsZero(id) || c.BallotKnown(id) {
			continue
		}
		if atx, ok := c.ATX(c.engine.params.Epoch(b.Layer), b.AtxID); ok && atx.Node == b.SmesherID {
			c.engine.budget.sponsor(c.engine.current(), b, id)
		}
	}
}

// requireOwnATX fails unless the ballot's signer has its ATX, which a later rule requires anyway. So a
// mere key cannot make this node download and weigh a set of 256 MB.
func (c *ballotCase) requireOwnATX(b *wire.Ballot) error {
	if err := c.reach(b); err != nil {
		return err
	}
	epoch := c.engine.params.Epoch(b.Layer)
	atx, ok := c.ATX(epoch, b.AtxID)
	if !ok {
		c.request(wire.HintATX, wire.Hash32(b.AtxID))
		if c.failure = c.engine.index.follow(c.ctx); c.failure != nil {
			return c.failure
		}
		atx, ok = c.ATX(epoch, b.AtxID)
	}
	switch {
	case !ok:
		return fmt.Errorf("ATX %s is missing", b.AtxID)
	case atx.Node != b.SmesherID:
		return &proposal.RuleError{
			Rule: proposal.RuleForeignATX, Action: validation.Reject, Detail: "ATX of " + atx.Node.String(),
		}
	}
	return nil
}

// reach loads the ATXs of a ballot's epoch, but not before its time: no honest ballot is that early, or builds on one
// that is.
func (c *ballotCase) reach(b *wire.Ballot) error {
	epoch := c.engine.params.Epoch(b.Layer)
	if epoch >= c.engine.index.end() && epoch > max(c.engine.upcoming(), c.engine.params.Epoch(c.current)) {
		return fmt.Errorf("epoch %d: %w", epoch, errTooFarAhead)
	}
	err := c.engine.reach(c.ctx, epoch)
	if err != nil && !errors.Is(err, errTooFarAhead) {
		c.failure = err
	}
	return err
}

func (c *ballotCase) resolve(hash wire.Hash32) (resolved, error) {
	set, err := c.engine.resolve(c.ctx, hash)
	if err != nil && !errors.Is(err, consensus.ErrNoActiveSet) {
		c.failure = err
	}
	return set, err
}

// request reports objects as missing, and fetches them if fetches is set. It returns whether some may
// have arrived.
func (c *ballotCase) request(hint wire.Hint, hashes ...wire.Hash32) bool {
	c.missing = make([]validation.Missing, len(hashes))
	for i, hash := range hashes {
		c.missing[i] = validation.Missing{Hint: hint, Hash: hash}
	}
	return c.fetches && c.fetch() == nil
}
