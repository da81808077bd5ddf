package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/codec"
	protocol "github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
	"github.com/smeshery/smeshery/services/consensus/internal/hare"
)

// ProposalStore has the valid proposals for hare and for making blocks; *hare.Proposals
// implements it.
type ProposalStore interface {
	Find(wire.ProposalID) (*wire.Proposal, bool)
	Add(hare.Accepted) error
	Unlisted(wire.LayerID, []wire.TransactionID) []wire.TransactionID
}

// GossipedProposal validates and stores a proposal, from gossip or local (spec 06 §7.1).
// An error is internal.
func (e *Engine) GossipedProposal(
	ctx context.Context, proposals ProposalStore, m contract.PeerMessage,
) (validation.Result, error) {
	v := newProposalValidation(ctx, e, proposals, m.Body)
	_, err := e.validator.Gossip(v, m.Body)
	return v.result(err)
}

// SyncedProposal validates and stores a proposal that was fetched. Hare has agreed on it, so it cannot wait for a
// later layer.
func (e *Engine) SyncedProposal(
	ctx context.Context, proposals ProposalStore, o contract.FetchedObject,
) (validation.Result, error) {
	v := newProposalValidation(ctx, e, proposals, o.Body)
	var ballot wire.InnerBallot // the first fields
	if _, err := codec.DecodePrefix(o.Body, &ballot); err == nil {
		e.budget.grantOwnBudget(e.currentLayer(), (&wire.Ballot{InnerBallot: ballot}).ID())
	}
	_, err := e.validator.Synced(v, o.Body, o.Hash)
	return v.result(err)
}

// RestoreProposals validates and stores those proposals of a layer again that an earlier leader had
// accepted: gossip does not deliver them twice. It tries all, and returns the first error.
func (e *Engine) RestoreProposals(ctx context.Context, proposals ProposalStore, layer wire.LayerID) error {
	blobs, err := e.deps.DB.Proposals(ctx, layer)
	for i := 0; i < len(blobs) && ctx.Err() == nil; i++ {
		_, failure := e.GossipedProposal(ctx, proposals, contract.PeerMessage{Body: blobs[i]})
		err = cmp.Or(err, failure)
	}
	return err
}

// proposalValidation implements proposal.ProposalStore for one proposal.
type proposalValidation struct {
	ballotValidation
	proposals ProposalStore
	raw       []byte // the proposal as it arrived
	layer     wire.LayerID
}

func newProposalValidation(ctx context.Context, e *Engine, proposals ProposalStore, raw []byte) *proposalValidation {
	v := &proposalValidation{
		ballotValidation: ballotValidation{engine: e, ctx: ctx, known: e.tortoise},
		proposals:        proposals,
		raw:              raw,
	}
	_, _ = codec.DecodePrefix(raw, &v.layer) // the first field; the validation rejects what has none
	return v
}

// ProposalKnown implements proposal.ProposalStore.
func (v *proposalValidation) ProposalKnown(id wire.ProposalID) bool {
	_, known := v.proposals.Find(id)
	return known
}

// ObtainTxs implements proposal.ProposalStore: state links the transactions that it has,
// and returns those to fetch. The proposals of a layer list much the same ones, a million in all,
// so it gets only those that no stored proposal has.
func (v *proposalValidation) ObtainTxs(ids []wire.TransactionID) error {
	if ids = v.proposals.Unlisted(v.layer, ids); len(ids) == 0 {
		return nil
	}
	reply, err := bus.Request(v.ctx, v.engine.deps.Bus, contract.LinkProposal(),
		contract.ProposedTransactions{Layer: v.layer, Transactions: ids})
	if err != nil {
		v.internalErr = fmt.Errorf("link transactions: %w", err)
		return v.internalErr
	}
	if v.missing = missingObjects(wire.HintTX, reply.Transactions...); len(v.missing) > 0 {
		return fmt.Errorf("%d transactions are missing, first %s", len(v.missing), v.missing[0].Hash)
	}
	return nil
}

// StoreProposal implements proposal.ProposalStore.
func (v *proposalValidation) StoreProposal(a *proposal.Arrival) error {
	accepted := hare.Accepted{Proposal: a.Proposal, Malicious: a.Ballot.Malicious, Beacon: a.Beacon, Slots: a.Slots}
	switch err := v.proposals.Add(accepted); {
	case errors.Is(err, protocol.ErrLayerEvicted):
		return &proposal.RuleError{Rule: proposal.RuleEvicted, Action: validation.Ignore, Detail: a.ID.String()}
	case errors.Is(err, protocol.ErrProposalKnown):
		return &proposal.RuleError{Rule: proposal.RuleKnown, Action: validation.Ignore, Detail: a.ID.String()}
	case err != nil:
		v.internalErr = err
		return err
	}
	v.engine.detector.examine(v.ctx, a)
	row := db.Proposal{ID: a.ID, Layer: a.Proposal.Layer, Blob: v.raw}
	if _, err := v.engine.proposalRows.Do(v.ctx, row); err != nil {
		v.engine.deps.Log.Warn("storing proposal for peers failed", telemetry.KeyProposal, a.ID, telemetry.KeyErr, err)
	}
	return nil
}

// proposalBatch limits a statement, because a proposal with all its transactions has megabytes.
const proposalBatch = 32

func (e *Engine) insertProposals(ctx context.Context, rows []db.Proposal) ([]struct{}, error) {
	return make([]struct{}, len(rows)), e.deps.DB.InsertProposals(ctx, rows...)
}

// DeleteProposals deletes the stored proposals of layers that hare no longer decides.
func (e *Engine) DeleteProposals(ctx context.Context, current wire.LayerID) error {
	zdist := wire.LayerID(e.params.Tortoise.Zdist)
	return e.deps.DB.DeleteProposals(ctx, current-min(current, zdist))
}
