package byzantine

import (
	"crypto/ed25519"
	"slices"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/poettest"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/strict"
	"github.com/smeshery/smeshery/pkg/vrf"
	"github.com/smeshery/smeshery/pkg/wire"
)

// key is a key of the adversary, which costs nothing.
type key struct {
	*adversary
	private ed25519.PrivateKey
	id      wire.NodeID
}

func (a *adversary) newKey() key {
	seed := a.random()
	private := ed25519.NewKeyFromSeed(seed[:])
	return key{a, private, wire.NodeID(private.Public().(ed25519.PublicKey))}
}

func (k key) sign(domain signing.Domain, body []byte) wire.EdSignature {
	prefix := k.params.Genesis.ID()
	return wire.EdSignature(ed25519.Sign(k.private, slices.Concat(prefix[:], []byte{byte(domain)}, body)))
}

func (k key) drawer() *vrf.Drawer { return vrf.DrawerOf(k.id, [32]byte(k.private.Seed())) }

// identity has one unit of real PoST data, and runs its own PoET rounds.
type identity struct {
	key
	labels []byte
	nonce  uint64
	// atxs and weights are by the target epoch.
	atxs    map[wire.EpochID]wire.ATXID
	weights map[wire.EpochID]uint64
}

func (a *adversary) newIdentity() *identity {
	labels := a.params.Post.LabelsPerUnit
	labeler, err := post.NewLabeler(post.Scrypt{N: uint64(a.params.Post.ScryptN), R: 1, P: 1})
	require.NoError(a.t, err)
	limit, err := post.VRFDifficulty(labels)
	require.NoError(a.t, err)
	for {
		s := &identity{
			key: a.newKey(), labels: make([]byte, labels*post.LabelSize),
			atxs: make(map[wire.EpochID]wire.ATXID), weights: make(map[wire.EpochID]uint64),
		}
		search := post.NonceSearch{Limit: limit}
		labeler.Range(post.Commitment(s.id, a.params.Genesis.GoldenATX()), 0, s.labels, &search)
		if search.Found {
			s.nonce = search.Nonce
			return s
		}
	}
}

// prove makes an honest PoST proof. Units this small need no proof of work.
func (s *identity) prove(challenge wire.Hash32) *wire.PostV1 {
	const nonceGroups = 64
	p := &s.params.Post
	difficulty, err := post.ProvingDifficulty(p.K1, p.LabelsPerUnit)
	require.NoError(s.t, err)
	scanner, err := post.NewScanner(challenge, 0, make([]uint64, nonceGroups), difficulty)
	require.NoError(s.t, err)
	nonce, indices, won := post.NewTally(scanner, p.K2).Add(scanner.Scan(s.labels, 0, nil))
	require.True(s.t, won)
	proof := post.Finish(nonce, indices, 0, p.LabelsPerUnit)
	return &wire.PostV1{Nonce: proof.Nonce, Indices: proof.Indices}
}

// activate returns the identity's ATX for the epoch after its last one, and serves it with its PoET proof.
func (s *identity) activate(target wire.EpochID, ticks uint64) *wire.ActivationTxV1 {
	golden := s.params.Genesis.GoldenATX()
	a := &wire.ActivationTxV1{SmesherID: s.id}
	a.PublishEpoch = target - 1
	a.Sequence = uint64(len(s.atxs))
	a.PrevATXID = s.atxs[target-1]
	a.PositioningATXID = golden
	a.NumUnits = 1
	copy(a.Coinbase[4:], s.id[:])
	if len(s.atxs) == 0 {
		a.CommitmentATXID = &golden
		a.NodeID = &s.id
		a.VRFNonce = &s.nonce
		a.InitialPost = s.prove(wire.Hash32{})
	}
	member := poet.Node(a.NIPostChallengeV1.Hash())
	work, err := poettest.Prove(member, ticks*s.params.TickSize)
	require.NoError(s.t, err)
	ref := s.serveRound(work, member)
	a.NIPost = &wire.NIPostV1{
		Post:         s.prove(ref),
		PostMetadata: &wire.PostMetadataV1{Challenge: ref[:], LabelsPerUnit: s.params.Post.LabelsPerUnit},
	}
	a.Signature = s.sign(signing.ATX, a.SignedBytes())
	s.objects.put(wire.Hash32(a.ID()), a)
	s.atxs[target] = a.ID()
	s.weights[target] = ticks
	return a
}

// serveRound serves the proof of a PoET round with one member, and returns its reference.
func (k key) serveRound(work wire.PoetProof, member poet.Node) wire.Hash32 {
	round := poettest.NewMessage(work, k.id[:], "1", []poet.Node{member})
	ref := wire.Hash32(round.Ref())
	k.objects.put(ref, round)
	return ref
}

// declaration is the epoch data of a first ballot.
type declaration struct {
	wire.EpochData
	epoch wire.EpochID
}

// declare serves a set that repeats the ATX of an identity for some epoch, and declares the slots that the rules of
// go-spacemesh give for it.
func (s *identity) declare(epoch wire.EpochID, beacon wire.Beacon, set activeSet) declaration {
	ids := slices.Repeat([]wire.ATXID{set.of.atxs[set.epoch]}, set.times)
	hash := wire.HashATXList(ids)
	s.objects.put(hash, &wire.EpochActiveSet{Epoch: set.epoch, Set: ids})
	total := set.of.weights[set.epoch] * uint64(set.times)
	slots, err := proposal.Slots(s.weights[epoch], 0, total, s.params.LayerAverageSize, layersPerEpoch)
	require.NoError(s.t, err)
	return declaration{wire.EpochData{ActiveSetHash: hash, Beacon: beacon, EligibilityCount: slots}, epoch}
}

// activeSet repeats one ATX.
type activeSet struct {
	of    *identity
	epoch wire.EpochID
	times int
}

// draw is a variant of the VRF proof for a slot.
type draw struct {
	slot    uint32
	variant int
}

// draws returns the draws that lie in a layer, at most limit of them. It tries so many variants of each slot.
func (s *identity) draws(d declaration, layer wire.LayerID, variants, limit int) (found []draw) {
	drawer := s.drawer()
	for slot := uint32(0); slot < d.EligibilityCount && len(found) < limit; slot++ {
		for variant, head := range drawer.Variants(proposal.SlotMessage(d.Beacon, d.epoch, s.nonce, slot)) {
			if variant == variants {
				break
			}
			if vrf.EligibleLayer(head, d.epoch, layersPerEpoch) == layer {
				found = append(found, draw{slot, variant})
				break
			}
		}
	}
	return found
}

// firstBallot returns an unsigned proposal with a first ballot, which has no votes yet.
func (s *identity) firstBallot(d declaration, layer wire.LayerID, draws []draw) *wire.Proposal {
	p := new(wire.Proposal)
	p.Layer = layer
	p.SmesherID = s.id
	p.AtxID = s.atxs[d.epoch]
	p.EpochData = &d.EpochData
	for _, drawn := range draws {
		proof := s.drawer().Prove(proposal.SlotMessage(d.Beacon, d.epoch, s.nonce, drawn.slot), drawn.variant)
		p.EligibilityProofs = append(p.EligibilityProofs, wire.VotingEligibility{J: drawn.slot, Sig: proof})
	}
	return p
}

// bindProofs binds the number of a ballot's proofs into its opinion hash, or takes it out again.
func (n *honestNetwork) bindProofs(b *wire.Ballot) wire.Hash32 {
	rules := strict.Of(&n.params)
	return rules.BindProofs(b.Layer, b.OpinionHash, len(b.EligibilityProofs))
}

// seal signs a proposal, and serves it.
func (s *identity) seal(p *wire.Proposal) *wire.Proposal {
	p.OpinionHash = s.bindProofs(&p.Ballot)
	p.Ballot.Signature = s.sign(signing.Ballot, p.Ballot.SignedBytes())
	p.Signature = s.sign(signing.Proposal, p.SignedBytes())
	s.objects.put(wire.Pad32(p.Ballot.ID()), &p.Ballot)
	s.objects.put(wire.Pad32(p.ID()), p)
	return p
}
