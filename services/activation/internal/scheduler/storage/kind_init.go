package storage

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

func (r *reconciliation) fillInit(ctx context.Context, plan *inventory.Plan, s *tasks.Submission) error {
	registration, err := r.controller.cfg.Registration(ctx, r, s.Node)
	if err != nil {
		return err
	}
	s.Phase = new(r.controller.Placer.PhaseOf(registration))
	s.Input = protobuf.MustMarshal(&contract.PostInitInput{Commitment: plan.Commitment, Units: plan.Work.Units})
	return nil
}

// verifyInit accepts any commitment, because labels that exist already keep their commitment.
func (ctl *Controller) verifyInit(t *tasks.Task, input *contract.PostInitInput, data *contract.PostData) error {
	if data.Node != t.Node || data.Units != input.Units {
		return fmt.Errorf("%w: %d units of identity %s", errMismatch, data.Units, data.Node)
	}
	return ctl.verifyData(data)
}

// storeInitializedCopy adds the result to the inventory at once, so that the identity need not wait for the next scan.
func (c *completion) storeInitializedCopy(ctx context.Context) error {
	var made contract.Copy
	if err := protobuf.Unmarshal(c.report.Result, &made.Data); err != nil {
		return err
	}
	if err := c.tx.storeCopy(ctx, c.task.Location, &made); err != nil {
		return err
	}
	c.replan = true
	args := c.copyArgs()
	args["dir"] = tasks.Sanitize(made.Data.Dir) // the worker chooses the directory of a new copy
	args["units"] = made.Data.Units
	return store.Exec(ctx, c.tx, statement("copy_initialized"), args)
}

// releaseDisk lets any disk take an initialization that has left nothing of use on its disk.
func (c *completion) releaseDisk(ctx context.Context) error {
	return store.Exec(ctx, c.tx, statement("copy_released"), c.copyArgs())
}

func (c *completion) releaseDiskIfAsked(ctx context.Context) error {
	if !c.report.Release {
		return nil
	}
	return c.releaseDisk(ctx)
}
