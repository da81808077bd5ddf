package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// SyncedBallot validates and stores a ballot that was fetched (spec 06 §7.2), by the
// clock's layer or by current if that is later. An error is internal, and does not count
// against the peer.
//
// Nodes drop active sets of epochs before the previous one. So the set that a first
// ballot names is required for the current and the previous epoch alone, and its number
// of slots is trusted in epochs before the current one (spec 06 §7.3, §7.6).
func (e *Engine) SyncedBallot(
	ctx context.Context, blob []byte, id wire.BallotID, current wire.LayerID,
) (validation.Result, error) {
	c := &ballotCase{engine: e, ctx: ctx, known: e.tortoise, blob: blob, current: current}
	_, err := e.validator.SyncedBallot(c, blob, id)
	return c.result(err)
}

// ballotCase provides what the validation of one ballot reads and stores
// (proposal.World).
type ballotCase struct {
	engine  *Engine
	ctx     context.Context //nolint:containedctx // of the request that brought the ballot; it ends with it
	blob    []byte
	decoded *tortoise.Decoded
	known   knownBallots
	// missing is for gossip to fetch. Nothing here waits for a peer, so that no peer can occupy a worker.
	missing []validation.Missing
	// signed is the ballot, once it is known that the owner of its ATX has signed it.
	signed *wire.Ballot
	// current is the layer to validate by if it is later than the clock's.
	current wire.LayerID
	// setWeight is that of the ballot's set, unless none was needed or the set is known to be retained.
	setWeight *uint64
	// failure is internal, and does not count against the peer.
	failure error
}

// result converts the error of the validation.
func (c *ballotCase) result(err error) (validation.Result, error) {
	rule, ok := proposal.RuleOf(err)
	switch {
	case c.failure != nil:
		return validation.Result{}, c.failure
	case err == nil:
		return validation.Result{Action: validation.Accept}, nil
	case !ok:
		return validation.Result{}, err
	case rule.Action == validation.Reject:
		c.missing = nil
	}
	if c.signed != nil {
		c.engine.refusals.add(c.signed, rule.Rule, c.missing)
	}
	return validation.Of(rule.Action, err, c.missing...)
}

func missing[T ~[32]byte](hint wire.Hint, ids ...T) []validation.Missing {
	return store.Column(ids, func(id *T) validation.Missing {
		return validation.Missing{Hint: hint, Hash: wire.Hash32(*id)}
	})
}

// Layers implements proposal.World.
func (c *ballotCase) Layers() (processed, current wire.LayerID) {
	return wire.LayerID(c.engine.processed.Load()), max(c.current, c.engine.current())
}

// BallotKnown implements proposal.World.
func (c *ballotCase) BallotKnown(id wire.BallotID) bool {
	_, ok := c.Reference(id)
	return ok
}

// Reference implements proposal.World.
func (c *ballotCase) Reference(id wire.BallotID) (proposal.Reference, bool) {
	c.engine.mu.RLock()
	defer c.engine.mu.RUnlock()
	ref, ok := c.known.Reference(id)
	return proposal.Reference{
		Smesher: ref.Smesher, Atx: ref.ATX, Epoch: c.engine.params.Epoch(ref.Layer),
		Beacon: ref.Beacon, Slots: ref.Slots, Inherited: ref.Inherited,
	}, ok
}

// knownBallots is the tortoise or a trial of it.
type knownBallots interface {
	Reference(wire.BallotID) (tortoise.Reference, bool)
	Decode(*tortoise.Ballot) (*tortoise.Decoded, error)
}

// ATX implements proposal.World.
func (c *ballotCase) ATX(epoch wire.EpochID, id wire.ATXID) (proposal.ATX, bool) {
	entry, ok := c.engine.ATX(epoch, id)
	return votingATX(&entry), ok
}

// Obtain implements proposal.World. The ballot's ATX pays for the sets of the ballots that it lacks.
func (c *ballotCase) Obtain(b *wire.Ballot) error {
	if err := c.obtainATX(b); err != nil {
		return err
	}
	for _, id := range [...]wire.BallotID{b.Votes.Base, b.RefBallot} {
		if wire.IsZero(id) || c.BallotKnown(id) {
			continue
		}
		c.missing = append(c.missing, missing(wire.HintBallot, wire.Pad32(id))...)
		c.engine.budget.sponsor(c.engine.current(), b, id)
	}
	if len(c.missing) > 0 {
		return fmt.Errorf("ballot %s is missing", c.missing[0].Hash)
	}
	return nil
}

// obtainATX fails unless the index has the ballot's ATX, and its signer owns that. A later rule requires that anyway,
// and a mere key must not have ballots or sets fetched.
func (c *ballotCase) obtainATX(b *wire.Ballot) error {
	epoch := c.engine.params.Epoch(b.Layer)
	atx, ok := c.ATX(epoch, b.AtxID)
	if !ok {
		if err := c.loadATX(b, epoch); err != nil {
			return err
		}
		atx, ok = c.ATX(epoch, b.AtxID)
	}
	if !ok {
		return fmt.Errorf("ATX %s is not for epoch %d, or that is evicted", b.AtxID, epoch)
	}
	if err := proposal.CheckOwner(b, atx); err != nil {
		return err
	}
	c.signed = b
	return nil
}

// loadATX has a ballot's ATX indexed if it is stored. Only its owner can have an epoch loaded for that.
func (c *ballotCase) loadATX(b *wire.Ballot, epoch wire.EpochID) error {
	found, err := c.engine.deps.DB.ATXsByID(c.ctx, []wire.ATXID{b.AtxID})
	switch {
	case err != nil:
	case len(found) == 0:
		c.missing = missing(wire.HintATX, b.AtxID)
		return fmt.Errorf("ATX %s is missing", b.AtxID)
	case found[0].TargetEpoch() == epoch && found[0].Node == b.SmesherID:
		if err = c.engine.reach(c.ctx, epoch); errors.Is(err, errTooFarAhead) {
			return err
		}
	}
	c.failure = err
	if err == nil {
		c.failure = c.engine.index.follow(c.ctx)
	}
	return c.failure
}

// DecodeVotes implements proposal.World.
func (c *ballotCase) DecodeVotes(b *wire.Ballot) error {
	counted := tortoise.BallotOf(b)
	// Decoding writes only to scratch space, but all callers share it.
	c.engine.mu.Lock()
	defer c.engine.mu.Unlock()
	decoded, err := c.known.Decode(&counted)
	if err != nil {
		return fmt.Errorf("decode votes: %w", err)
	}
	c.decoded = decoded
	return nil
}

// VerifyVRF implements proposal.World.
func (c *ballotCase) VerifyVRF(node wire.NodeID, message []byte, proof *wire.VrfSignature) bool {
	return c.engine.verifyVRF(node, message, *proof)
}

// StoreBallot implements proposal.World: the ballot is counted after it is stored.
func (c *ballotCase) StoreBallot(v *proposal.Valid) (proposal.Stored, error) {
	en := c.entry(v)
	err := c.engine.writer.put(c.ctx, en)
	if errors.Is(err, errSetEvicted) {
		c.missing = missing(wire.HintActiveSet, v.Ballot.EpochData.ActiveSetHash)
		return proposal.Stored{}, &proposal.RuleError{
			Rule: proposal.RuleDependencyMissing, Action: validation.Ignore, Detail: err.Error(),
		}
	}
	if err == nil {
		err = en.err
	}
	if err != nil {
		c.failure = fmt.Errorf("store ballot %s: %w", v.ID, err)
		return proposal.Stored{}, err
	}
	return proposal.Stored{Known: en.known, Malicious: en.proof != nil}, nil
}

func (c *ballotCase) entry(v *proposal.Valid) *entry {
	row := db.Ballot{ID: v.ID, Decoded: v.Ballot, Blob: c.blob}
	if row.Blob == nil {
		row.Blob = codec.MustEncode(v.Ballot)
	}
	return &entry{row: row, valid: v, decoded: c.decoded, setWeight: c.setWeight, proposed: c.blob == nil}
}
