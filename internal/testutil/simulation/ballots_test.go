package simulation

import (
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ballotCase is the validation of one ballot or proposal (proposal.ProposalStore). It fetches
// what is missing, first from the peer that sent it.
type ballotCase struct {
	*node
	from    *node
	decoded *tortoise.Decoded
}

func (n *node) proposalCase(from *node) *ballotCase { return &ballotCase{node: n, from: from} }

var errMissing = errors.New("object is missing")

// Layers implements proposal.World.
func (c *ballotCase) Layers() (processed, current wire.LayerID) { return c.mesh.Processed(), c.layer() }

// BallotKnown implements proposal.World.
func (c *ballotCase) BallotKnown(id wire.BallotID) bool { return c.tortoise.Knows(id) }

// Reference implements proposal.World.
func (c *ballotCase) Reference(id wire.BallotID) (proposal.Reference, bool) {
	ref, ok := c.tortoise.Reference(id)
	return proposal.Reference{
		Smesher: ref.Smesher, Atx: ref.ATX, Epoch: c.net.params.Epoch(ref.Layer), Beacon: ref.Beacon, Slots: ref.Slots,
	}, ok
}

// ATX implements proposal.World.
func (c *ballotCase) ATX(epoch wire.EpochID, id wire.ATXID) (proposal.ATX, bool) {
	entry := c.index.Epoch(epoch).Get(&id)
	if entry == nil {
		return proposal.ATX{}, false
	}
	return proposal.ATX{Node: entry.NodeID, Weight: entry.Weight, Nonce: entry.Nonce}, true
}

// Obtain implements proposal.World.
func (c *ballotCase) Obtain(b *wire.Ballot) error {
	for _, id := range [...]wire.BallotID{b.Votes.Base, b.RefBallot} {
		if !wire.IsZero(id) && !c.tortoise.Knows(id) && !c.fetchBallot(c.from, id) {
			return fmt.Errorf("%w: ballot %v", errMissing, id)
		}
	}
	if !c.fetchATX(c.from, b.AtxID) {
		return fmt.Errorf("%w: ATX %v", errMissing, b.AtxID)
	}
	return nil
}

// ActiveSetWeight implements proposal.World.
func (c *ballotCase) ActiveSetWeight(hash wire.Hash32) (uint64, error) {
	set := c.fetchSet(c.from, hash)
	if set == nil {
		return 0, fmt.Errorf("%w: active set %v", errMissing, hash)
	}
	for _, id := range set.Set {
		if !c.fetchATX(c.from, id) {
			return 0, fmt.Errorf("%w: ATX %v", errMissing, id)
		}
	}
	return c.index.Epoch(set.Epoch).Weigh(set.Set).Weight, nil
}

// DecodeVotes implements proposal.World.
func (c *ballotCase) DecodeVotes(b *wire.Ballot) (err error) {
	ballot := tortoise.BallotOf(b)
	c.decoded, err = c.tortoise.Decode(&ballot)
	return err
}

// VerifyVRF implements proposal.World.
func (c *ballotCase) VerifyVRF(id wire.NodeID, message []byte, proof *wire.VrfSignature) bool {
	return c.net.verifyVRF(id, message, *proof)
}

// StoreBallot implements proposal.World.
func (c *ballotCase) StoreBallot(v *proposal.Valid) (proposal.Stored, error) {
	stored := proposal.Stored{}
	if _, stored.Known = c.db.ballots[v.ID]; !stored.Known {
		stored.Malicious = c.equivocates(v)
		c.db.addBallot(v.ID, v.Ballot)
	}
	c.mesh.Seen(v.Ballot.Layer)
	if err := c.tortoise.Store(c.decoded, stored.Malicious); err != nil &&
		!errors.Is(err, &tortoise.RuleError{Rule: tortoise.RuleBallotExists}) {
		return stored, err
	}
	c.doBeacon(c.beacon.ReportBallot(c.net.params.Epoch(v.Ballot.Layer), beacon.BallotReport{
		Ballot: v.ID, Beacon: v.Beacon, Proofs: uint32(len(v.Ballot.EligibilityProofs)),
		Per: beacon.EligibilityWeight(v.ATX.Weight, v.Slots),
	}))
	return stored, nil
}

// equivocates reports whether a ballot is its smesher's second in the layer, which makes the
// smesher malicious. One proof is enough.
func (c *ballotCase) equivocates(v *proposal.Valid) bool {
	if c.index.Malicious(v.Ballot.SmesherID) {
		return false
	}
	for _, other := range c.db.voted[v.Ballot.Layer] {
		if other.SmesherID != v.Ballot.SmesherID {
			continue
		}
		half := func(b *wire.Ballot) wire.BallotProofMsg {
			return wire.BallotProofMsg{
				InnerMsg:  wire.BallotMetadata{Layer: b.Layer, MsgHash: b.Hash()},
				SmesherID: b.SmesherID, Signature: b.Signature,
			}
		}
		c.report(&wire.MalfeasanceProof{
			Layer: v.Ballot.Layer, Type: wire.MultipleBallots,
			Data: &wire.BallotProof{Messages: [2]wire.BallotProofMsg{half(other), half(v.Ballot)}},
		})
		return true
	}
	return false
}

// accepted is a valid proposal with the values of its reference ballot.
type accepted struct {
	*wire.Proposal
	beacon wire.Beacon
	slots  uint32
}

// ProposalKnown implements proposal.ProposalStore.
func (c *ballotCase) ProposalKnown(id wire.ProposalID) bool {
	for _, layer := range c.bodies {
		if _, ok := layer[id]; ok {
			return true
		}
	}
	return false
}

// ObtainTxs implements proposal.ProposalStore.
func (c *ballotCase) ObtainTxs(ids []wire.TransactionID) error {
	if !c.fetchTxs(c.from, ids) {
		return fmt.Errorf("%w: transactions", errMissing)
	}
	return nil
}

// StoreProposal implements proposal.ProposalStore.
func (c *ballotCase) StoreProposal(a *proposal.Arrival) error {
	p := a.Proposal
	id := p.Ballot.ID()
	ref, ok := c.tortoise.Reference(id)
	if !ok {
		return &proposal.RuleError{Rule: proposal.RuleReferenceUnknown, Action: validation.Ignore}
	}
	err := c.proposals.Add(hare.StoredProposal{
		ID: a.ID, Layer: p.Layer, ATX: p.AtxID, Smesher: p.SmesherID, Flagged: a.Ballot.Malicious,
		Beacon: ref.Beacon, FirstProof: &p.EligibilityProofs[0].Sig,
	})
	if err != nil {
		return &proposal.RuleError{Rule: proposal.RuleEvicted, Action: validation.Ignore, Detail: err.Error()}
	}
	if c.bodies[p.Layer] == nil {
		c.bodies[p.Layer] = make(map[wire.ProposalID]accepted)
	}
	c.bodies[p.Layer][a.ID] = accepted{p, ref.Beacon, ref.Slots}
	c.link(p.Layer, p.TxIDs)
	return nil
}

// fetchBallot fetches a ballot that a connected node has.
func (n *node) fetchBallot(from *node, id wire.BallotID) bool {
	for _, p := range n.peers(from) {
		if b := p.db.ballots[id]; b != nil {
			_, err := n.validator.SyncedBallot(n.proposalCase(p), codec.MustEncode(b), id)
			return err == nil
		}
	}
	return false
}

// fetchATX reports whether an ATX is stored, if necessary after it was fetched.
func (n *node) fetchATX(from *node, id wire.ATXID) bool {
	a := n.net.atxs[id]
	if a == nil {
		return false
	}
	for _, p := range n.peers(from) {
		if n.db.hasATX(a) {
			return true
		}
		if p.db.hasATX(a) {
			n.storeATX(a)
		}
	}
	return n.db.hasATX(a)
}

func (n *node) fetchSet(from *node, hash wire.Hash32) *wire.EpochActiveSet {
	for _, p := range n.peers(from) {
		if n.db.sets[hash] != nil {
			break
		}
		if set := p.db.sets[hash]; set != nil && proposal.CheckActiveSet(set.Set, hash) == nil {
			n.db.sets[hash] = set
		}
	}
	return n.db.sets[hash]
}

func (n *node) fetchTxs(from *node, ids []wire.TransactionID) bool {
	for _, id := range ids {
		for _, p := range n.peers(from) {
			if tx := p.db.txs[id]; tx != nil {
				n.storeTx(tx.raw)
				break
			}
		}
		if n.db.txs[id] == nil {
			return false
		}
	}
	return true
}
