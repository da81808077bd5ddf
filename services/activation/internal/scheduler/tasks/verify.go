package tasks

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
)

// Verifier verifies what workers return. *post.Verifier implements it.
type Verifier interface {
	Params() post.Params
	Verify(*post.Task) error
	VerifyNonce(*post.NonceClaim) error
	VerifySolution(task *post.PowTask, pow uint64) error
}

// errMismatch: a result cannot be decoded, or is not what the task asked for.
var errMismatch = errors.New("it does not match the task")

// isInvalid reports whether an error of verify is the worker's, and not an internal one.
func isInvalid(err error) bool { return errors.Is(err, errMismatch) || post.RuleOf(err) != "" }

// verify verifies a result. The other kinds concern only the worker's disk: they have no proof.
func (q *Queue) verify(t *task, result []byte) error {
	switch t.kind {
	case contract.PostInit:
		return verifyAs(t, result, q.verifyInit)
	case contract.PostProve:
		return verifyAs(t, result, q.verifyProof)
	case contract.K2Pow:
		return verifyAs(t, result, q.verifyK2Pow)
	case contract.PostRehearse:
		return verifyAs(t, result, func(*task, *contract.None, *contract.ProofCost) error { return nil })
	}
	var data contract.PostData
	if protobuf.Unmarshal(result, &data) != nil || data.Node != t.node {
		return fmt.Errorf("%w: expected the identity's data", errMismatch)
	}
	return nil
}

// verifyAs decodes input and result for the function that verifies their kind.
func verifyAs[In, Out any, PIn protobuf.Pointer[In], POut protobuf.Pointer[Out]](
	t *task, result []byte, verify func(*task, PIn, POut) error,
) error {
	in := PIn(new(In))
	out := POut(new(Out))
	if err := protobuf.Unmarshal(t.input, in); err != nil {
		return fmt.Errorf("input: %w", err)
	}
	if err := protobuf.Unmarshal(result, out); err != nil {
		return fmt.Errorf("%w: %w", errMismatch, err)
	}
	return verify(t, in, out)
}

// verifyInit accepts any commitment, because existing data retains its own.
func (q *Queue) verifyInit(t *task, in *contract.PostInitInput, data *contract.PostData) error {
	if data.Node != t.node || data.Units != in.Units {
		return fmt.Errorf("%w: %d units of identity %s", errMismatch, data.Units, data.Node)
	}
	return q.verifyData(data)
}

func (q *Queue) verifyProof(t *task, in *contract.PostProveInput, r *contract.PostProveResult) error {
	if r.Data.Node != t.node || r.Data.Commitment != t.commitment || r.Data.Units != t.units {
		return fmt.Errorf("%w: the proof is of other data than was announced", errMismatch)
	}
	if err := q.verifyData(&r.Data); err != nil {
		return err
	}
	return q.verifier.Verify(&post.Task{
		Proof: post.Proof{Nonce: r.Post.Nonce, Indices: r.Post.Indices, Pow: r.Post.Pow}, Select: post.All(),
		Statement: post.Statement{
			NodeID: t.node, CommitmentATX: t.commitment, Challenge: in.Challenge, NumUnits: t.units,
		},
	})
}

func (q *Queue) verifyK2Pow(t *task, in *contract.K2PowInput, r *contract.K2PowResult) error {
	return q.verifier.VerifySolution(&post.PowTask{
		Group: in.Group, Challenge: in.Challenge, NodeID: t.node, Difficulty: in.Difficulty,
	}, r.Pow)
}

// verifyData verifies the VRF nonce of complete data.
func (q *Queue) verifyData(d *contract.PostData) error {
	if !d.Complete || d.Nonce == nil || d.Units == 0 || d.LabelsPerUnit != q.verifier.Params().LabelsPerUnit {
		return fmt.Errorf("%w: the data is incomplete, or of another network", errMismatch)
	}
	return q.verifier.VerifyNonce(&post.NonceClaim{
		NodeID: d.Node, CommitmentATX: d.Commitment, NumUnits: d.Units, LabelsPerUnit: d.LabelsPerUnit, Nonce: *d.Nonce,
	})
}

// announceTimeout bounds the labels that one announcement has computed.
const announceTimeout = 10 * time.Second

// verifyAnnounced marks complete copies with a wrong VRF nonce as invalid: otherwise a worker could announce what
// Finish has refused. Stored nonces are not verified again.
func (q *Queue) verifyAnnounced(ctx context.Context, r *contract.AnnounceRequest) error {
	ctx, cancel := context.WithTimeout(ctx, announceTimeout)
	defer cancel()
	verified, err := q.verified(ctx, r.Disk)
	if err != nil {
		return err
	}
	var refused []error
	for i := range r.Copies {
		c := &r.Copies[i]
		d := &r.Copies[i].Data
		err := ctx.Err()
		d.Complete = d.Complete && d.Nonce != nil && !c.Invalid
		if err == nil && d.Complete && !verified[post.NonceClaim{
			NodeID: d.Node, CommitmentATX: d.Commitment, NumUnits: d.Units, Nonce: *d.Nonce,
		}] {
			err = q.verifyData(d)
		}
		if isInvalid(err) {
			d.Complete, c.Invalid, c.Flaw, refused = false, true, "its PoST data: "+err.Error(), append(refused, err)
		} else if err != nil {
			return err
		}
	}
	if len(refused) > 0 {
		q.metrics.ended.WithLabelValues(contract.PostInit.String(), eventInvalid).Inc()
		q.log.Error("invalid result of a worker refused", "kind", contract.PostInit.String(), "copies", len(refused),
			"worker", r.Worker.Name(), "disk", r.Disk, "err", refused[0])
	}
	return nil
}

func (q *Queue) verified(ctx context.Context, disk string) (map[post.NonceClaim]bool, error) {
	claims, err := store.Query[post.NonceClaim](ctx, q.db, statement("verified"), disk).
		Into(func(c *post.NonceClaim) []any { return []any{&c.NodeID, &c.CommitmentATX, &c.NumUnits, &c.Nonce} }).All()
	set := make(map[post.NonceClaim]bool, len(claims))
	for _, c := range claims {
		set[c] = true
	}
	return set, err
}
