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

	members *members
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
	proof, err := r.members.prove(poet.Node(challenge))
	if err != nil && !errors.Is(err, ErrNotMember) {
		cached.Invalidate() // its file is damaged
	}
	if err != nil {
		return Membership{}, fmt.Errorf("%w: round %q", err, round)
	}
	return Membership{r, proof}, nil
}

// round returns an entry of the cache, which keeps the epoch in use, and the previous one for late identities.
// The file of an older round is closed by the garbage collector, when no identity reads it any more.
func (s *Server) round(key roundKey) *shared.Value[*Round] {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.rounds[key] == nil {
		maps.DeleteFunc(s.rounds, func(k roundKey, _ *shared.Value[*Round]) bool { return k.publish+1 < key.publish })
		s.rounds[key] = &shared.Value[*Round]{ErrorTTL: errorTTL}
	}
	return s.rounds[key]
}

// download requests the proof of a round with its members, validates it, and stores it.
func (s *Server) download(ctx context.Context, round string) (_ *Round, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.RequestTimeout)
	defer cancel()
	r := &Round{members: new(members)}
	defer func() {
		if err != nil {
			r.members.file.Close()
		}
	}()
	// The client calls this for each reply that it reads, so a retry does not keep the members of a broken download.
	restartMembers := func() (add func(poet.Node)) {
		r.members.file.Close()
		r.members = new(members)
		return r.members.add
	}
	got, err := s.client.Proof(ctx, round, restartMembers)
	if err != nil {
		return nil, err
	}
	encoded, err := r.validate(&got, round)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrInvalidProof, err)
	}
	if err := s.deps.Store(ctx, r.Ref, encoded); err != nil {
		return nil, err
	}
	s.deps.Downloaded(s.name, round, r.Leaves)
	return r, nil
}

// validate verifies a proof against the round's members, sets Ref and Leaves, and returns the encoded proof. It cannot
// leave the verification to Deps.Store, which skips known references: a reference does not cover the members, so a
// known proof could come with false members.
func (r *Round) validate(got *rest.Proof, round string) ([]byte, error) {
	// Peers fetch this message, and a short key crashes go-spacemesh (spec 03 §21 item 9).
	if len(got.Pubkey) != ed25519.PublicKeySize {
		return nil, fmt.Errorf("public key of %d bytes", len(got.Pubkey))
	}
	root := r.members.finish()
	msg := &wire.PoetProofMessage{
		PoetProof: got.Proof, PoetServiceID: got.Pubkey, RoundID: round, Statement: wire.Hash32(root),
	}
	encoded, err := codec.Encode(msg)
	if err != nil {
		return nil, err
	}
	r.Ref = msg.Ref()
	r.Leaves = msg.LeafCount
	return encoded, poet.VerifyMessage(msg)
}
