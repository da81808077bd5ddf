package simulation

import (
	"errors"
	"time"

	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/hare"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (n *node) startHare() {
	w := n.net
	n.oracle = eligibility.NewOracle(eligibility.Params{
		LayersPerEpoch: w.params.LayersPerEpoch,
		Confidence:     w.params.EligibilityConfidence, EffectiveGenesis: w.genesis,
	}, records{n}, w.verifyVRF)
	h, err := hare.New(w.hareParams(), n.oracle, surroundings{n})
	w.check(err == nil, n, "hare: %v", err)
	n.hare = h
}

// startLayer starts a hare session, unless the layer had started before the node.
func (n *node) startLayer(layer wire.LayerID) {
	n.proposals.OnLayer(layer)
	for old := range n.bodies {
		if old+wire.LayerID(n.net.params.Tortoise.Zdist) < layer {
			delete(n.bodies, old)
		}
	}
	n.oracle.SetSynced(n.synced)
	if layer < n.first {
		return
	}
	in := hare.LayerStart{Layer: layer, Start: n.net.calendar.Start(layer), Synced: n.synced, Identities: n.ids()}
	if b, ok := n.db.beacons[n.net.params.Epoch(layer)]; ok {
		in.Beacon = &b
	}
	n.doHare(n.hare.StartLayer(in))
}

func (n *node) tickHare() { n.doHare(n.hare.Tick(n.now())) }

var errNoList = errors.New("peer does not have the list")

// handleHare validates a message; a compact one may need the full list of the peer.
func (n *node) handleHare(from *node, raw []byte) validation.Action {
	step := n.hare.Handle(hare.Peer(from.name()), raw)
	for step.Action == validation.Unknown {
		request := step.Effects[0].(hare.Fetch).Request
		if reply, ok := from.hare.Serve(request[:]); ok {
			step = n.hare.Fetched(step.Ticket, reply, nil)
		} else {
			step = n.hare.Fetched(step.Ticket, nil, errNoList)
		}
	}
	n.doHare(step.Effects)
	return step.Action
}

// doHare executes effects, and waits for the next round.
func (n *node) doHare(effects []hare.Effect) {
	for _, effect := range effects {
		switch e := effect.(type) {
		case hare.Prove:
			n.prove(e)
		case hare.Sign:
			for _, m := range e.Messages {
				n.signHare(m)
			}
		case hare.Publish:
			n.net.publish(n, newMessage(topicHare, e.Message))
		case hare.WeakCoin:
			n.db.layer(e.Layer).coin = &e.Coin
			n.tortoise.OnWeakCoin(e.Layer, e.Coin)
		case hare.Result:
			n.makeBlock(e.Layer, e.Proposals)
		case hare.Equivocation:
			n.report(e.Proof)
		case hare.AddLayer:
			n.handled.Add(e.Layer)
		case hare.RemoveLayer:
			n.handled.Remove(e.Layer)
		case hare.Ended:
			n.net.count(e.Err)
		}
	}
	next, _ := n.hare.NextTick()
	n.set(&n.onHare, next)
}

// prove returns the proofs of a round. In the first layer of the network, the ballots that name
// the active set arrive until the preround.
func (n *node) prove(e hare.Prove) {
	proofs := make([]hare.Proof, len(n.identities))
	for i, identity := range n.identities {
		proofs[i] = hare.Proof{Node: identity.id, Proof: identity.prove(e.Message)}
	}
	_, err := n.oracle.IsActive(proofs[0].Node, e.Layer)
	due := n.net.calendar.Start(e.Layer).Add(n.hare.Params().RoundStart(e.At))
	if err == nil || !n.now().Before(due) {
		n.doHare(n.hare.Proofs(e.Layer, e.At, proofs))
		return
	}
	n.set(&timer{do: func() { n.doHare(n.hare.Proofs(e.Layer, e.At, proofs)) }}, due.Add(-time.Millisecond))
}

// signHare signs a message and publishes it if hare accepts it.
func (n *node) signHare(m *wire.HareMessage) {
	author := n.net.identity(m.Sender)
	if author.faults.hare(m.Body.Layer) && n.equivocate(author, m) {
		return
	}
	m.Signature = author.sign(signing.SignHare{Meta: m.Body.Metadata()})
	n.doHare(n.hare.Signed(m).Effects)
}

// surroundings provides what hare reads (hare.Surroundings).
type surroundings struct{ *node }

// VerifyHare implements hare.Surroundings.
func (s surroundings) VerifyHare(id wire.NodeID, body []byte, signature wire.EdSignature) bool {
	return s.net.verify(signing.Hare, id, body, signature)
}

// IsMalicious implements hare.Surroundings.
func (s surroundings) IsMalicious(id wire.NodeID) bool { return s.index.Malicious(id) }

// LocalProposals implements hare.Surroundings.
func (s surroundings) LocalProposals(layer wire.LayerID) []hare.LocalProposal {
	return s.proposals.Local(layer)
}

// Selection implements hare.Surroundings.
func (s surroundings) Selection(layer wire.LayerID, identities []wire.NodeID) (out hare.Selection) {
	epoch := s.net.params.Epoch(layer)
	for _, id := range identities {
		if entry, ok := s.atxOf(epoch, id); ok {
			out.LocalHeights = append(out.LocalHeights, entry.Height())
		}
	}
	for _, p := range s.proposals.Layer(layer) {
		c := hare.Candidate{
			ID: p.ID, ATX: p.ATX, Malicious: p.Flagged || s.index.Malicious(p.Smesher), Beacon: p.Beacon,
		}
		if entry := s.index.Epoch(epoch).Get(&p.ATX); entry != nil {
			c.Indexed, c.BaseHeight = true, entry.BaseHeight
		}
		out.Candidates = append(out.Candidates, c)
	}
	return out
}

// records reads the tables for the oracle (eligibility.History).
type records struct{ *node }

func found[T any](v T, ok bool) (T, error) {
	if !ok {
		return v, eligibility.ErrNotFound
	}
	return v, nil
}

// Fallback implements eligibility.History.
func (r records) Fallback(wire.EpochID) ([]wire.ATXID, error) { return nil, eligibility.ErrNotFound }

// Beacon implements eligibility.History.
func (r records) Beacon(epoch wire.EpochID) (wire.Beacon, error) {
	b, ok := r.db.beacons[epoch]
	return found(b, ok)
}

// ActiveSet implements eligibility.History.
func (r records) ActiveSet(hash wire.Hash32) ([]wire.ATXID, error) {
	if set := r.db.sets[hash]; set != nil {
		return set.Set, nil
	}
	return nil, eligibility.ErrNotFound
}

// ATX implements eligibility.History.
func (r records) ATX(epoch wire.EpochID, id wire.ATXID) (eligibility.IndexedATX, error) {
	if entry := r.index.Epoch(epoch).Get(&id); entry != nil {
		return eligibility.IndexedATX{Node: entry.NodeID, Weight: entry.Weight}, nil
	}
	return eligibility.IndexedATX{}, eligibility.ErrNotFound
}

// FirstRewarded implements eligibility.History.
func (r records) FirstRewarded(epoch wire.EpochID) (ids []wire.ATXID, err error) {
	b := r.firstBlock(epoch)
	if b == nil {
		return nil, eligibility.ErrNotFound
	}
	for _, reward := range b.Rewards {
		ids = append(ids, reward.AtxID)
	}
	return ids, nil
}

// firstBlock returns the first applied block of an epoch.
func (n *node) firstBlock(epoch wire.EpochID) *wire.Block {
	for layer := n.net.params.FirstLayer(epoch); layer < n.net.params.FirstLayer(epoch+1); layer++ {
		if id, ok := n.db.ledger.Block(layer); ok && !wire.IsZero(id) {
			return n.db.blocks[id]
		}
	}
	return nil
}

// Reference implements eligibility.History.
func (r records) Reference(epoch wire.EpochID, atx wire.ATXID) (eligibility.Declaration, error) {
	if b := r.reference(epoch, atx); b != nil {
		return declaration(b), nil
	}
	return eligibility.Declaration{}, eligibility.ErrNotFound
}

// reference returns the first ballot of an ATX in the epoch that declares slots.
func (n *node) reference(epoch wire.EpochID, atx wire.ATXID) *wire.Ballot {
	for layer := n.net.params.FirstLayer(epoch); layer < n.net.params.FirstLayer(epoch+1); layer++ {
		for _, b := range n.db.voted[layer] {
			if b.AtxID == atx && b.EpochData != nil {
				return b
			}
		}
	}
	return nil
}

// FirstBallots implements eligibility.History.
func (r records) FirstBallots(epoch wire.EpochID) (out []eligibility.Declaration, err error) {
	seen := make(map[wire.NodeID]bool)
	for layer := r.net.params.FirstLayer(epoch); layer < r.net.params.FirstLayer(epoch+1); layer++ {
		for _, b := range r.db.voted[layer] {
			if !seen[b.SmesherID] && b.EpochData != nil {
				out = append(out, declaration(b))
			}
			seen[b.SmesherID] = true
		}
	}
	return out, nil
}

func declaration(b *wire.Ballot) eligibility.Declaration {
	return eligibility.Declaration{ActiveSet: b.EpochData.ActiveSetHash, Beacon: b.EpochData.Beacon}
}
