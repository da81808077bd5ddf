package tasks

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/store"
)

var (
	stayHidden = contract.HiddenReply{Step: contract.StayHidden}
	putBack    = contract.HiddenReply{Step: contract.PutBack}
)

// ReportHidden tells the worker of a PostHide what to do next. Each request shows that the files are still hidden.
func (q *Queue) ReportHidden(
	ctx context.Context, sender contract.Worker, r contract.HiddenRequest,
) (reply contract.HiddenReply, _ error) {
	if !sender.HasDisks() {
		return reply, errNoDisks
	}
	_, err := q.reconcile(ctx, func(tx *reconciliation) (err error) {
		reply, err = tx.nextHiddenStep(ctx, sender, &r)
		return err
	})
	if errors.Is(err, errSuperseded) {
		return putBack, nil
	}
	if err != nil {
		return reply, fmt.Errorf("report hidden files: %w", err)
	}
	return reply, nil
}

func (r *reconciliation) nextHiddenStep(
	ctx context.Context, sender contract.Worker, request *contract.HiddenRequest,
) (contract.HiddenReply, error) {
	if err := store.Exec(ctx, r, statement("lock_identity_of_task"), request.Task); err != nil {
		return putBack, err
	}
	t, err := lockTask(ctx, r, request.Task)
	if err != nil {
		return putBack, err
	}
	isCurrentAttempt := t.isAssignedTo(sender.Process()) && t.attempt == request.Attempt
	if t.kind != contract.PostHide || !isCurrentAttempt {
		return putBack, nil
	}
	v, err := r.checkedVerificationOf(ctx, t)
	if err != nil || v == nil {
		return putBack, err
	}
	const noFailure = ""
	switch {
	case v.HideAttempt == 0:
		timeout := r.queue.verificationTimeout().Milliseconds()
		return stayHidden, store.Exec(ctx, r, statement("record_hiding"), t.node, t.attempt, timeout)
	case v.HideAttempt != t.attempt:
		return putBack, r.abandonVerification(ctx, t.node, noFailure)
	case v.Stage == stageHiding && request.Listing != nil:
		return stayHidden, r.beginReading(ctx, v, request.Listing.Ranges)
	case v.Stage == stageComparing && request.Checksums == nil:
		return contract.HiddenReply{Step: contract.SendChecksums}, nil
	case v.Stage == stageComparing:
		if err := r.compareChecksums(ctx, v, request.Checksums); err != nil {
			return putBack, err
		}
		return stayHidden, r.replan(ctx, t.node) // a difference leads to other work
	case v.Stage == stagePassed:
		return r.conclude(ctx, v, t)
	default:
		return stayHidden, nil
	}
}

// checkedVerificationOf is verificationOf, but first lets a new plan end the verification. A plan costs too much for
// each request. So it is made only before the files are hidden, before the verdict, and when a proof may need them.
func (r *reconciliation) checkedVerificationOf(ctx context.Context, t *task) (*verification, error) {
	v, err := r.verificationOf(ctx, t)
	if err != nil || v == nil {
		return nil, err
	}
	proofIsOpen, err := store.Query[bool](ctx, r, statement("has_open_proof"), t.node).One()
	if err != nil {
		return nil, err
	}
	if isMidway := v.HideAttempt != 0 && v.Stage != stagePassed; isMidway && !proofIsOpen {
		return v, nil
	}
	if err := r.replan(ctx, t.node); err != nil {
		return nil, err
	}
	return r.verificationOf(ctx, t)
}

// conclude ends a verification that has passed. A copy that is going to be deleted leaves the inventory at once, so
// that no plan relies on it any more. If the deletion fails, the next scan finds what is left.
func (r *reconciliation) conclude(ctx context.Context, v *verification, hide *task) (contract.HiddenReply, error) {
	var input contract.PostHideInput
	if err := protobuf.Unmarshal(hide.input, &input); err != nil {
		return putBack, err
	}
	if input.OnlyCompares {
		return putBack, store.Exec(ctx, r, statement("mark_compared"), v.NodeID)
	}
	if v.Deletable == 0 {
		return putBack, store.Exec(ctx, r, statement("mark_spare"), v.NodeID)
	}
	reply := contract.HiddenReply{Step: contract.DeleteHidden, Deletable: v.Deletable}
	return reply, store.Exec(ctx, r, statement("forget_deleted_copy"), v.NodeID)
}

// replanAfterwards lets the plan see that a task of its verification has ended.
func (c *completion) replanAfterwards(context.Context) error {
	c.replan = true
	return nil
}
