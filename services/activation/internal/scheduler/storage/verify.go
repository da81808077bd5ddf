package storage

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// Verifier verifies what workers return. *post.Verifier implements it.
type Verifier interface {
	Params() post.Params
	Verify(*post.Task) error
	VerifyNonce(*post.NonceClaim) error
	VerifySolution(task *post.PowTask, pow uint64) error
}

// errMismatch means that a result cannot be decoded, or is not what the task asked for.
var errMismatch = errors.New("it does not match the task")

// isWorkersFault reports whether a verification has failed for an invalid result, and not for an internal error.
func isWorkersFault(err error) bool { return errors.Is(err, errMismatch) || post.RuleOf(err) != "" }

// decoded turns a function that verifies a decoded input and result into a function for kindSpec.verify.
func decoded[In, Out any, PIn protobuf.Pointer[In], POut protobuf.Pointer[Out]](
	verify func(*Controller, *tasks.Task, PIn, POut) error,
) func(*Controller, *tasks.Task, []byte) error {
	return func(ctl *Controller, t *tasks.Task, encodedResult []byte) error {
		input := PIn(new(In))
		if err := protobuf.Unmarshal(t.Input, input); err != nil {
			return fmt.Errorf("input: %w", err)
		}
		result := POut(new(Out))
		if err := protobuf.Unmarshal(encodedResult, result); err != nil {
			return fmt.Errorf("%w: %w", errMismatch, err)
		}
		return verify(ctl, t, input, result)
	}
}

// verifyIdentity only checks that a result names the task's identity. It is for kinds that concern nothing but the
// worker's own disk, and have no proof.
func (*Controller) verifyIdentity(t *tasks.Task, result []byte) error {
	var data contract.PostData
	if protobuf.Unmarshal(result, &data) != nil || data.Node != t.Node {
		return fmt.Errorf("%w: expected the identity's data", errMismatch)
	}
	return nil
}

// verifyData verifies that data is complete, and has a valid VRF nonce.
func (ctl *Controller) verifyData(data *contract.PostData) error {
	complete := data.Complete && data.Nonce != nil && data.Units > 0
	if !complete || data.LabelsPerUnit != ctl.labelsPerUnit() {
		return fmt.Errorf("%w: the data is incomplete, or is for another network", errMismatch)
	}
	return ctl.verifier.VerifyNonce(&post.NonceClaim{
		NodeID: data.Node, CommitmentATX: data.Commitment, NumUnits: data.Units, LabelsPerUnit: data.LabelsPerUnit,
		Nonce: *data.Nonce,
	})
}

// announceTimeout bounds the time that the VRF nonces of one announcement may take to verify.
const announceTimeout = 10 * time.Second

// verifyAnnounced marks complete copies with a wrong VRF nonce as invalid. Otherwise a worker could announce what
// Finish has refused.
func (ctl *Controller) verifyAnnounced(ctx context.Context, r *announcement) error {
	ctx, cancel := context.WithTimeout(ctx, announceTimeout)
	defer cancel()
	verified, err := store.Set[verifiedNonce](ctx, ctl.db, statement("verified_nonces"), r.Disk)
	if err != nil {
		return err
	}
	var refused []error
	for i := range r.Copies {
		if err := ctx.Err(); err != nil {
			return err
		}
		announced := &r.Copies[i]
		switch err := ctl.verifyUnlessKnown(&announced.Data, verified); {
		case isWorkersFault(err):
			announced.Data.Complete = false
			announced.Invalid = true
			announced.Flaw = "its PoST data: " + err.Error()
			refused = append(refused, err)
		case err != nil:
			return err
		}
	}
	if len(refused) > 0 {
		ctl.Count(contract.PostInit, tasks.EventInvalid)
		ctl.reportInvalid(contract.PostInit, refused[0])
		ctl.log.Error("invalid result of a worker refused", "kind", contract.PostInit.String(), "copies", len(refused),
			"worker", r.Worker.Process(), "disk", r.Disk, "err", refused[0])
	}
	return nil
}

// verifiedNonce is a VRF nonce with the data for which it is valid.
type verifiedNonce struct {
	Node       wire.NodeID
	Commitment wire.ATXID
	Units      uint32
	Nonce      uint64
}

// verifyUnlessKnown verifies the nonce of complete data, unless the same nonce was verified before.
func (ctl *Controller) verifyUnlessKnown(data *contract.PostData, verified map[verifiedNonce]bool) error {
	if !data.Complete {
		return nil
	}
	if verified[verifiedNonce{Node: data.Node, Commitment: data.Commitment, Units: data.Units, Nonce: *data.Nonce}] {
		return nil
	}
	return ctl.verifyData(data)
}

func (ctl *Controller) verifyK2Pow(t *tasks.Task, input *contract.K2PowInput, result *contract.K2PowResult) error {
	return ctl.verifier.VerifySolution(&post.PowTask{
		Group: input.Group, Challenge: input.Challenge, NodeID: t.Node, Difficulty: input.Difficulty,
	}, result.Pow)
}
