package storage

import (
	"context"
	"crypto/rand"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// stage is a value of the Postgres enum verification_stage. A verification goes through them in this order. It skips
// hiding and comparing if the unused copy is unmounted, and proving unless it needs a proof.
type stage string

const (
	// stageHiding: a PostHide hides the unused copy, and lists its ranges. That task stays open until the end.
	stageHiding stage = "hiding"
	// stageReading: a PostChecksum reads the used copy, while the PostHide reads the unused one.
	stageReading stage = "reading"
	// stageComparing: the checksums of the used copy are stored, and the PostHide is asked for its own.
	stageComparing stage = "comparing"
	// stageProving: the used copy makes a proof for a fresh challenge.
	stageProving stage = "proving"
	// stagePassed: the PostHide has yet to confirm that the files were hidden all the time.
	stagePassed stage = "passed"
)

// verification is a row of the table verifications. Package inventory decides when one begins, and when it must end
// early (docs/design/storage.md). The caller of each method has locked the identity.
type verification struct {
	NodeID               wire.NodeID
	UnusedCopy, UsedCopy int64
	Stage                stage
	Challenge            wire.Hash32
	NeedsProof           bool
	// HideTask, HideAttempt and StageTask are 0 if there is none.
	HideTask, StageTask uint64
	HideAttempt         uint32
	// Location is that of the used copy. ProvedLast is set if its files have made the identity's last proof.
	farm.Location
	ProvedLast bool
	// These are of the unused copy.
	Deletable, Bytes uint64
}

// lacksProof reports whether the used copy must still prove, after it has matched some ranges of the unused copy. Fresh
// checksums of all labels that would go show more than a second proof could (docs/design/storage.md).
func (v *verification) lacksProof(matched []contract.LabelRange) bool {
	var bytes uint64
	for _, labels := range matched {
		bytes += labels.Length
	}
	lastProofCounts := v.ProvedLast && bytes >= v.Bytes
	return v.NeedsProof && !lastProofCounts
}

// verificationOf returns the open verification that waits for a task; nil if there is none.
func (r *reconciliation) verificationOf(ctx context.Context, t *tasks.Task) (*verification, error) {
	return store.Query[verification](ctx, r, statement("verification_of_task"), t.Node, t.ID).OrNil()
}

// verificationTimeout bounds each task of a verification, so that a mute worker keeps no files hidden for ever.
func (ctl *Controller) verificationTimeout() time.Duration {
	return max(ctl.cfg.Epoch/2, 10*time.Minute)
}

func freshChallenge() (challenge wire.Hash32) {
	_, _ = rand.Read(challenge[:]) // never fails
	return challenge
}

// storeVerification begins or ends the verification of a plan.
func (r *reconciliation) storeVerification(ctx context.Context, plan *inventory.Plan) error {
	isOpen := plan.Observed.Verification.Unused != 0
	switch {
	case isOpen && plan.Verifying == nil:
		return r.abandonVerification(ctx, plan.Observed.Node, plan.VerificationFailure)
	case !isOpen && plan.Verifying != nil:
		return r.beginVerification(ctx, plan)
	default:
		return nil
	}
}

func (r *reconciliation) beginVerification(ctx context.Context, plan *inventory.Plan) error {
	unused := plan.Verifying
	v := &verification{
		NodeID: plan.Observed.Node, Challenge: freshChallenge(), Location: plan.Used.Location,
	}
	if plan.Hides() {
		input := &contract.PostHideInput{
			Challenge: v.Challenge, Suspects: unused.LeftOut,
			OnlyCompares: plan.OnlyCompares(),
		}
		hide, err := r.submitFor(ctx, v.NodeID, contract.PostHide, unused.Location, input)
		if err != nil {
			return err
		}
		v.HideTask = hide
	}
	err := store.Exec(ctx, r, statement("begin_verification"), pgx.StrictNamedArgs{
		"node_id": v.NodeID, "unused_copy": unused.ID, "used_copy": plan.Used.ID,
		"challenge": v.Challenge, "needs_proof": plan.NeedsProof(), "hide_task": v.HideTask,
	})
	if err != nil || plan.Hides() {
		return err
	}
	return r.beginReading(ctx, v, nil)
}

// submitFor submits a task of a verification, and returns its id. Its input is new, and so is its row.
func (r *reconciliation) submitFor(
	ctx context.Context, node wire.NodeID, kind contract.TaskKind, target farm.Location, input protobuf.Message,
) (uint64, error) {
	s := &tasks.Submission{Kind: kind, Node: node, Input: protobuf.MustMarshal(input), Work: &farm.Work{Target: target}}
	if kind != contract.PostHide { // that gets its deadline when it begins
		s.Timeout = r.controller.verificationTimeout()
	}
	status, err := r.submit(ctx, s)
	return status.ID, err
}

// beginReading asks the used copy for the checksums of some ranges. Its worker must not learn the expected ones.
func (r *reconciliation) beginReading(ctx context.Context, v *verification, hidden []contract.LabelRange) error {
	input := &contract.PostChecksumInput{Challenge: v.Challenge}
	for _, labels := range hidden {
		input.Ranges = append(input.Ranges, contract.LabelRange{Offset: labels.Offset, Length: labels.Length})
	}
	return r.beginStage(ctx, v, stageReading, contract.PostChecksum, input)
}

func (r *reconciliation) beginStage(
	ctx context.Context, v *verification, next stage, kind contract.TaskKind, input protobuf.Message,
) error {
	id, err := r.submitFor(ctx, v.NodeID, kind, v.Location, input)
	if err != nil {
		return err
	}
	return store.Exec(ctx, r, statement("set_verification_stage"), v.NodeID, string(next), id)
}

func (r *reconciliation) beginProving(ctx context.Context, v *verification) error {
	input := &contract.PostProveInput{Challenge: freshChallenge()}
	return r.beginStage(ctx, v, stageProving, contract.PostProve, input)
}

// awaitHider begins a stage that ends with a request of the PostHide.
func (r *reconciliation) awaitHider(ctx context.Context, v *verification, next stage) error {
	const noTask = 0
	return store.Exec(ctx, r, statement("set_verification_stage"), v.NodeID, string(next), noTask)
}

// pass follows the last test of the used copy.
func (r *reconciliation) pass(ctx context.Context, v *verification) error {
	if v.HideTask != 0 {
		return r.awaitHider(ctx, v, stagePassed)
	}
	return store.Exec(ctx, r, statement("mark_spare"), v.NodeID)
}

// abandonVerification ends a verification without a result, so that its worker puts the files back. With a failure, the
// next one waits, and a confirmed deletion is withdrawn.
func (r *reconciliation) abandonVerification(ctx context.Context, node wire.NodeID, failure string) error {
	if err := tasks.CancelKinds(ctx, r, []wire.NodeID{node}, contract.PostHide, contract.PostChecksum); err != nil {
		return err
	}
	if err := store.Exec(ctx, r, statement("expire_hiding"), node); err != nil {
		return err
	}
	if failure != "" {
		r.controller.log.Warn("PoST data is not spare; it is kept", "smesher", node, "reason", failure)
	}
	return store.Exec(ctx, r, statement("abandon_verification"), node, tasks.Sanitize(failure))
}
