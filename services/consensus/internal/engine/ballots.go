package engine

import (
	"context"
	"errors"
	"fmt"
	"slices"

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
	c := &ballotCase{engine: e, ctx: ctx, blob: blob, current: current}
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
	missing []validation.Missing
	// fetches enables requests for missing objects, first to the peers that sent the
	// ballot.
	fetches bool
	peers   []string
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
	return validation.Of(rule.Action, err, c.missing...)
}

// Layers implements proposal.World.
func (c *ballotCase) Layers() (processed, current wire.LayerID) {
	return wire.LayerID(c.engine.processed.Load()), max(c.current, c.engine.current())
}

// BallotKnown implements proposal.World.
func (c *ballotCase) BallotKnown(id wire.BallotID) bool {
	c.engine.mu.RLock()
	defer c.engine.mu.RUnlock()
	return c.engine.tortoise.Knows(id)
}

// Reference implements proposal.World.
func (c *ballotCase) Reference(id wire.BallotID) (proposal.Reference, bool) {
	return c.engine.reference(c.engine.tortoise, id)
}

// knownBallots is the tortoise or a trial of it.
type knownBallots interface {
	Reference(wire.BallotID) (tortoise.Reference, bool)
	Decode(*tortoise.Ballot) (*tortoise.Decoded, error)
}

func (e *Engine) reference(known knownBallots, id wire.BallotID) (proposal.Reference, bool) {
	e.mu.RLock()
	defer e.mu.RUnlock()
	ref, ok := known.Reference(id)
	return proposal.Reference{
		Smesher: ref.Smesher, Atx: ref.ATX, Epoch: e.params.Epoch(ref.Layer), Beacon: ref.Beacon, Slots: ref.Slots,
	}, ok
}

// ATX implements proposal.World.
func (c *ballotCase) ATX(epoch wire.EpochID, id wire.ATXID) (proposal.ATX, bool) {
	c.engine.mu.RLock()
	defer c.engine.mu.RUnlock()
	entry := c.engine.index.Epoch(epoch).Get(&id)
	if entry == nil {
		return proposal.ATX{}, false
	}
	return votingATX(entry), true
}

// Obtain implements proposal.World. It reads the feeds once; what is missing afterwards
// is returned to the caller, who fetches it.
func (c *ballotCase) Obtain(b *wire.Ballot) error {
	if err := c.reach(b); err != nil {
		return err
	}
	c.missing = c.absent(b)
	c.sponsor(b)
	if len(c.missing) > 0 && c.fetches {
		if err := c.fetch(); err != nil {
			return err
		}
	}
	// Only an ATX can arrive through a feed: ballots that name invented objects must not
	// cause queries.
	if slices.ContainsFunc(c.missing, func(m validation.Missing) bool { return m.Hint == wire.HintATX }) {
		if err := c.engine.Follow(c.ctx); err != nil {
			c.failure = err
			return err
		}
		c.missing = c.absent(b)
	}
	if len(c.missing) > 0 {
		return fmt.Errorf("%d dependencies are missing, first %s %s",
			len(c.missing), c.missing[0].Hint, c.missing[0].Hash)
	}
	return nil
}

func (c *ballotCase) absent(b *wire.Ballot) (out []validation.Missing) {
	c.engine.mu.RLock()
	defer c.engine.mu.RUnlock()
	for _, id := range [...]wire.BallotID{b.Votes.Base, b.RefBallot} {
		if !wire.IsZero(id) && !c.engine.tortoise.Knows(id) {
			out = append(out, validation.Missing{Hint: wire.HintBallot, Hash: wire.Pad32(id)})
		}
	}
	if c.engine.index.Epoch(c.engine.params.Epoch(b.Layer)).Get(&b.AtxID) == nil {
		out = append(out, validation.Missing{Hint: wire.HintATX, Hash: wire.Hash32(b.AtxID)})
	}
	return out
}

// DecodeVotes implements proposal.World.
func (c *ballotCase) DecodeVotes(b *wire.Ballot) error { return c.decodeVotes(c.engine.tortoise, b) }

func (c *ballotCase) decodeVotes(known knownBallots, b *wire.Ballot) error {
	counted := tortoise.BallotOf(b)
	// Decoding writes only to scratch space, but all callers share it.
	c.engine.mu.Lock()
	defer c.engine.mu.Unlock()
	decoded, err := known.Decode(&counted)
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
		c.missing = []validation.Missing{{Hint: wire.HintActiveSet, Hash: v.Ballot.EpochData.ActiveSetHash}}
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
