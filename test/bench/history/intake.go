package history

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/internal/testutil/poettest"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Intake has signed ATXs that are published in the current epoch, and follow ATXs of the past.
type Intake struct {
	IDs   []wire.Hash32
	ATXs  [][]byte
	Round *wire.PoetProofMessage
}

// intakeNodes is the length of a membership proof with which an ATX has its size of mainnet, although its PoST proof
// is shorter.
const intakeNodes = 21

// Intake signs the ATXs of some of the returning identities. Their PoST proofs are valid only if withPost is set.
func (h *History) Intake(ctx context.Context, first, count int, withPost bool) (*Intake, error) {
	if first+count > h.size.Returning || count < 1 {
		return nil, fmt.Errorf("expected %d identities without an ATX for the next epoch, but the history has %d left",
			count, h.size.Returning-first)
	}
	first += h.firstReturning()
	atxs := h.chained(h.epochs[h.Current()+1], first, first+count)
	round, err := h.register(atxs)
	if err != nil {
		return nil, err
	}
	in := &Intake{IDs: make([]wire.Hash32, count), ATXs: make([][]byte, count), Round: round}
	err = inChunks(ctx, count, func(from, to int) error {
		if withPost {
			if err := h.proveSpace(atxs[from:to], wire.Hash32(round.Ref())); err != nil {
				return err
			}
		}
		for i := from; i < to; i++ {
			a := &atxs[i]
			a.Signature = h.sign(signing.NewKey(seedOf(first+i)), signing.SignATXv1{ATX: a})
			in.IDs[i] = wire.Hash32(a.ID())
			in.ATXs[i] = codec.MustEncode(a)
		}
		return nil
	})
	return in, cmp.Or(err, h.Err())
}

// register returns a PoET proof, and makes the ATXs the first members of its round.
func (h *History) register(atxs []wire.ActivationTxV1) (*wire.PoetProofMessage, error) {
	members := make([]poet.Node, len(atxs))
	for i := range atxs {
		members[i] = poet.Node(atxs[i].NIPostChallengeV1.Hash())
	}
	tree := poet.NewMembershipTree(members)
	statement, _ := tree.Root()
	path, _ := tree.Prove(0) // the member exists
	others := make([]wire.Hash32, max(0, intakeNodes-len(path)))
	for i := range others {
		others[i] = noise32("members", i)
		statement = poet.MembershipNode(statement, others[i])
	}
	proof, err := poettest.Prove(statement, Ticks)
	if err != nil {
		return nil, fmt.Errorf("PoET proof: %w", err)
	}
	ref := proof.Ref()
	metadata := &wire.PostMetadataV1{Challenge: ref[:], LabelsPerUnit: h.params.Post.LabelsPerUnit}
	for i := range atxs {
		path, _ = tree.Prove(uint64(i))
		atxs[i].NIPost = &wire.NIPostV1{
			Membership: wire.MerkleProofV1{Nodes: append(path, others...), LeafIndex: uint64(i)},
			Post:       h.postOf(0), PostMetadata: metadata,
		}
	}
	return &wire.PoetProofMessage{
		PoetProof: proof, PoetServiceID: make([]byte, 32), RoundID: "intake", Statement: statement,
	}, nil
}

// postOf returns a proof that has the first label for all its indices, which the protocol allows.
func (h *History) postOf(nonce uint32) *wire.PostV1 {
	p := &h.params.Post
	proof := post.Finish(nonce, slices.Repeat([]uint64{0}, int(p.K2)), 0, p.LabelsPerUnit)
	return &wire.PostV1{Nonce: proof.Nonce, Indices: proof.Indices, Pow: proof.Pow}
}

var errNoProof = errors.New("the first label is good for no nonce; expected a unit with few more labels than K1")

// proveSpace finds the nonces for which the first labels are good. Any proof of work must be valid for one unit.
func (h *History) proveSpace(atxs []wire.ActivationTxV1, challenge wire.Hash32) error {
	p := &h.params.Post
	limit, err := post.ProvingDifficulty(p.K1, p.LabelsPerUnit)
	if err != nil {
		return err
	}
	scanner, err := post.NewScanner(challenge, 0, []uint64{0}, limit)
	if err != nil {
		return err
	}
	labeler, err := post.NewLabeler(post.Scrypt{N: uint64(p.ScryptN), R: 1, P: 1})
	if err != nil {
		return err
	}
	places := make([]post.Place, len(atxs))
	labels := make([]post.FullLabel, len(atxs))
	for i := range atxs {
		places[i].Commitment = post.Commitment(atxs[i].SmesherID, h.params.Genesis.GoldenATX())
	}
	labeler.Fill(places, labels)
	for i := range atxs {
		// Only whole chunks are scanned.
		hits := scanner.Scan(slices.Repeat(labels[i][:post.LabelSize], post.ScanChunk/post.LabelSize), 0, nil)
		if len(hits) == 0 {
			return errNoProof
		}
		atxs[i].NIPost.Post = h.postOf(hits[0].Nonce)
	}
	return nil
}
