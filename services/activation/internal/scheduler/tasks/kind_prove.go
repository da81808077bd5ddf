package tasks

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
)

// Proving returns the identities with an open proof.
func (q *Queue) Proving(ctx context.Context) (map[wire.NodeID]bool, error) {
	return store.Set[wire.NodeID](ctx, q.db, statement("proving_identities"))
}

// The time of a trial proof allows for a slow disk, and for the proof of work. Each of them is far more than needed.
const (
	trialBytesPerSecond = 20e6
	trialsPerEpoch      = 7
	minTrialTime        = 30 * time.Second
)

// proofKey keeps the trials of a challenge apart from each other, and from the identity's own proof.
func proofKey(s *submission) []byte {
	if s.work == nil {
		return s.input
	}
	key := sha256.Sum256(fmt.Append(slices.Clone(s.input), s.work.Target))
	return key[:]
}

// fillTrialProof sets the challenge with which a copy shows that it exists, and the time that it has for that.
func (r *reconciliation) fillTrialProof(ctx context.Context, plan *inventory.Plan, s *submission) error {
	s.input = protobuf.MustMarshal(&contract.PostProveInput{Challenge: freshChallenge()})
	bytes := float64(plan.Units) * float64(r.queue.unitBytes())
	bytes = max(bytes, float64(plan.RivalBytesOn(s.work.Target.Disk)))
	// A worker can claim any size, but data that cannot be read within an epoch is of no use.
	reading := time.Duration(min(bytes/trialBytesPerSecond, r.queue.cfg.Epoch.Seconds())) * time.Second
	s.timeout = max(r.queue.cfg.Epoch/trialsPerEpoch, minTrialTime) + reading

	// A cycle gap has no time for two proofs, so the trial makes the proof that the identity waits for.
	type proof struct {
		Input []byte
		Due   time.Duration
	}
	awaited, found, err := store.Query[proof](ctx, r, statement("awaited_proof"), s.node).Find()
	if found {
		s.input = awaited.Input
		s.due = awaited.Due
	}
	return err
}

// redirectTrials gives the challenge of an ATX to the trials that have begun before it was known.
func (s *submission) redirectTrials(ctx context.Context, tx pgx.Tx, proof Status) error {
	if s.kind != contract.PostProve {
		return nil
	}
	return store.Exec(ctx, tx, statement("select_outdated_trials")+statement("replace"),
		pgx.StrictNamedArgs{"proof_id": proof.ID})
}

func (q *Queue) verifyProof(t *task, input *contract.PostProveInput, result *contract.PostProveResult) error {
	data := &result.Data
	isAnnouncedData := data.Node == t.node && data.Commitment == t.commitment && data.Units == t.units
	if !isAnnouncedData {
		return fmt.Errorf("%w: the proof is for different data than was announced", errMismatch)
	}
	if err := q.verifyData(data); err != nil {
		return err
	}
	proof := post.Proof{Nonce: result.Post.Nonce, Indices: result.Post.Indices, Pow: result.Post.Pow}
	if proof.IsWeak(q.verifier.Params().K2, t.units, data.LabelsPerUnit) {
		return fmt.Errorf("%w: %s", errMismatch, post.Weakness)
	}
	return q.verifier.Verify(&post.Task{
		Proof:  proof,
		Select: post.All(),
		Statement: post.Statement{
			NodeID: t.node, CommitmentATX: t.commitment, Challenge: input.Challenge, NumUnits: t.units,
		},
	})
}

// storeProof cancels the proofs of work that are no longer needed, and stores which copy has proved at what cost.
func (c *completion) storeProof(ctx context.Context) error {
	// The ATX will publish this proof, and any worker could then return it.
	err := store.Exec(ctx, c.tx, statement("select_trials_of_challenge")+statement("cancel"),
		pgx.StrictNamedArgs{"node_id": c.task.node, "input": c.task.input})
	if err != nil {
		return err
	}
	isOnlyTrial := c.task.targeted
	if isOnlyTrial {
		answered, err := c.tx.Exec(ctx, statement("select_proof_of_challenge")+statement("complete"),
			pgx.StrictNamedArgs{"node_id": c.task.node, "input": c.task.input, "result": c.report.Result})
		if err != nil {
			return err
		}
		isOnlyTrial = answered.RowsAffected() == 0
	}
	if !isOnlyTrial { // beside a trial, the identity's real proof may still need its proofs of work
		if err := cancelKinds(ctx, c.tx, []wire.NodeID{c.task.node}, contract.K2Pow); err != nil {
			return err
		}
	}
	if c.report.remote {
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
	return c.recordCost(ctx, c.tx.queue.plausibleProofCost(&result.Cost, c.task.units))
}

// passVerification continues the verification that has waited for this proof, if there is one.
func (c *completion) passVerification(ctx context.Context) error {
	if !c.task.targeted {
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
	if c.task.units != c.report.verifiedUnits || c.task.commitment != c.report.verifiedCommitment {
		return nil // the worker has announced other data during the verification, and has not proved that data
	}
	args := c.task.copyArgs()
	args["units"] = c.task.units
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
	args := c.task.copyArgs()
	args["failure"] = sanitize("its proof failed: " + c.report.reason())
	if err := store.Exec(ctx, c.tx, statement("copy_failed_proof"), args); err != nil {
		return err
	}
	return c.sampleDamagedCopy(ctx)
}

// sampleDamagedCopy asks for a sample of a copy on which a proof has met damage. The worker knows where the damage is,
// and adds these labels to the sample. Only the used copy gets its sample at once.
func (c *completion) sampleDamagedCopy(ctx context.Context) error {
	doubted, err := c.tx.Exec(ctx, statement("copy_doubted"), c.task.copyArgs())
	if err != nil {
		return err
	}
	// The statement skips a copy whose wrong labels are known already, because that copy is repaired first.
	awaitsRepair := doubted.RowsAffected() == 0
	if awaitsRepair || c.task.targeted {
		return nil
	}
	_, err = newSample(c.task.node).store(ctx, c.tx)
	return err
}
