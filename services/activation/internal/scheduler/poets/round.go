package poets

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"maps"

	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/shared"
)

// Errors of proofs.
var (
	ErrInvalidProof = errors.New("invalid proof")
	ErrNotMember    = errors.New("round does not contain the challenge")
)

// roundKey is a round with the publish epoch of its members.
type roundKey struct {
	publish wire.EpochID
	name    string
}

// Round is a finished round whose proof is stored.
type Round struct {
	Ref    wire.PoetProofRef
	Leaves uint64

	tree  *poet.MembershipTree
	index map[poet.Node]uint64
}

// Membership is the place of a challenge in a round.
type Membership struct {
	*Round
	Proof wire.MerkleProofV1
}

// Find returns the membership of a challenge in a round. The round's proof is downloaded, validated and
// stored once for all identities (spec 03 §14.6). After ErrNotMember a repeat is useless.
func (s *Server) Find(
	ctx context.Context, publish wire.EpochID, round string, challenge wire.Hash32,
) (Membership, error) {
	cached := s.round(roundKey{publish, round})
	r, err := cached.Get(ctx, s.deps.Now, shared.Forever, func(ctx context.Context) (*Round, error) {
		return s.download(ctx, round)
	})
	if err != nil {
		return Membership{}, fmt.Errorf("proof of round %q: %w", round, err)
	}
	index, ok := r.index[poet.Node(challenge)]
	if !ok {
		return Membership{}, fmt.Errorf("%w: round %q", ErrNotMember, round)
	}
	nodes, err := r.tree.Prove(index)
	return Membership{r, wire.MerkleProofV1{Nodes: nodes, LeafIndex: index}}, err
}

// round returns an entry of the cache, which retains the epoch in use, and the previous one for late identities.
func (s *Server) round(key roundKey) *shared.Value[*Round] {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rounds[key] == nil {
		maps.DeleteFunc(s.rounds, func(k roundKey, _ *shared.Value[*Round]) bool { return k.publish+1 < key.publish })
		s.rounds[key] = &shared.Value[*Round]{ErrorTTL: errorTTL}
	}
	return s.rounds[key]
}

func (s *Server) download(ctx context.Context, round string) (*Round, error) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.RequestTimeout)
	defer cancel()
	got, err := s.client.Proof(ctx, round)
	if err != nil {
		return nil, err
	}
	r, encoded, err := validate(&got, round)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalidProof, err)
	}
	if err := s.deps.Store(ctx, r.Ref, encoded); err != nil {
		return nil, err
	}
	s.deps.Downloaded(s.name, round, r.Leaves)
	return r, nil
}

// validate returns a round with its message. It cannot leave the verification to Deps.Store, which skips known
// references: a reference does not cover the members, so a known proof could come with false ones.
func validate(got *rest.Proof, round string) (*Round, []byte, error) {
	// Peers fetch this message, and a short key crashes go-spacemesh (spec 03 §21 item 9).
	if len(got.Pubkey) != ed25519.PublicKeySize {
		return nil, nil, fmt.Errorf("public key of %d bytes", len(got.Pubkey))
	}
	members := make([]poet.Node, len(got.Members))
	for i, m := range got.Members {
		copy(members[i][:], m)
	}
	r := roundOf(members)
	root, _ := r.tree.Root()
	msg := &wire.PoetProofMessage{
		PoetProof: got.Proof, PoetServiceID: got.Pubkey, RoundID: round, Statement: wire.Hash32(root),
	}
	encoded, err := codec.Encode(msg)
	if err != nil {
		return nil, nil, err
	}
	r.Ref, r.Leaves = msg.Ref(), msg.LeafCount
	return r, encoded, poet.VerifyMessage(msg)
}

// roundOf indexes members; of equal challenges the first is used.
func roundOf(members []poet.Node) *Round {
	r := &Round{tree: poet.NewMembershipTree(members), index: make(map[poet.Node]uint64, len(members))}
	for i := range members {
		if _, twice := r.index[members[i]]; !twice {
			r.index[members[i]] = uint64(i)
		}
	}
	return r
}
