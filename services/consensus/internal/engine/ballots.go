package engine

import (
	"context"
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
	fetched bool // the active set was requested
	peers   []string
	// current is the layer to validate by if it is later than the clock's.
	current wire.LayerID
	// layer of the ballot, once it is decoded.
	layer wire.LayerID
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
	c.layer = b.Layer
	c.missing = c.absent(b)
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

// ActiveSetWeight implements proposal.World (spec 06 §7.4).
func (c *ballotCase) ActiveSetWeight(hash wire.Hash32) (uint64, error) {
	e := c.engine
	e.mu.RLock()
	weight, ok := e.weights.get(hash)
	e.mu.RUnlock()
	if ok {
		return weight, nil
	}
	set, err := e.wholeSet(c.ctx, hash)
	switch {
	case err != nil:
		c.failure = err
		return 0, err
	case set == nil:
		return c.absentActiveSet(hash)
	case len(set.Set) == 0:
		return 0, &proposal.RuleError{
			Rule: proposal.RuleActiveSetEmpty, Action: validation.Reject, Detail: hash.String(),
		}
	}
	weight, absent := c.weigh(set)
	if len(absent) > 0 {
		if err := e.Follow(c.ctx); err != nil {
			c.failure = err
			return 0, err
		}
		weight, absent = c.weigh(set)
	}
	if len(absent) > 0 && c.fetchATXs(absent) {
		weight, absent = c.weigh(set)
	}
	if len(absent) > 0 {
		return 0, fmt.Errorf("%d ATXs of active set %s are missing", len(absent), hash)
	}
	if c.failure = e.deps.DB.ConfirmActiveSet(c.ctx, hash, set.Epoch); c.failure != nil {
		return 0, c.failure
	}
	c.missing = nil
	e.mu.Lock()
	e.weights.put(hash, weight)
	e.mu.Unlock()
	return weight, nil
}

// absentActiveSet fetches a set that is not stored, once, or reports it as missing.
func (c *ballotCase) absentActiveSet(hash wire.Hash32) (uint64, error) {
	c.missing = []validation.Missing{{Hint: wire.HintActiveSet, Hash: hash}}
	if !c.fetches || c.fetched {
		return 0, fmt.Errorf("active set %s is missing", hash)
	}
	c.fetched = true
	if err := c.fetch(); err != nil {
		return 0, err
	}
	return c.ActiveSetWeight(hash)
}

// fetchATXs reports the members of a set that are missing, and requests them if fetches
// is set. It returns whether some may have arrived.
func (c *ballotCase) fetchATXs(absent []wire.ATXID) bool {
	c.missing = nil
	for _, id := range absent {
		c.missing = append(c.missing, validation.Missing{Hint: wire.HintATX, Hash: wire.Hash32(id)})
	}
	return c.fetches && c.fetch() == nil && c.engine.Follow(c.ctx) == nil
}

// weigh sums an active set and lists the ATXs that are not indexed. The hash of a set does not cover its epoch, so
// that any peer can change it: weigh corrects it by the first ATX.
func (c *ballotCase) weigh(set *wire.EpochActiveSet) (uint64, []wire.ATXID) {
	e := c.engine
	_, layer := c.Layers()
	e.mu.RLock()
	defer e.mu.RUnlock()
	for epoch := max(e.params.Epoch(layer), 1) - 1; epoch <= e.params.Epoch(layer)+1; epoch++ {
		if e.index.Epoch(epoch).Get(&set.Set[0]) != nil {
			set.Epoch = epoch
		}
	}
	known := e.index.Epoch(set.Epoch)
	sum := known.Weigh(set.Set)
	if sum.Found == len(set.Set) {
		return sum.Weight, nil
	}
	var absent []wire.ATXID
	for i := range set.Set {
		if known.Get(&set.Set[i]) == nil {
			absent = append(absent, set.Set[i])
		}
	}
	return sum.Weight, absent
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
	return &entry{row: row, valid: v, decoded: c.decoded}
}
