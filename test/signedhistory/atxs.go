package signedhistory

import (
	"encoding/binary"
	"runtime"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/testutil/poettest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ticks is the length of each PoET round.
const ticks = 10

// height returns the tick height of the ATXs for an epoch.
func height(target wire.EpochID) uint64 { return uint64(target-1) * ticks }

// smesher is an identity of a history. It has one unit, for which any proof of work is valid in fastnet.
type smesher struct {
	seed     [32]byte
	key      signing.Key
	coinbase wire.Address
	labels   []byte
	nonce    uint64

	// These are of the current epoch.
	atx       wire.ATXID
	slots     map[wire.LayerID][]wire.VotingEligibility
	reference wire.BallotID
}

// addSmeshers computes the labels of the identities on all cores.
func (h *History) addSmeshers(count int) {
	h.smeshers = make([]*smesher, count)
	var cores actor.Group
	cores.SetLimit(runtime.GOMAXPROCS(0))
	for i := range count {
		cores.Spawn(func() { h.smeshers[i] = h.newSmesher(i) })
	}
	must(cores.Wait())
}

func (h *History) newSmesher(number int) *smesher {
	count := h.Params.Post.LabelsPerUnit
	s := &smesher{labels: make([]byte, count*post.LabelSize)}
	binary.LittleEndian.PutUint32(s.seed[:], uint32(number))
	s.key = signing.NewKey(s.seed)
	id := s.key.NodeID()
	copy(s.coinbase[4:], id[:])

	labeler, err := post.NewLabeler(post.Scrypt{N: uint64(h.Params.Post.ScryptN), R: 1, P: 1})
	must(err)
	limit, err := post.VRFDifficulty(count)
	must(err)
	commitment := post.Commitment(id, h.Params.Genesis.GoldenATX())
	search := post.NonceSearch{Limit: limit}
	labeler.Range(commitment, 0, s.labels, &search)
	for start := count; !search.Found; start += count {
		labeler.Range(commitment, start, make([]byte, len(s.labels)), &search)
	}
	s.nonce = search.Nonce
	return s
}

// activate adds the ATXs that all smeshers publish in an epoch.
func (h *History) activate(publish wire.EpochID) {
	atxs := make([]*wire.ActivationTxV1, len(h.smeshers))
	members := make([]poet.Node, len(atxs))
	for i, s := range h.smeshers {
		a := &wire.ActivationTxV1{SmesherID: s.key.NodeID()}
		a.PublishEpoch = publish
		a.Sequence = uint64(publish - 1)
		a.PrevATXID = s.atx
		a.PositioningATXID = h.smeshers[0].atx
		a.Coinbase = s.coinbase
		a.NumUnits = 1
		if publish == 1 {
			golden := h.Params.Genesis.GoldenATX()
			a.PositioningATXID = golden
			a.CommitmentATXID = &golden
			a.NodeID = &a.SmesherID
			a.VRFNonce = &s.nonce
			a.InitialPost = h.proveSpace(s, wire.Hash32{})
		}
		atxs[i] = a
		members[i] = poet.Node(a.NIPostChallengeV1.Hash())
	}
	tree := poettest.NewTree(members)
	statement, _ := tree.Root()
	proof, err := poettest.Prove(statement, ticks*h.Params.TickSize)
	must(err)
	round := poettest.NewMessage(proof, make([]byte, 32), publish.String(), members)
	ref := wire.Hash32(round.Ref())
	h.objects[ref] = codec.MustEncode(round)
	for i, s := range h.smeshers {
		membership, _ := tree.ProveChallenge(members[i])
		a := atxs[i]
		a.NIPost = &wire.NIPostV1{
			Membership: membership, Post: h.proveSpace(s, ref),
			PostMetadata: &wire.PostMetadataV1{Challenge: ref[:], LabelsPerUnit: h.Params.Post.LabelsPerUnit},
		}
		a.Signature = h.sign(s, signing.SignATXv1{ATX: a})
		s.atx = a.ID()
		h.objects[wire.Hash32(s.atx)] = codec.MustEncode(a)
		h.owners[s.atx] = s
		h.atxs[publish] = append(h.atxs[publish], s.atx)
	}
}

func (h *History) proveSpace(s *smesher, challenge wire.Hash32) *wire.PostV1 {
	p := &h.Params.Post
	limit, err := post.ProvingDifficulty(p.K1, p.LabelsPerUnit)
	must(err)
	scanner, err := post.NewScanner(challenge, 0, []uint64{0}, limit)
	must(err)
	nonce, indices, found := post.NewTally(scanner, p.K2).Add(scanner.Scan(s.labels, 0, nil))
	if !found {
		panic("no PoST proof found for a generated identity")
	}
	proof := post.Finish(nonce, indices, 0, p.LabelsPerUnit)
	return &wire.PostV1{Nonce: proof.Nonce, Indices: proof.Indices, Pow: proof.Pow}
}
