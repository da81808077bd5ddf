package history

import (
	"context"
	"encoding/binary"
	"math/rand/v2"

	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// noise returns the same bytes for the same purpose and numbers.
func noise(purpose string, a uint32, b int) *rand.ChaCha8 {
	var seed [32]byte
	copy(seed[:24], purpose)
	binary.LittleEndian.PutUint32(seed[24:], a)
	binary.LittleEndian.PutUint32(seed[28:], uint32(b))
	return rand.NewChaCha8(seed)
}

func fill(random *rand.ChaCha8, fields ...[]byte) {
	for _, field := range fields {
		_, _ = random.Read(field) // it never fails
	}
}

func noise32(purpose string, number int) (out [32]byte) {
	fill(noise(purpose, 0, number), out[:])
	return out
}

func seedOf(identity int) [32]byte { return noise32("seed", identity) }

// LocalKeys returns the keys of the local identities. Anyone can compute them.
func (h *History) LocalKeys() []signing.Key {
	keys := make([]signing.Key, h.size.Identities)
	for i := range keys {
		keys[i] = signing.NewKey(seedOf(heavy + i))
	}
	return keys
}

func (h *History) isLocal(identity int) bool {
	return identity >= heavy && identity < heavy+h.size.Identities
}

// firstReturning is the first identity that has no ATX for the next epoch.
func (h *History) firstReturning() int { return h.size.ATXs - h.size.Returning }

// fillKeys computes the keys of the identities that sign, and uses noise for the others.
func (h *History) fillKeys(from int, keys []wire.Hash32) {
	signers := heavy + h.size.voters(h.Current()+1, h.params.LayersPerEpoch)
	for i := range keys {
		keys[i] = seedOf(from + i)
		if from+i < signers || from+i >= h.firstReturning() {
			keys[i] = wire.Hash32(signing.NewKey(keys[i]).NodeID())
		}
	}
}

// Coinbase returns the account of the local identities.
func Coinbase() wire.Address { return wire.Address{4: 1} }

// coinbase gives three quarters of the identities to 16 pools, and the others to 65,536 accounts.
func (h *History) coinbase(identity int, key wire.NodeID) wire.Address {
	switch {
	case h.isLocal(identity):
		return Coinbase()
	case key[0] < 192:
		return wire.Address{4: key[1] % 16, 23: 1}
	}
	return wire.Address{4: key[1], 5: key[2], 23: 2}
}

// draw is a slot of an identity.
type draw struct {
	identity int
	nonce, j uint32
	layer    wire.LayerID
	// variant selects one of the valid proofs; see vrf.Drawer.Variants.
	variant int
}

func (d draw) record() (r wire.Hash32) {
	for i, field := range []uint32{uint32(d.identity), d.nonce, d.j, uint32(d.layer), uint32(d.variant)} {
		binary.LittleEndian.PutUint32(r[4*i:], field)
	}
	return r
}

func drawOf(r wire.Hash32) draw {
	field := func(i int) uint32 { return binary.LittleEndian.Uint32(r[4*i:]) }
	return draw{int(field(0)), field(1), field(2), wire.LayerID(field(3)), int(field(4))}
}

func (d draw) message(epoch wire.EpochID) []byte {
	return proposal.SlotMessage(Beacon(epoch), epoch, uint64(d.nonce), d.j)
}

// openDraws finds the slots in the live layers of an epoch.
func (h *History) openDraws(ctx context.Context, e *epoch) error {
	layers := h.params.LayersPerEpoch
	first, count := h.size.live(e.id, layers)
	if count == 0 {
		return nil
	}
	isLive := func(layer wire.LayerID) bool { return layer >= first && layer < first+wire.LayerID(count) }
	voters := h.size.voters(e.id, layers)
	draws := make([]draw, voters)
	for i := range draws {
		draws[i].identity = heavy + i
	}
	for identity := range heavy {
		for j := range h.slots(e, identity) {
			draws = append(draws, draw{identity: identity, j: j})
		}
	}
	t, err := h.openTable(ctx, "draws-"+e.id.String(), len(draws), func(from int, records []wire.Hash32) {
		for i := 0; i < len(records) && ctx.Err() == nil; i++ {
			records[i] = h.search(draws[from+i], e.id, isLive).record()
		}
	})
	if err != nil {
		return err
	}
	e.draws = make(map[wire.LayerID][]draw)
	for i, r := range t.read(0, len(draws)) {
		if draws[i] = drawOf(r); isLive(draws[i].layer) {
			e.draws[draws[i].layer] = append(e.draws[draws[i].layer], draws[i])
		}
	}
	e.voters = draws[:voters]
	return nil
}

// search sets the layer of a draw. For a light identity it tries nonces until that layer is live. It also tries the
// variants of each proof, which are much cheaper, unless the node makes the proof.
func (h *History) search(d draw, epoch wire.EpochID, isLive func(wire.LayerID) bool) draw {
	for drawer := vrf.NewDrawer(seedOf(d.identity)); ; d.nonce++ {
		for variant, head := range drawer.Variants(d.message(epoch)) {
			d.variant = variant
			d.layer = vrf.EligibleLayer(head, epoch, h.params.LayersPerEpoch)
			if d.identity < heavy || isLive(d.layer) {
				return d
			}
			if h.isLocal(d.identity) {
				break
			}
		}
	}
}

// nonce returns the VRF nonce of an identity's ATX.
func (e *epoch) nonce(identity int) uint64 {
	if i := identity - heavy; i >= 0 && i < len(e.voters) {
		return uint64(e.voters[i].nonce)
	}
	return 0
}
