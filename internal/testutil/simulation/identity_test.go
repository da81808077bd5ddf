package simulation

import (
	"encoding/binary"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/pkg/codec"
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
	host     *node
	// published is the epoch of its last ATX.
	published    wire.EpochID
	registration registration
	// signed has the hashes of what was signed in each slot.
	signed map[signing.Slot]wire.Hash32
	// faults are the slots in which it signs two messages; honest identities have none.
	faults faults
}

func (n *node) addIdentity(units uint32) *identity {
	w := n.net
	i := &identity{net: w, host: n, units: units, signed: make(map[signing.Slot]wire.Hash32)}
	binary.LittleEndian.PutUint64(i.seed[:], w.seed%keySets)
	i.seed[31] = byte(len(w.everyone))
	i.key = signing.NewKey(i.seed)
	i.id = i.key.NodeID()
	copy(i.coinbase[4:], i.id[:])
	n.identities, w.everyone, w.identities[i.id] = append(n.identities, i), append(w.everyone, i), i
	return i
}

// sign signs a message. An honest identity is never asked for two different ones in a slot: the
// guard of a real node would refuse the second.
func (i *identity) sign(r signing.Request) wire.EdSignature {
	hash, err := signing.SigningHash(i.net.prefix, r)
	i.net.check(err == nil, nil, "signing failed: %v", err)
	before, again := i.signed[r.Slot()]
	i.net.check(!again || before == hash, i.host, "identity %v is asked for a second signature in slot %v",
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

// prove returns a VRF proof. The proofs of ballots are real, because consensus verifies long chains of them
// with keys of its own. All others would take most of the time, and are hashes, which are as random.
func (i *identity) prove(message []byte) wire.VrfSignature {
	var proof wire.VrfSignature
	if codec.Decode(message, new(vrf.VotingMessage)) == nil {
		proof = i.proveOnce(message)
	} else {
		proof = i.net.hashProof(i.id, message)
	}
	i.net.valid.add(wire.Sum(i.id[:], proof[:], message))
	return proof
}

// keySets is the number of different sets of keys. Networks with the same keys share the proofs in realProofs.
const keySets = 4

var realProofs sync.Map

func (i *identity) proveOnce(message []byte) wire.VrfSignature {
	key := wire.Sum(i.id[:], message)
	proof, known := realProofs.Load(key)
	if !known {
		proof = vrf.Prove(i.seed, message)
		realProofs.Store(key, proof)
	}
	return proof.(wire.VrfSignature)
}

func (w *network) hashProof(id wire.NodeID, message []byte) (proof wire.VrfSignature) {
	hash := wire.Sum(binary.LittleEndian.AppendUint64(nil, w.seed), id[:], message)
	copy(proof[:], slices.Repeat(hash[:], 3))
	if len(w.params.RuleVersions) > 0 { // the proof must begin with a point of prime order, as any public key is
		point := signing.NewKey(hash).NodeID()
		copy(proof[:], point[:])
	}
	return proof
}

// VerifyVRF reports whether a proof is one of prove.
func (w *network) VerifyVRF(id wire.NodeID, message []byte, proof wire.VrfSignature) bool {
	return w.valid.has(wire.Sum(id[:], proof[:], message)) || proof == w.hashProof(id, message) ||
		vrf.Verify(id, message, proof)
}

// Verify reports whether a signature is valid. Those that a node has requested are.
func (w *network) Verify(domain signing.Domain, id wire.NodeID, body []byte, signature wire.EdSignature) bool {
	return w.valid.has(signed(domain, id, body, signature)) || w.verifier.Verify(domain, id, body, signature)
}

func signed(domain signing.Domain, id wire.NodeID, body []byte, signature wire.EdSignature) wire.Hash32 {
	return wire.Sum([]byte{byte(domain)}, id[:], signature[:], body)
}

// recent is a set of hashes that drops the oldest. It is safe for concurrent use.
type recent struct {
	mu         sync.Mutex
	young, old map[wire.Hash32]struct{}
}

func (r *recent) has(key wire.Hash32) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, young := r.young[key]
	_, old := r.old[key]
	return young || old
}

func (r *recent) add(key wire.Hash32) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.young == nil || len(r.young) == 1<<14 {
		r.old, r.young = r.young, make(map[wire.Hash32]struct{})
	}
	r.young[key] = struct{}{}
}

// activation is an ATX with the values that PoST and PoET would prove.
type activation struct {
	id      wire.ATXID
	owner   *identity
	blob    []byte
	publish wire.EpochID
	weight  uint64
	// base is the tick height before its own ticks.
	base  uint64
	nonce uint64
}

// ticks is the length of every PoET round.
const ticks = 10

// activate returns the identity's ATX that is published in an epoch.
func (i *identity) activate(publish wire.EpochID) *activation {
	a := &activation{
		owner: i, publish: publish, weight: uint64(i.units) * ticks,
		base: uint64(publish) * ticks, nonce: uint64(i.seed[31]) + 1,
	}
	message := wire.ActivationTxV1{SmesherID: i.id}
	message.PublishEpoch, message.NumUnits, message.Coinbase, message.VRFNonce = publish, i.units, i.coinbase, &a.nonce
	message.NodeID = &i.id
	message.Signature = i.sign(signing.SignATXv1{ATX: &message})
	a.id, a.blob = message.ID(), codec.MustEncode(&message)
	i.published, i.net.blobs[wire.Sum(a.blob)] = publish, a
	return a
}
