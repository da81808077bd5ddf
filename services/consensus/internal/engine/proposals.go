package engine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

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
// It fetches missing dependencies. An error is internal.
func (e *Engine) GossipedProposal(
	ctx context.Context, proposals ProposalStore, m contract.PeerMessage,
) (validation.Result, error) {
	c := newProposalCase(ctx, e, proposals, m.Peer, m.Body)
	_, err := e.validator.Gossip(c, m.Body)
	return c.result(err)
}

// SyncedProposal validates and stores a proposal that was fetched.
func (e *Engine) SyncedProposal(
	ctx context.Context, proposals ProposalStore, o contract.FetchedObject,
) (validation.Result, error) {
	c := newProposalCase(ctx, e, proposals, o.Peer, o.Body)
	_, err := e.validator.Synced(c, o.Body, o.Hash)
	return c.result(err)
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

// proposalCase implements proposal.ProposalStore for one proposal.
type proposalCase struct {
	ballotCase
	proposals ProposalStore
	raw       []byte // the proposal as it arrived
	layer     wire.LayerID
}

func newProposalCase(ctx context.Context, e *Engine, proposals ProposalStore, peer string, raw []byte) *proposalCase {
	c := &proposalCase{ballotCase: ballotCase{engine: e, ctx: ctx, fetches: true}, proposals: proposals, raw: raw}
	_, _ = codec.DecodePrefix(raw, &c.layer) // the first field; the validation rejects what has none
	if peer != "" {
		c.peers = []string{peer}
	}
	return c
}

// ProposalKnown implements proposal.ProposalStore.
func (c *proposalCase) ProposalKnown(id wire.ProposalID) bool {
	_, known := c.proposals.Find(id)
	return known
}

// ObtainTxs implements proposal.ProposalStore: state links the transactions that it has,
// and returns those to fetch. The proposals of a layer list much the same ones, a million in all,
// so it gets only those that no stored proposal has.
func (c *proposalCase) ObtainTxs(ids []wire.TransactionID) error {
	if ids = c.proposals.Unlisted(c.layer, ids); len(ids) == 0 {
		return nil
	}
	missing, err := c.link(ids)
	if err != nil || len(missing) == 0 {
		return err
	}
	for _, id := range missing {
		c.missing = append(c.missing, validation.Missing{Hint: wire.HintTX, Hash: wire.Hash32(id)})
	}
	if err := c.fetch(); err != nil {
		return err
	}
	missing, err = c.link(ids)
	if err == nil && len(missing) > 0 {
		err = fmt.Errorf("%d transactions are missing, first %s", len(missing), missing[0])
	}
	return err
}

func (c *proposalCase) link(ids []wire.TransactionID) ([]wire.TransactionID, error) {
	reply, err := bus.Request(c.ctx, c.engine.deps.Bus, contract.LinkProposal(),
		contract.ProposedTransactions{Layer: c.layer, Transactions: ids})
	if err != nil {
		c.failure = fmt.Errorf("link transactions: %w", err)
		return nil, c.failure
	}
	return reply.Transactions, nil
}

// StoreProposal implements proposal.ProposalStore.
func (c *proposalCase) StoreProposal(a *proposal.Arrival) error {
	accepted := hare.Accepted{Proposal: a.Proposal, Malicious: a.Ballot.Malicious}
	if data := a.Proposal.EpochData; data != nil {
		accepted.Beacon, accepted.Slots = data.Beacon, data.EligibilityCount
	} else {
		ref, ok := c.Reference(a.Proposal.RefBallot)
		if !ok {
			return &proposal.RuleError{
				Rule: proposal.RuleReferenceUnknown, Action: validation.Ignore, Detail: a.Proposal.RefBallot.String(),
			}
		}
		accepted.Beacon, accepted.Slots = ref.Beacon, ref.Slots
	}
	switch err := c.proposals.Add(accepted); {
	case errors.Is(err, protocol.ErrLayerEvicted):
		return &proposal.RuleError{Rule: proposal.RuleEvicted, Action: validation.Ignore, Detail: a.ID.String()}
	case errors.Is(err, protocol.ErrProposalKnown):
		return &proposal.RuleError{Rule: proposal.RuleKnown, Action: validation.Ignore, Detail: a.ID.String()}
	case err != nil:
		c.failure = err
		return err
	}
	row := db.Proposal{ID: a.ID, Layer: a.Proposal.Layer, Blob: c.raw}
	if _, err := c.engine.proposalRows.Do(c.ctx, row); err != nil {
		c.engine.deps.Log.Warn("storing proposal for peers failed", telemetry.KeyProposal, a.ID, telemetry.KeyErr, err)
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

// fetch requests missing objects from peers. The caller checks again what is missing.
func (c *ballotCase) fetch() error {
	for _, kind := range []wire.Hint{wire.HintATX, wire.HintBallot, wire.HintActiveSet, wire.HintTX} {
		var hashes []wire.Hash32
		for _, m := range c.missing {
			if m.Hint == kind {
				hashes = append(hashes, m.Hash)
			}
		}
		slices.SortFunc(hashes, wire.Compare[wire.Hash32])
		for part := range slices.Chunk(slices.Compact(hashes), contract.MaxFetchHashes) {
			if _, err := bus.Request(c.ctx, c.engine.deps.Bus, contract.Fetch(kind),
				contract.FetchRequest{Hashes: part, Peers: c.peers}); err != nil {
				return fmt.Errorf("fetch %d of %s: %w", len(part), kind, err)
			}
		}
	}
	return nil
}
