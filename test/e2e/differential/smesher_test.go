package differential_test

import (
	"crypto/ed25519"
	"slices"

	"github.com/smeshery/smeshery/pkg/eligibility"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// smesher is an identity. Unlike a signing.Key it signs anything. It has no PoST data, and the nodes verify no PoST.
type smesher struct {
	w   *world
	key ed25519.PrivateKey
	id  wire.NodeID
	// units and ticks go into its next ATX.
	units      uint32
	ticks      uint64
	commitment wire.ATXID
	nonce      uint64
	// chain has its ATXs in order, and atx has them by the epoch that they target.
	chain []wire.ATXID
	atx   map[wire.EpochID]wire.ATXID
	// schedules caches the layers of its slots.
	schedules map[schedule]map[uint32]wire.LayerID
}

type schedule struct {
	epoch  wire.EpochID
	beacon wire.Beacon
	nonce  uint64
}

// smesher returns a new identity, whose ATXs have weight 1.
func (c *trial) smesher() *smesher {
	seed := c.random()
	key := ed25519.NewKeyFromSeed(seed[:])
	return &smesher{
		w: c.world, key: key, id: wire.NodeID(key[32:]), units: 1, ticks: 1, commitment: c.golden(),
		atx: make(map[wire.EpochID]wire.ATXID), schedules: make(map[schedule]map[uint32]wire.LayerID),
	}
}

// member returns a new identity whose ATX for an epoch is announced.
func (c *trial) member(target wire.EpochID) *smesher { return c.join(c.smesher(), target) }

func (c *trial) join(s *smesher, target wire.EpochID) *smesher {
	c.announce(peer.TopicATX, c.store.get(wire.Hash32(c.activate(s, target))))
	return s
}

// activate makes an ordinary ATX. All peers serve it, because go-spacemesh asks any peer for the ATX of a ballot.
func (c *trial) activate(s *smesher, target wire.EpochID) wire.ATXID {
	return c.candidate(s, target).id()
}

// candidate is an ordinary ATX of either version, before its PoET round.
type candidate interface {
	member() poet.Node
	// join takes the place of a round of its own.
	join(r round, index uint64)
	id() wire.ATXID
}

func (c *trial) candidate(s *smesher, target wire.EpochID) candidate {
	if c.drafts && target > firstV2 {
		a := c.atxV2(s, target-1)
		a.store = c.shared
		return a
	}
	a := c.atx(s, target-1)
	a.store = c.shared
	return a
}

// lucky returns a new identity whose first slot is in a layer.
func (c *trial) lucky(l wire.LayerID) *smesher {
	for {
		s := c.smesher()
		s.findNonce()
		if len(s.slots(l, beaconOf(epochOf(l)), 0, 1, 1)) > 0 {
			return s
		}
	}
}

func (s *smesher) weight() uint64 { return uint64(s.units) * s.ticks }

func (s *smesher) last() (id wire.ATXID) {
	if len(s.chain) > 0 {
		id = s.chain[len(s.chain)-1]
	}
	return id
}

func (s *smesher) coinbase() (a wire.Address) {
	copy(a[4:], s.id[:])
	return a
}

func (s *smesher) sign(d signing.Domain, body []byte) wire.EdSignature {
	prefix := s.w.params.Genesis.ID()
	return wire.EdSignature(ed25519.Sign(s.key, slices.Concat(prefix[:], []byte{byte(d)}, body)))
}

// findNonce advances the VRF nonce until it is valid.
func (s *smesher) findNonce() uint64 {
	s.nonce = s.nonceFrom(s.nonce, s.units, true)
	return s.nonce
}

// nonceFrom returns the next VRF nonce that is valid for a size, or the next that is not.
func (s *smesher) nonceFrom(nonce uint64, units uint32, valid bool) uint64 {
	labeler := must(post.NewLabeler(post.Scrypt{N: uint64(s.w.params.Post.ScryptN), R: 1, P: 1}))
	limit := must(post.VRFDifficulty(uint64(units) * s.w.params.Post.LabelsPerUnit))
	commitment, label := post.Commitment(s.id, s.commitment), make([]byte, post.LabelSize)
	for ; ; nonce++ {
		search := post.NonceSearch{Limit: limit}
		labeler.Range(commitment, nonce, label, &search)
		if search.Found == valid {
			return nonce
		}
	}
}

// slotsAmong returns the number of its slots in an active set of some weight.
func (s *smesher) slotsAmong(total uint64) uint32 {
	return must(proposal.Slots(s.weight(), 0, max(total, 1), layerSize, perEpoch))
}

// slots returns proofs for a layer, of at most limit slots whose numbers are in a range.
func (s *smesher) slots(l wire.LayerID, beacon wire.Beacon, from, to uint32, limit int) (all []wire.VotingEligibility) {
	e, seed := epochOf(l), [32]byte(s.key)
	key, drawer := schedule{e, beacon, s.nonce}, vrf.DrawerOf(s.id, seed)
	for j := from; j < to && len(all) < limit; j++ {
		message := func() []byte { return proposal.SlotMessage(beacon, e, s.nonce, j) }
		if s.schedules[key] == nil {
			s.schedules[key] = make(map[uint32]wire.LayerID)
		}
		if _, ok := s.schedules[key][j]; !ok {
			s.schedules[key][j] = vrf.EligibleLayer(drawer.Draw(message()), e, perEpoch)
		}
		if s.schedules[key][j] == l {
			all = append(all, wire.VotingEligibility{J: j, Sig: vrf.Prove(seed, message())})
		}
	}
	return all
}

// seats returns its eligibility in a round of hare, or in block.Round.
func (s *smesher) seats(l wire.LayerID, round uint32) wire.HareEligibility {
	total := s.w.weight
	if l >= firstLive+confidence {
		total += s.w.joined.Load()
	}
	proof := vrf.Prove([32]byte(s.key), eligibility.Message(beaconOf(epochOf(l)), round, l))
	lottery := must(eligibility.NewTable(must(eligibility.NewLottery(committee, s.weight(), total))))
	return wire.HareEligibility{Proof: proof, Count: must(lottery.Count(eligibility.Fraction(proof)))}
}
