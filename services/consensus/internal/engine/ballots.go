package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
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
	v := &ballotValidation{engine: e, ctx: ctx, known: e.tortoise, blob: blob, current: current}
	_, err := e.validator.SyncedBallot(v, blob, id)
	return v.result(err)
}

// ballotValidation provides what the validation of one ballot reads and stores
// (proposal.World).
type ballotValidation struct {
	engine *Engine
	ctx    context.Context //nolint:containedctx // of the request that brought the ballot; it ends with it
	blob   []byte
	votes  *tortoise.Decoded
	known  knownBallots
	// missing is for gossip to fetch. Nothing here waits for a peer, so that no peer can occupy a worker.
	missing []validation.Missing
	// signedBallot is the ballot, once it is known that the owner of its ATX has signed it.
	signedBallot *wire.Ballot
	// current is the layer to validate by if it is later than the clock's.
	current wire.LayerID
	// setWeight is the weight of the ballot's active set. It is nil if no set was needed, or the weight was cached.
	setWeight *uint64
	// internalErr is internal, and does not count against the peer.
	internalErr error
}

// result converts the error of the validation to a result for gossip, and records a refused ballot for Review.
func (v *ballotValidation) result(err error) (validation.Result, error) {
	rule, ok := proposal.RuleOf(err)
	switch {
	case v.internalErr != nil:
		return validation.Result{}, v.internalErr
	case err == nil:
		return validation.Result{Action: validation.Accept}, nil
	case !ok:
		return validation.Result{}, err
	case rule.Action == validation.Reject:
		v.missing = nil // nothing is fetched for an invalid ballot
	}
	if v.signedBallot != nil {
		v.engine.refusals.add(v.signedBallot, rule.Rule, v.missing)
	}
	return validation.Of(rule.Action, err, v.missing...)
}

func missingObjects[T ~[32]byte](hint wire.Hint, ids ...T) []validation.Missing {
	return slicesx.Map(ids, func(id *T) validation.Missing {
		return validation.Missing{Hint: hint, Hash: wire.Hash32(*id)}
	})
}

// Layers implements proposal.World.
func (v *ballotValidation) Layers() (processed, current wire.LayerID) {
	return wire.LayerID(v.engine.processed.Load()), max(v.current, v.engine.currentLayer())
}

// BallotKnown implements proposal.World.
func (v *ballotValidation) BallotKnown(id wire.BallotID) bool {
	_, ok := v.Reference(id)
	return ok
}

// Reference implements proposal.World.
func (v *ballotValidation) Reference(id wire.BallotID) (proposal.Reference, bool) {
	v.engine.mu.RLock()
	defer v.engine.mu.RUnlock()
	ref, ok := v.known.Reference(id)
	return proposal.Reference{
		Smesher: ref.Smesher, Atx: ref.ATX, Epoch: v.engine.params.Epoch(ref.Layer),
		Beacon: ref.Beacon, Slots: ref.Slots, Inherited: ref.Inherited,
	}, ok
}

// knownBallots is the tortoise or a trial of it.
type knownBallots interface {
	Reference(wire.BallotID) (tortoise.Reference, bool)
	Decode(*tortoise.Ballot) (*tortoise.Decoded, error)
}

// ATX implements proposal.World.
func (v *ballotValidation) ATX(epoch wire.EpochID, id wire.ATXID) (proposal.ATX, bool) {
	entry, ok := v.engine.ATX(epoch, id)
	return votingATX(&entry), ok
}

// Obtain implements proposal.World. It fails unless the ballot's ATX, base ballot and reference ballot are known, and
// records what is missing. The ballot's ATX pays from its budget for the sets of the ballots that it lacks.
func (v *ballotValidation) Obtain(b *wire.Ballot) error {
	if err := v.obtainATX(b); err != nil {
		return err
	}
	for _, id := range [...]wire.BallotID{b.Votes.Base, b.RefBallot} {
		if wire.IsZero(id) || v.BallotKnown(id) {
			continue
		}
		v.missing = append(v.missing, missingObjects(wire.HintBallot, wire.Pad32(id))...)
		v.engine.budget.addSponsors(v.engine.currentLayer(), b, id)
	}
	if len(v.missing) > 0 {
		return fmt.Errorf("ballot %s is missing", v.missing[0].Hash)
	}
	if v.isFurtherEquivocation(b) && !v.engine.budget.spendOnEquivocation(v.engine.currentLayer(), b) {
		return &proposal.RuleError{
			Rule: ruleDelayed, Action: validation.Ignore, Detail: "the ATX has equivocated too often in this layer",
		}
	}
	return nil
}

// isFurtherEquivocation reports whether a ballot proves nothing new, and would cost its identity nothing.
func (v *ballotValidation) isFurtherEquivocation(b *wire.Ballot) bool {
	v.engine.mu.RLock()
	defer v.engine.mu.RUnlock()
	return v.engine.index.Malicious(b.SmesherID) && v.engine.tortoise.HasBallot(b.Layer, b.AtxID)
}

// obtainATX fails unless the index has the ballot's ATX, and its signer owns that. A later rule requires that anyway,
// and a mere key must not have ballots or sets fetched.
func (v *ballotValidation) obtainATX(b *wire.Ballot) error {
	epoch := v.engine.params.Epoch(b.Layer)
	atx, ok := v.ATX(epoch, b.AtxID)
	if !ok {
		if err := v.loadATX(b, epoch); err != nil {
			return err
		}
		atx, ok = v.ATX(epoch, b.AtxID)
	}
	if !ok {
		return fmt.Errorf("ATX %s is not for epoch %d, or that is evicted", b.AtxID, epoch)
	}
	if err := proposal.CheckOwner(b, atx); err != nil {
		return err
	}
	v.signedBallot = b
	return nil
}

// loadATX has a ballot's ATX indexed if it is stored. Only its owner can have an epoch loaded for that.
func (v *ballotValidation) loadATX(b *wire.Ballot, epoch wire.EpochID) error {
	found, err := v.engine.deps.DB.ATXsByID(v.ctx, []wire.ATXID{b.AtxID})
	if err != nil {
		v.internalErr = err
		return err
	}
	if len(found) == 0 {
		v.missing = missingObjects(wire.HintATX, b.AtxID)
		return fmt.Errorf("ATX %s is missing", b.AtxID)
	}
	if found[0].TargetEpoch() == epoch && found[0].Node == b.SmesherID {
		err := v.engine.loadIfNear(v.ctx, epoch)
		if errors.Is(err, errTooFarAhead) {
			return err // the ballot is too early, which is no internal failure
		}
		if err != nil {
			v.internalErr = err
			return err
		}
	}
	v.internalErr = v.engine.index.follow(v.ctx)
	return v.internalErr
}

// DecodeVotes implements proposal.World.
func (v *ballotValidation) DecodeVotes(b *wire.Ballot) error {
	counted := tortoise.BallotOf(b)
	// Decoding writes only to scratch space, but all callers share it.
	v.engine.mu.Lock()
	defer v.engine.mu.Unlock()
	decoded, err := v.known.Decode(&counted)
	if err != nil {
		return fmt.Errorf("decode votes: %w", err)
	}
	v.votes = decoded
	return nil
}

// VerifyVRF implements proposal.World.
func (v *ballotValidation) VerifyVRF(node wire.NodeID, message []byte, proof *wire.VrfSignature) bool {
	return v.engine.verifyVRF(node, message, *proof)
}

// StoreBallot implements proposal.World: the ballot is counted after it is stored.
func (v *ballotValidation) StoreBallot(valid *proposal.Valid) (proposal.Stored, error) {
	if err := v.payForVotes(valid); err != nil {
		return proposal.Stored{}, err
	}
	pending := v.newPending(valid)
	err := v.engine.writer.put(v.ctx, pending)
	if errors.Is(err, errSetEvicted) {
		v.missing = missingObjects(wire.HintActiveSet, valid.Ballot.EpochData.ActiveSetHash)
		return proposal.Stored{}, &proposal.RuleError{
			Rule: proposal.RuleDependencyMissing, Action: validation.Ignore, Detail: err.Error(),
		}
	}
	if err == nil {
		err = pending.err
	}
	if err != nil {
		v.internalErr = fmt.Errorf("store ballot %s: %w", valid.ID, err)
		return proposal.Stored{}, err
	}
	return proposal.Stored{Known: pending.known, Malicious: pending.proof != nil}, nil
}

func (v *ballotValidation) newPending(valid *proposal.Valid) *pendingBallot {
	row := db.Ballot{ID: valid.ID, Decoded: valid.Ballot, Blob: v.blob}
	if row.Blob == nil {
		row.Blob = codec.MustEncode(valid.Ballot)
	}
	return &pendingBallot{row: row, valid: valid, votes: v.votes, setWeight: v.setWeight, inProposal: v.blob == nil}
}
