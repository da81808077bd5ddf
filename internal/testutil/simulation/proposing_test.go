package simulation

import (
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// schedule identifies the slots of an identity in an epoch.
type schedule struct {
	id     wire.NodeID
	epoch  wire.EpochID
	beacon wire.Beacon
	slots  uint32
}

// draft is a proposal of one identity before it has votes.
type draft struct {
	author *identity
	proposal.Draft
}

// propose publishes the proposals of all identities with slots in a layer (spec 06 §6).
func (n *node) propose(layer wire.LayerID) {
	if layer <= n.net.genesis || !n.synced {
		return
	}
	drafts := n.drafts(layer)
	if len(drafts) == 0 {
		return
	}
	n.drop(n.tortoise.Tally(layer))
	opinion, err := n.tortoise.EncodeVotes(layer)
	if err != nil {
		n.net.log(n, "no votes in layer %v: %v", layer, err)
		return
	}
	hash, txs := n.meshHash(layer), n.pending()
	n.net.log(n, "%d proposals in layer %v", len(drafts), layer)
	for i := range drafts {
		d := &drafts[i]
		d.Opinion, d.MeshHash, d.Txs = *opinion, hash, txs
		if d.author.faults.ballots(layer) && n.proposeTwice(d) {
			continue
		}
		raw := codec.MustEncode(d.sign((*identity).sign))
		_, err := n.validator.Gossip(n.proposalCase(n), raw)
		n.net.check(err == nil, n, "the node's own proposal in layer %v is invalid: %v", layer, err)
		n.net.publish(n, newMessage(topicProposal, raw))
	}
}

// sign returns the signed proposal.
func (d *draft) sign(sign func(*identity, signing.Request) wire.EdSignature) *wire.Proposal {
	b := proposal.NewBuild(d.Draft)
	var request signing.SignBallot
	d.author.net.check(codec.Decode(b.BallotBytes(), &request.Meta) == nil, nil, "ballot's signed bytes are malformed")
	var second signing.SignProposal
	d.author.net.check(codec.Decode(b.SignBallot(sign(d.author, request)), &second.Meta) == nil, nil,
		"proposal's signed bytes are malformed")
	return b.Sign(sign(d.author, second))
}

// drafts returns the proposals of the identities that have slots and no ballot in the layer.
func (n *node) drafts(layer wire.LayerID) (out []draft) {
	epoch := n.net.params.Epoch(layer)
	b, ok := n.db.beacons[epoch]
	if !ok {
		return nil
	}
	for _, i := range n.identities {
		atx, ok := n.atxOf(epoch, i.id)
		if !ok || n.hasVoted(i.id, layer) {
			continue
		}
		d := draft{author: i, Draft: proposal.Draft{Layer: layer, Atx: atx.ID, Smesher: i.id}}
		data := wire.EpochData{Beacon: b}
		if first := n.reference(epoch, atx.ID); first != nil {
			d.Reference, data = first.ID(), *first.EpochData
		} else if data.ActiveSetHash = n.activeSet(epoch, layer); wire.IsZero(data.ActiveSetHash) {
			return nil
		} else {
			weight := n.index.Epoch(epoch).Weigh(n.db.sets[data.ActiveSetHash].Set).Weight
			slots, err := proposal.Slots(atx.Weight, n.net.params.MinimalActiveSetWeight(epoch), weight,
				n.net.params.LayerAverageSize, n.net.params.LayersPerEpoch)
			n.net.check(err == nil, n, "slots in epoch %v: %v", epoch, err)
			data.EligibilityCount = slots
			d.Epoch = &data
		}
		if d.Slots = n.slots(schedule{i.id, epoch, data.Beacon, data.EligibilityCount}, i, atx.Nonce)[layer]; len(
			d.Slots) > 0 {
			out = append(out, d)
		}
	}
	return out
}

func (n *node) hasVoted(id wire.NodeID, layer wire.LayerID) bool {
	for _, b := range n.db.voted[layer] {
		if b.SmesherID == id {
			return true
		}
	}
	return false
}

// slots returns the slots by layer, which are computed once.
func (n *node) slots(s schedule, i *identity, nonce uint64) map[wire.LayerID][]wire.VotingEligibility {
	if known, ok := n.schedules[s]; ok {
		return known
	}
	for old := range n.schedules {
		if old.epoch+1 < s.epoch {
			delete(n.schedules, old)
		}
	}
	proofs := make([]wire.VrfSignature, s.slots)
	for j := range proofs {
		proofs[j] = i.prove(proposal.SlotMessage(s.beacon, s.epoch, nonce, uint32(j)))
	}
	n.schedules[s] = proposal.Schedule(proofs, s.epoch, n.net.params.LayersPerEpoch)
	return n.schedules[s]
}

// activeSet returns the hash of the set that the node's first ballots name in an epoch; zero if
// there is none yet (spec 06 §5.2).
func (n *node) activeSet(epoch wire.EpochID, layer wire.LayerID) wire.Hash32 {
	if hash, ok := n.db.prepared[epoch]; ok {
		return hash
	}
	first := n.net.params.FirstLayer(epoch)
	in := proposal.ActiveSetInput{
		Start: n.net.calendar.Start(first).UnixNano(),
		Delay: n.net.params.ATXGradeDelay, GoodPercent: n.net.params.MinerGoodATXsPercent,
	}
	for _, r := range n.db.atxs[epoch] {
		in.Candidates = append(in.Candidates, proposal.Candidate{
			ID: r.id, Weight: r.weight,
			Received: r.at.UnixNano(), ProofReceived: nanoseconds(n.db.malicious[r.owner.id].at),
		})
	}
	if layer > first {
		in.FirstBlock = n.firstBlockSet(epoch)
	}
	set, err := proposal.ChooseActiveSet(in)
	if err != nil {
		n.net.log(n, "no active set in layer %v: %v", layer, err)
		return wire.Hash32{}
	}
	n.db.prepared[epoch], n.db.sets[set.Hash] = set.Hash, &wire.EpochActiveSet{Epoch: epoch, Set: set.Set}
	return set.Hash
}

// firstBlockSet returns the active set from the first applied block of an epoch; nil if there is
// none, or if not all ballots that it refers to are stored.
func (n *node) firstBlockSet(epoch wire.EpochID) []wire.ATXID {
	b := n.firstBlock(epoch)
	if b == nil {
		return nil
	}
	var named [][]wire.ATXID
	for _, r := range b.Rewards {
		first := n.reference(epoch, r.AtxID)
		if first == nil || n.db.sets[first.EpochData.ActiveSetHash] == nil {
			return nil
		}
		named = append(named, n.db.sets[first.EpochData.ActiveSetHash].Set)
	}
	return proposal.FirstBlockSet(b.Rewards, named)
}

// meshHash identifies the state on which the block of a layer will be executed; zero if that is
// not settled (spec 06 §6.6).
func (n *node) meshHash(layer wire.LayerID) (hash wire.Hash32) {
	floor := n.net.genesis
	if back := wire.LayerID(n.net.params.Tortoise.Hdist) + 1; layer > back {
		floor = max(layer-back, floor)
	}
	if n.tortoise.Verified() < floor {
		return hash
	}
	for id := floor + 1; id < layer; id++ {
		valid := false
		for _, r := range n.db.layer(id).outputs {
			valid = valid || r.Valid
		}
		if !valid {
			return hash
		}
	}
	hash, _ = n.db.aggregated(layer - 1)
	return hash
}

// pending returns the transactions that are in no proposal of a layer that is not applied yet.
func (n *node) pending() (ids []wire.TransactionID) {
	for _, id := range n.db.arrived {
		if _, done := n.db.ledger.results[id]; !done && n.db.txs[id].Layer == 0 {
			ids = append(ids, id)
		}
	}
	return ids
}

// link records that a proposal of a layer has transactions.
func (n *node) link(layer wire.LayerID, ids []wire.TransactionID) {
	for _, id := range ids {
		if tx := n.db.txs[id]; tx.Layer == 0 {
			tx.Layer = layer
		}
	}
}

// unpack makes the transactions available again that were proposed in an applied layer.
func (n *node) unpack(layer wire.LayerID) {
	for _, tx := range n.db.txs {
		if tx.Layer <= layer {
			tx.Layer = 0
		}
	}
}

// storeTx stores a valid transaction.
func (n *node) storeTx(raw []byte) {
	id := wire.NewRawTx(raw).ID
	if n.db.txs[id] != nil {
		return
	}
	var parsed vm.Transaction
	err := n.net.machine.Parse(&parsed, raw, statements{n})
	n.net.check(err == nil, n, "transaction %v: %v", id, err)
	tx := &transaction{raw: raw}
	tx.ID, tx.Header, tx.Received = id, parsed.Header, n.now().UnixNano()
	n.db.txs[id] = tx
	n.db.arrived = append(n.db.arrived, id)
}
