package storage

import (
	"context"
	"errors"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

var (
	stayHidden = contract.HiddenReply{Step: contract.StayHidden}
	putBack    = contract.HiddenReply{Step: contract.PutBack}
)

// ReportHidden tells the worker of a PostHide what to do next. Each request shows that the files are still hidden.
func (ctl *Controller) ReportHidden(
	ctx context.Context, sender contract.Worker, r contract.HiddenRequest,
) (reply contract.HiddenReply, _ error) {
	if !sender.HasDisks() {
		return reply, tasks.ErrNoDisks
	}
	_, err := ctl.reconcile(ctx, func(tx *reconciliation) (err error) {
		reply, err = tx.nextHiddenStep(ctx, sender, &r)
		return err
	})
	if errors.Is(err, tasks.ErrSuperseded) {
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
	t, err := tasks.LockWithIdentity(ctx, r, request.Task)
	if err != nil {
		return putBack, err
	}
	isCurrentAttempt := t.IsAssignedTo(sender.Process()) && t.Attempt == request.Attempt
	if t.Kind != contract.PostHide || !isCurrentAttempt {
		return putBack, nil
	}
	v, err := r.checkedVerificationOf(ctx, t)
	if err != nil || v == nil {
		return putBack, err
	}
	const noFailure = ""
	switch {
	case v.HideAttempt == 0:
		timeout := r.controller.verificationTimeout().Milliseconds()
		return stayHidden, store.Exec(ctx, r, statement("record_hiding"), t.Node, t.Attempt, timeout)
	case v.HideAttempt != t.Attempt:
		return putBack, r.abandonVerification(ctx, t.Node, noFailure)
	case v.Stage == stageHiding && request.Listing != nil:
		return stayHidden, r.beginReading(ctx, v, request.Listing.Ranges)
	case v.Stage == stageComparing && request.Checksums == nil:
		return contract.HiddenReply{Step: contract.SendChecksums}, nil
	case v.Stage == stageComparing:
		if err := r.compareChecksums(ctx, v, request.Checksums); err != nil {
			return putBack, err
		}
		return stayHidden, r.replan(ctx, t.Node) // a difference leads to other work
	case v.Stage == stagePassed:
		return r.conclude(ctx, v, t)
	default:
		return stayHidden, nil
	}
}

// checkedVerificationOf is verificationOf, but first lets a new plan end the verification. A plan costs too much for
// each request. So it is made only before the files are hidden, before the verdict, and when a proof may need them.
func (r *reconciliation) checkedVerificationOf(ctx context.Context, t *tasks.Task) (*verification, error) {
	v, err := r.verificationOf(ctx, t)
	if err != nil || v == nil {
		return nil, err
	}
	proofIsOpen, err := store.Query[bool](ctx, r, statement("has_open_proof"), t.Node).One()
	if err != nil {
		return nil, err
	}
	if isMidway := v.HideAttempt != 0 && v.Stage != stagePassed; isMidway && !proofIsOpen {
		return v, nil
	}
	if err := r.replan(ctx, t.Node); err != nil {
		return nil, err
	}
	return r.verificationOf(ctx, t)
}

// conclude ends a verification that has passed. A copy that is going to be deleted leaves the inventory at once, so
// that no plan relies on it any more. If the deletion fails, the next scan finds what is left.
func (r *reconciliation) conclude(
	ctx context.Context, v *verification, hide *tasks.Task,
) (contract.HiddenReply, error) {
	var input contract.PostHideInput
	if err := protobuf.Unmarshal(hide.Input, &input); err != nil {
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
