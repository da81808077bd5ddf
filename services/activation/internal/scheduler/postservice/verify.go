package postservice

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// verifyRetrying retries verify after internal errors: the post-service does not return the proof
// again.
func (s *Server) verifyRetrying(
	ctx context.Context, id wire.NodeID, challenge wire.Hash32, r *pb.GenProofResponse,
) (*contract.PostProveResult, error) {
	for {
		result, err := s.verify(id, challenge, r)
		isInternal := err != nil && !errors.Is(err, errNoProof)
		if !isInternal || ctx.Err() != nil {
			return result, err
		}
		s.deps.Log.Warn("PoST proof verification failed; retrying", "smesher", id, "err", err)
		_ = actor.Sleep(ctx, 5*time.Second)
	}
}

// verify checks the metadata, the proof and the VRF nonce that a post-service has returned. The error is errNoProof if
// the post-service is at fault, and otherwise an internal error.
func (s *Server) verify(
	id wire.NodeID, challenge wire.Hash32, r *pb.GenProofResponse,
) (*contract.PostProveResult, error) {
	wrong := func(format string, args ...any) error {
		return fmt.Errorf("%w: "+format, append([]any{errNoProof}, args...)...)
	}
	if r.GetMetadata().GetMeta() == nil {
		return nil, wrong("proof without metadata")
	}
	if !bytes.Equal(r.GetMetadata().GetChallenge(), challenge[:]) {
		return nil, wrong("proof for challenge %x, expected %x", r.GetMetadata().GetChallenge(), challenge[:])
	}
	data, err := postDataOf(r.GetMetadata().GetMeta())
	if err != nil {
		return nil, wrong("%w", err)
	}
	params := s.deps.Verifier.Params()
	switch {
	case data.Node != id:
		return nil, wrong("proof of identity %s, expected %s", data.Node, id)
	case data.Nonce == nil:
		return nil, wrong("PoST data has no VRF nonce")
	case data.LabelsPerUnit != params.LabelsPerUnit:
		return nil, wrong("PoST data has %d labels per unit, expected %d", data.LabelsPerUnit, params.LabelsPerUnit)
	}
	proof := r.GetProof()
	if len(proof.GetIndices()) > wire.MaxPostIndices {
		return nil, wrong("proof has %d bytes of indices", len(proof.GetIndices()))
	}
	err = s.deps.Verifier.Verify(&post.Task{
		Proof:  post.Proof{Nonce: proof.GetNonce(), Indices: proof.GetIndices(), Pow: proof.GetPow()},
		Select: post.All(),
		Statement: post.Statement{
			NodeID: id, CommitmentATX: data.Commitment, Challenge: challenge, NumUnits: data.Units,
		},
	})
	if err == nil {
		err = s.deps.Verifier.VerifyNonce(&post.NonceClaim{
			NodeID: id, CommitmentATX: data.Commitment, NumUnits: data.Units,
			LabelsPerUnit: data.LabelsPerUnit, Nonce: *data.Nonce,
		})
	}
	if post.RuleOf(err) != "" { // only an invalid proof or nonce breaks a rule
		return nil, wrong("invalid proof: %w", err)
	}
	if err != nil {
		return nil, fmt.Errorf("verify: %w", err)
	}
	return &contract.PostProveResult{
		Post: wire.PostV1{Nonce: proof.GetNonce(), Indices: proof.GetIndices(), Pow: proof.GetPow()}, Data: data,
	}, nil
}
