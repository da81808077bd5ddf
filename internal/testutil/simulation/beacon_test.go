package simulation

import (
	"errors"

	"github.com/smeshery/smeshery/pkg/beacon"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
)

func (n *node) startBeacon() {
	params := beacon.ParamsOf(&n.net.params, n.net.genesis)
	n.beacon, _ = beacon.New(n.now(), params, beaconTables{n}, beaconKeys{n.net})
	for _, id := range n.ids() {
		n.beacon.Join(id)
	}
	// Every node knows the first epoch's beacon from the bootstrap server.
	if first := n.net.params.Epoch(n.net.genesis + 1); wire.IsZero(n.db.beacons[first]) {
		n.doBeacon(n.beacon.Fallback(first, wire.Beacon(n.net.prefix[:4])), nil)
	}
}

// reportBallots gives the stored ballots of the newest epoch to the beacon protocol, whose tally
// is in memory only.
func (n *node) reportBallots() {
	newest := last(n.db.voted, n.net.genesis, func(b []*wire.Ballot) bool { return len(b) > 0 })
	epoch := n.net.params.Epoch(newest)
	for layer := n.net.params.FirstLayer(epoch); layer <= newest; layer++ {
		for _, b := range n.db.voted[layer] {
			ref, ok := n.tortoise.Reference(b.ID())
			atx := n.index.Epoch(epoch).Get(&b.AtxID)
			if !ok || atx == nil {
				continue
			}
			n.doBeacon(n.beacon.ReportBallot(epoch, beacon.BallotReport{
				Ballot: b.ID(), Beacon: ref.Beacon,
				Proofs: uint32(len(b.EligibilityProofs)), Per: beacon.EligibilityWeight(atx.Weight, ref.Slots),
			}))
		}
	}
}

func (n *node) tickBeacon() {
	for {
		effects, err := n.beacon.Tick(n.now())
		n.doBeacon(effects, err)
		if effects.WakeAt.After(n.now()) {
			return
		}
	}
}

func (n *node) handleBeacon(topic string, raw []byte) validation.Action {
	out, effects := n.beacon.Handle(n.now(), topic, raw)
	n.doBeacon(effects, nil)
	return out.Action
}

// doBeacon executes effects. A second beacon for an epoch is ignored: the parts of a split
// network may compute different ones.
func (n *node) doBeacon(e beacon.Effects, err error) {
	var conflict *beacon.ConflictError
	n.net.check(err == nil || errors.As(err, &conflict), n, "beacon: %v", err)
	for _, r := range e.Persist {
		n.net.log(n, "beacon of epoch %v: %v", r.Epoch, r.Beacon)
		if _, known := n.db.beacons[r.Epoch]; !known || r.Overwrite {
			n.db.beacons[r.Epoch] = r.Beacon
		}
		n.tortoise.OnBeacon(r.Epoch, r.Beacon)
	}
	for _, m := range e.Publish {
		n.net.publish(n, newMessage(m.Topic, m.Bytes))
	}
	n.set(&n.onBeacon, e.WakeAt)
	for _, r := range e.Sign {
		n.doBeacon(n.beacon.Signed(n.now(), r, n.net.identity(r.Node).signBeacon(r)))
	}
}

// signBeacon returns the signatures or proofs for a request.
func (i *identity) signBeacon(r beacon.Request) (out [][]byte) {
	for _, m := range r.Messages {
		switch r.Kind {
		case beacon.SignFirstVote:
			var vote signing.SignBeaconFirst
			i.net.check(codec.Decode(m, &vote.Body) == nil, nil, "beacon's first vote is malformed")
			signature := i.sign(vote)
			out = append(out, signature[:])
		case beacon.SignVote:
			var vote signing.SignBeaconFollowup
			i.net.check(codec.Decode(m, &vote.Body) == nil, nil, "beacon's vote is malformed")
			signature := i.sign(vote)
			out = append(out, signature[:])
		default:
			proof := i.prove(m)
			out = append(out, proof[:])
		}
	}
	return out
}

// beaconTables reads the tables for the protocol (beacon.Reader).
type beaconTables struct{ *node }

// ATXs implements beacon.Reader.
func (t beaconTables) ATXs(target wire.EpochID) (out []beacon.ATX, err error) {
	for _, r := range t.db.atxs[target] {
		out = append(out, t.beaconATX(r))
	}
	return out, nil
}

func (n *node) beaconATX(r received) beacon.ATX {
	return beacon.ATX{
		ID: r.id, Node: r.owner.id, Weight: r.weight, Units: r.owner.units,
		Received: r.at, Malicious: n.index.Malicious(r.owner.id),
	}
}

// Nonce implements beacon.Reader.
func (t beaconTables) Nonce(id wire.NodeID, epoch wire.EpochID) (uint64, bool, error) {
	entry, ok := t.atxOf(epoch, id)
	return entry.Nonce, ok, nil
}

// Beacon implements beacon.Reader.
func (t beaconTables) Beacon(epoch wire.EpochID) (wire.Beacon, bool, error) {
	b, ok := t.db.beacons[epoch]
	return b, ok, nil
}

// beaconKeys verifies messages (beacon.Verifier).
type beaconKeys struct{ *network }

// VerifyVRF implements beacon.Verifier.
func (k beaconKeys) VerifyVRF(id wire.NodeID, message []byte, proof wire.VrfSignature) bool {
	return k.verifyVRF(id, message, proof)
}

// VerifyFirstVote implements beacon.Verifier.
func (k beaconKeys) VerifyFirstVote(id wire.NodeID, body []byte, signature wire.EdSignature) bool {
	return k.verify(signing.BeaconFirst, id, body, signature)
}

// VerifyVote implements beacon.Verifier.
func (k beaconKeys) VerifyVote(id wire.NodeID, body []byte, signature wire.EdSignature) bool {
	return k.verify(signing.BeaconFollowup, id, body, signature)
}
