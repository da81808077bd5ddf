package simulation

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/pkg/block"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/mempool"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// plan is a block that is executed before it is made, once the state has the layer below.
type plan struct{ *block.Plan }

// plansInterval is the pause between two checks for plans that can be executed.
const plansInterval = 500 * time.Millisecond

// makeBlock makes the block of hare's output (spec 06 §10.1).
func (n *node) makeBlock(layer wire.LayerID, ids []wire.ProposalID) {
	if len(ids) == 0 {
		n.adopt(layer, wire.BlockID{})
		return
	}
	p, err := n.planBlock(layer, ids)
	n.net.log(n, "hare agreed on %d proposals in layer %v: optimistic %v, error %v",
		len(ids), layer, p != nil && p.Optimistic, err)
	switch {
	case err != nil:
		n.handled.Remove(layer) // votes or a certificate decide
	case p.Optimistic:
		n.plans[layer] = plan{p}
		n.executePlans()
	default:
		b := p.Block()
		n.storeBlock(b)
		n.adopt(layer, b.ID())
	}
}

func (n *node) planBlock(layer wire.LayerID, ids []wire.ProposalID) (*block.Plan, error) {
	var candidates []block.Candidate
	for _, id := range ids {
		p, ok := n.fetchProposal(layer, id)
		entry := n.index.Epoch(n.net.params.Epoch(layer)).Get(&p.AtxID)
		if !ok || entry == nil {
			return nil, fmt.Errorf("%w: proposal %v", errMissing, id)
		}
		candidates = append(candidates, block.Candidate{
			ID: id, ATX: p.AtxID, Weight: entry.Weight, BaseHeight: entry.BaseHeight,
			Slots: p.slots, Proofs: len(p.EligibilityProofs), MeshHash: p.MeshHash, Txs: p.TxIDs,
		})
	}
	before, _ := n.db.aggregated(layer - 1)
	return block.Generate(block.Params{
		GasLimit: n.net.params.BlockGasLimit, Threshold: n.net.params.OptimisticFilteringThreshold,
	}, layer, candidates, before, func(id wire.TransactionID) (mempool.BlockTx, bool) {
		tx := n.db.txs[id]
		if tx == nil {
			return mempool.BlockTx{}, false
		}
		_, done := n.db.ledger.results[id]
		return mempool.BlockTx{Tx: tx.Tx, Applied: done}, true
	})
}

// fetchProposal returns a stored proposal, if necessary after it was fetched.
func (n *node) fetchProposal(layer wire.LayerID, id wire.ProposalID) (accepted, bool) {
	for _, p := range n.peers(nil) {
		if _, ok := n.bodies[layer][id]; ok {
			break
		}
		if body, ok := p.bodies[layer][id]; ok {
			_, _ = n.validator.Synced(n.proposalCase(p), codec.MustEncode(body.Proposal), wire.Pad32(id))
		}
	}
	a, ok := n.bodies[layer][id]
	if !ok {
		a.Proposal = new(wire.Proposal)
	}
	return a, ok
}

// executePlans executes the layers after the last applied one, as long as their plans wait.
func (n *node) executePlans() {
	for len(n.plans) > 0 {
		next := n.db.ledger.last + 1
		for layer := range n.plans {
			if layer < next {
				n.release(layer) // votes or a certificate decided the layer
			}
		}
		p, ok := n.plans[next]
		if !ok {
			break
		}
		b, err := n.executeAhead(p.Block().InnerBlock)
		n.net.check(err == nil, n, "executing layer %v: %v", next, err)
		n.storeBlock(b)
		n.adopt(next, b.ID())
		n.release(next)
	}
	if len(n.plans) > 0 {
		n.set(&n.onPlans, n.now().Add(plansInterval))
	}
}

func (n *node) release(layer wire.LayerID) {
	delete(n.plans, layer)
	n.handled.Remove(layer)
}

// adopt makes a block the node's output of a layer, certifies it and processes the layer (spec 06
// §10.6, §12.4).
func (n *node) adopt(layer wire.LayerID, id wire.BlockID) {
	n.register(layer, id)
	row := n.db.layer(layer)
	insert, notify := block.LocalOutput(row.outputs, id)
	if insert != nil {
		row.outputs = append(row.outputs, *insert)
	}
	if notify {
		n.tortoise.OnHareOutput(layer, id)
	}
	n.certify(layer, id)
	n.processOne(layer)
	n.handled.Remove(layer)
}

// register gives an output to the certifier. The collected messages may complete a certificate.
func (n *node) register(layer wire.LayerID, id wire.BlockID) {
	save, err := n.certifier.Register(layer, id, n.rows)
	n.saveCertificate(save, err)
}

func (n *node) rows(layer wire.LayerID) ([]block.Row, error) { return n.db.layer(layer).outputs, nil }

func (n *node) saveCertificate(save *block.Save, err error) {
	n.net.check(err == nil || errors.As(err, new(*block.RuleError)), n, "certifier: %v", err)
	if save == nil {
		return
	}
	row := n.db.layer(save.Layer)
	row.outputs = save.Rows(row.outputs)
	if save.Multiple() {
		n.tortoise.OnHareOutput(save.Layer, wire.BlockID{})
	}
}

// certify publishes the certify messages of the identities in the committee.
func (n *node) certify(layer wire.LayerID, id wire.BlockID) {
	b, ok := n.db.beacons[n.net.params.Epoch(layer)]
	if !ok {
		return
	}
	for _, i := range n.identities {
		m := wire.CertifyMessage{SmesherID: i.id}
		m.LayerID, m.BlockID, m.Proof = layer, id, i.prove(eligibility.Message(b, block.Round, layer))
		count, err := n.oracle.Count(n.net.certifierSeat(&m))
		if err != nil || count == 0 {
			continue
		}
		m.EligibilityCnt = count
		m.Signature = i.sign(signing.SignCertify{Content: m.CertifyContent})
		if raw := codec.MustEncode(&m); n.handleCertify(raw) == validation.Accept {
			n.net.publish(n, newMessage(topicCertify, raw))
		}
	}
}

// certifyAgain certifies the outputs of the last layers that have no certificate. The messages
// that were collected before a restart are lost.
func (n *node) certifyAgain() {
	current := n.layer()
	for layer := max(n.net.genesis+1,
		current-min(current, wire.LayerID(n.net.params.Tortoise.Zdist))); layer <= current; layer++ {
		for _, r := range slices.Clone(n.db.layer(layer).outputs) {
			if r.Valid && r.Certificate == nil {
				n.register(layer, r.Block)
				n.certify(layer, r.Block)
			}
		}
	}
}

func (n *node) handleCertify(raw []byte) validation.Action {
	action, save, err := n.certifier.OnMessage(raw, n.layer(), n.rows)
	n.saveCertificate(save, err)
	return action
}

// certifiers validates certify messages (block.Validator).
type certifiers struct{ *node }

// BeaconKnown implements block.Validator.
func (c certifiers) BeaconKnown(layer wire.LayerID) bool {
	_, ok := c.db.beacons[c.net.params.Epoch(layer)]
	return ok
}

// Signed implements block.Validator.
func (c certifiers) Signed(m *wire.CertifyMessage) bool {
	return c.net.verify(signing.Hare, m.SmesherID, m.SignedBytes(), m.Signature)
}

// Eligible implements block.Validator.
func (c certifiers) Eligible(m *wire.CertifyMessage) (bool, error) {
	ok, err := c.oracle.Validate(c.net.certifierSeat(m), m.EligibilityCnt)
	return ok && err == nil, nil
}
