package storage

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// The time of a trial proof allows for a slow disk, and for the proof of work. Each of them is far more than needed.
const (
	trialBytesPerSecond = 20e6
	trialsPerEpoch      = 7
	minTrialTime        = 30 * time.Second
)

// proofKey keeps the trials of a challenge apart from each other, and from the identity's own proof.
func proofKey(s *tasks.Submission) []byte {
	if s.Work == nil {
		return s.Input
	}
	key := sha256.Sum256(fmt.Append(slices.Clone(s.Input), s.Work.Target))
	return key[:]
}

// fillTrialProof sets the challenge with which a copy shows that it exists, and the time that it has for that.
func (r *reconciliation) fillTrialProof(ctx context.Context, plan *inventory.Plan, s *tasks.Submission) error {
	s.Input = protobuf.MustMarshal(&contract.PostProveInput{Challenge: freshChallenge()})
	bytes := float64(plan.Units) * float64(r.controller.unitBytes())
	bytes = max(bytes, float64(plan.RivalBytesOn(s.Work.Target.Disk)))
	// A worker can claim any size, but data that cannot be read within an epoch is of no use.
	reading := time.Duration(min(bytes/trialBytesPerSecond, r.controller.cfg.Epoch.Seconds())) * time.Second
	s.Timeout = max(r.controller.cfg.Epoch/trialsPerEpoch, minTrialTime) + reading

	// A cycle gap has no time for two proofs, so the trial makes the proof that the identity waits for.
	type proof struct {
		Input []byte
		Due   time.Duration
	}
	awaited, found, err := store.Query[proof](ctx, r, statement("awaited_proof"), s.Node).Find()
	if found {
		s.Input = awaited.Input
		s.Due = awaited.Due
	}
	return err
}

func (ctl *Controller) verifyProof(
	t *tasks.Task, input *contract.PostProveInput, result *contract.PostProveResult,
) error {
	data := &result.Data
	isAnnouncedData := data.Node == t.Node && data.Commitment == t.Commitment && data.Units == t.Units
	if !isAnnouncedData {
		return fmt.Errorf("%w: the proof is for different data than was announced", errMismatch)
	}
	if err := ctl.verifyData(data); err != nil {
		return err
	}
	proof := post.Proof{Nonce: result.Post.Nonce, Indices: result.Post.Indices, Pow: result.Post.Pow}
	if proof.IsWeak(ctl.verifier.Params().K2, t.Units, data.LabelsPerUnit) {
		return fmt.Errorf("%w: %s", errMismatch, post.Weakness)
	}
	return ctl.verifier.Verify(&post.Task{
		Proof:  proof,
		Select: post.All(),
		Statement: post.Statement{
			NodeID: t.Node, CommitmentATX: t.Commitment, Challenge: input.Challenge, NumUnits: t.Units,
		},
	})
}

// storeProof cancels the proofs of work that are no longer needed, and stores which copy has proved at what cost.
func (c *completion) storeProof(ctx context.Context) error {
	// The ATX will publish this proof, and any worker could then return it.
	err := store.Exec(ctx, c.tx, tasks.Cancel.Of(statement("select_trials_of_challenge")),
		pgx.StrictNamedArgs{"node_id": c.task.Node, "input": c.task.Input})
	if err != nil {
		return err
	}
	isOnlyTrial := c.task.Targeted
	if isOnlyTrial {
		answered, err := c.tx.Exec(ctx, tasks.Complete.Of(statement("select_proof_of_challenge")),
			pgx.StrictNamedArgs{"node_id": c.task.Node, "input": c.task.Input, "result": c.report.Result})
		if err != nil {
			return err
		}
		isOnlyTrial = answered.RowsAffected() == 0
	}
	if !isOnlyTrial { // beside a trial, the identity's real proof may still need its proofs of work
		if err := tasks.CancelKinds(ctx, c.tx, []wire.NodeID{c.task.Node}, contract.K2Pow); err != nil {
			return err
		}
	}
	if c.report.Remote {
		return nil // a post-service has no copy in the inventory, and reports no cost
	}
	if err := c.creditCopy(ctx); err != nil {
		return err
	}
	if err := c.passVerification(ctx); err != nil {
		return err
	}
	var result contract.PostProveResult
	if err := protobuf.Unmarshal(c.report.Result, &result); err != nil {
		return err
	}
	return c.recordCost(ctx, c.tx.controller.plausibleProofCost(&result.Cost, c.task.Units))
}

// passVerification continues the verification that has waited for this proof, if there is one.
func (c *completion) passVerification(ctx context.Context) error {
	if !c.task.Targeted {
		return nil
	}
	v, err := c.tx.verificationOf(ctx, c.task)
	if err != nil || v == nil {
		return err
	}
	return c.tx.pass(ctx, v)
}

// creditCopy makes the copy that has proved the preferred copy.
func (c *completion) creditCopy(ctx context.Context) error {
	if c.task.Units != c.report.verifiedUnits || c.task.Commitment != c.report.verifiedCommitment {
		return nil // the worker has announced other data during the verification, and has not proved that data
	}
	args := c.copyArgs()
	args["units"] = c.task.Units
	if err := store.Exec(ctx, c.tx, statement("copy_proved"), args); err != nil {
		return err
	}
	metDamage := c.report.Text != "" // a successful proof has a text only to report damage
	if metDamage {
		return c.sampleDamagedCopy(ctx)
	}
	return nil
}

// storeFailedProof marks the copy as unprovable, so that the identity tries another copy if it has one.
func (c *completion) storeFailedProof(ctx context.Context) error {
	if !c.senderHasCopy() {
		return nil
	}
	c.replan = true
	args := c.copyArgs()
	args["failure"] = tasks.Sanitize("its proof failed: " + c.report.Reason())
	if err := store.Exec(ctx, c.tx, statement("copy_failed_proof"), args); err != nil {
		return err
	}
	return c.sampleDamagedCopy(ctx)
}

// sampleDamagedCopy asks for a sample of a copy on which a proof has met damage. The worker knows where the damage is,
// and adds these labels to the sample. Only the used copy gets its sample at once.
func (c *completion) sampleDamagedCopy(ctx context.Context) error {
	doubted, err := c.tx.Exec(ctx, statement("copy_doubted"), c.copyArgs())
	if err != nil {
		return err
	}
	// The statement skips a copy whose wrong labels are known already, because that copy is repaired first.
	awaitsRepair := doubted.RowsAffected() == 0
	if awaitsRepair || c.task.Targeted {
		return nil
	}
	_, err = c.tx.submit(ctx, newSample(c.task.Node))
	return err
}
