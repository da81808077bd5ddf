package simulation

import (
	"encoding/binary"

	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// identity is a smesher, whose keys never leave the simulation.
type identity struct {
	net      *network
	seed     [32]byte
	key      signing.Key
	id       wire.NodeID
	units    uint32
	coinbase wire.Address
	// signed has the hashes of what was signed in the slots of the last epochs.
	signed map[signing.Slot]wire.Hash32
	// faults are the slots in which it signs two messages; honest identities have none.
	faults faults
}

func newIdentity(w *network, number int, units uint32) *identity {
	i := &identity{net: w, units: units, signed: make(map[signing.Slot]wire.Hash32)}
	binary.LittleEndian.PutUint64(i.seed[:], w.seed)
	i.seed[31] = byte(number)
	i.key = signing.NewKey(i.seed)
	i.id = i.key.NodeID()
	copy(i.coinbase[4:], i.id[:])
	return i
}

// sign signs a message. An honest identity is never asked for two different ones in a slot: the
// guard of a real node would refuse the second.
func (i *identity) sign(r signing.Request) wire.EdSignature {
	hash, err := signing.SigningHash(i.net.prefix, r)
	i.net.check(err == nil, nil, "signing failed: %v", err)
	before, again := i.signed[r.Slot()]
	i.net.check(!again || before == hash, i.net.host(i.id), "identity %v is asked for a second signature in slot %v",
		i.id, r.Slot())
	i.signed[r.Slot()] = hash
	return i.forge(r)
}

// forge signs a message without looking at its slot.
func (i *identity) forge(r signing.Request) wire.EdSignature {
	signature, err := i.key.Sign(i.net.prefix, r)
	i.net.check(err == nil, nil, "signing failed: %v", err)
	return signature
}

// prove returns a VRF proof, which all nodes then know to be valid.
func (i *identity) prove(message []byte) wire.VrfSignature {
	proof := vrf.Prove(i.seed, message)
	i.net.proofs.add(wire.Sum(i.id[:], proof[:], message))
	return proof
}

// verifyVRF reports whether a proof is valid. Those of prove are.
func (w *network) verifyVRF(id wire.NodeID, message []byte, proof wire.VrfSignature) bool {
	return w.proofs.has(wire.Sum(id[:], proof[:], message)) || vrf.Verify(id, message, proof)
}

// verify reports whether a signature is valid. It verifies each only once for all nodes.
func (w *network) verify(domain signing.Domain, id wire.NodeID, body []byte, signature wire.EdSignature) bool {
	key := wire.Sum([]byte{byte(domain)}, id[:], signature[:], body)
	if w.proofs.has(key) {
		return true
	}
	valid := w.verifier.Verify(domain, id, body, signature)
	if valid {
		w.proofs.add(key)
	}
	return valid
}

// recent is a set of hashes that drops the oldest.
type recent struct{ young, old map[wire.Hash32]struct{} }

func (r *recent) has(key wire.Hash32) bool {
	_, young := r.young[key]
	_, old := r.old[key]
	return young || old
}

func (r *recent) add(key wire.Hash32) {
	if r.young == nil || len(r.young) == 1<<14 {
		r.old, r.young = r.young, make(map[wire.Hash32]struct{})
	}
	r.young[key] = struct{}{}
}

// activation is an ATX with the values that PoST and PoET would prove.
type activation struct {
	id     wire.ATXID
	owner  *identity
	target wire.EpochID
	weight uint64
	// base and height are the tick heights before and after its own ticks.
	base, height uint64
	nonce        uint64
}

// ticks is the length of every PoET round.
const ticks = 10

// activate returns the identity's ATX that is published in an epoch.
func (i *identity) activate(publish wire.EpochID) *activation {
	a := &activation{
		owner: i, target: publish + 1, weight: uint64(i.units) * ticks,
		base: uint64(publish) * ticks, height: uint64(publish+1) * ticks, nonce: uint64(i.seed[31]) + 1,
	}
	message := wire.ActivationTxV1{SmesherID: i.id}
	message.PublishEpoch, message.NumUnits, message.Coinbase, message.VRFNonce = publish, i.units, i.coinbase, &a.nonce
	message.NodeID = &i.id
	message.Signature = i.sign(signing.SignATXv1{ATX: &message})
	a.id = message.ID()
	i.net.atxs[a.id] = a
	return a
}
