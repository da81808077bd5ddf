package storage

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

var sampleInput = protobuf.MustMarshal(&contract.PostCheckInput{Labels: read.SampleLabels})

func newSample(node wire.NodeID) *tasks.Submission {
	return &tasks.Submission{Kind: contract.PostCheck, Node: node, Input: sampleInput, RepeatCompleted: true}
}

// checkKey gives an identity one sample for each copy, and beside them one check of an operator, which has no key.
func checkKey(s *tasks.Submission) []byte {
	switch {
	case s.Work != nil:
		target := sha256.Sum256(fmt.Append(nil, s.Work.Target))
		return target[:]
	case bytes.Equal(s.Input, sampleInput):
		return s.Input
	default:
		return nil
	}
}

// CheckData submits an operator's check, which replaces the identity's last such check. The error is Conflict if no
// worker has the identity's complete data, or if a larger check has failed.
func (ctl *Controller) CheckData(ctx context.Context, id wire.NodeID, input *contract.PostCheckInput) error {
	if err := ctl.mayReplaceCheck(ctx, id, input); err != nil {
		return err
	}
	data, found, err := ctl.describeData(ctx, id)
	switch {
	case err != nil:
		return err
	case !found:
		return bus.Errorf(bus.Conflict, "the identity has no complete PoST data to check")
	case data.remote:
		return bus.Errorf(bus.Conflict, "a post-service has the identity's PoST data; run smeshery post verify there")
	}
	const noTimeout, repeatCompleted = 0, true
	_, err = ctl.Submit(ctx, contract.PostCheck, id, protobuf.MustMarshal(input), noTimeout, repeatCompleted)
	return err
}

// mayReplaceCheck refuses a check that could miss the damage which a larger check has found.
func (ctl *Controller) mayReplaceCheck(ctx context.Context, id wire.NodeID, input *contract.PostCheckInput) error {
	encoded, err := store.Query[[]byte](ctx, ctl.db, statement("failed_check"), id).OrZero()
	if err != nil {
		return err
	}
	var failed contract.PostCheckInput
	if protobuf.Unmarshal(encoded, &failed) == nil && failed.PerMillion > input.PerMillion {
		return bus.Errorf(bus.Conflict, "a %v%% check failed; repair the data, then check at least that much",
			float64(failed.PerMillion)/1e4)
	}
	return nil
}

// submitSample submits a sample for the worker's most overdue copy, if any copy is due.
func (ctl *Controller) submitSample(ctx context.Context, worker *tasks.Requester) (submitted bool, _ error) {
	type dueCopy struct {
		NodeID wire.NodeID
		Used   bool
		farm.Location
	}
	due, found, err := store.Query[dueCopy](ctx, ctl.db, statement("next_sample"), pgx.StrictNamedArgs{
		"disks":        worker.Disks,
		"place_prefix": worker.PlacePrefix,
		"interval_ms":  max(ctl.cfg.CheckInterval, 0).Milliseconds(),
		"rehearsal_ms": outlook.RehearsalInterval(ctl.cfg.Epoch).Milliseconds(),
	}).Find()
	if err != nil || !found {
		return false, err
	}
	sample := newSample(due.NodeID)
	if !due.Used {
		sample.Work = &farm.Work{Target: due.Location}
		sample.Timeout = ctl.cfg.Epoch // without a deadline, a cancelled sample would never be deleted
	}
	_, err = ctl.StoreSubmission(ctx, withKey(sample))
	return err == nil, err
}

// storePassedCheck marks the copy as verified. That can change the plan only if there are copies to choose from.
func (c *completion) storePassedCheck(ctx context.Context) error {
	if err := store.Exec(ctx, c.tx, statement("copy_passed_check"), c.copyArgs()); err != nil {
		return err
	}
	hasChoice, err := store.Query[bool](ctx, c.tx, statement("has_unused_copy"), c.task.Node).One()
	if err != nil {
		return err
	}
	c.replan = hasChoice
	return c.deleteTargetedSample(ctx)
}

// storeFailedCheck stores the wrong labels of the copy, so that the next plan repairs them.
func (c *completion) storeFailedCheck(ctx context.Context) error {
	if !c.senderHasCopy() {
		return nil
	}
	if err := c.storeDamage(ctx); err != nil {
		return err
	}
	c.replan = true
	return c.deleteTargetedSample(ctx)
}

func (c *completion) storeDamage(ctx context.Context) error {
	var damage contract.PostRepairInput
	if err := protobuf.Unmarshal(c.report.Result, &damage); err != nil {
		return bus.Errorf(bus.BadRequest, "result of %s: %v", c.task.Kind, err)
	}
	args := c.copyArgs()
	args["failure"] = cmp.Or(tasks.Sanitize(c.report.Text), "its sample check failed")
	args["wrong"] = slicesx.Map(damage.Wrong, func(index *uint64) int64 { return tasks.BoundedCount(*index) })
	return store.Exec(ctx, c.tx, statement("copy_failed_check"), args)
}

// deleteTargetedSample deletes the sample of an unused copy, which operators would take for a check of the used copy.
func (c *completion) deleteTargetedSample(ctx context.Context) error {
	if !c.task.Targeted {
		return nil
	}
	return store.Exec(ctx, c.tx, statement("delete_task"), c.task.ID)
}
