package tasks

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
)

func (r *reconciliation) fillInit(ctx context.Context, plan *inventory.Plan, s *submission) error {
	registration, err := r.queue.cfg.Registration(ctx, r, s.node)
	if err != nil {
		return err
	}
	s.phase = new(r.queue.phaseOf(registration))
	s.input = protobuf.MustMarshal(&contract.PostInitInput{Commitment: plan.Commitment, Units: plan.Work.Units})
	return nil
}

// verifyInit accepts any commitment, because labels that exist already keep their commitment.
func (q *Queue) verifyInit(t *task, input *contract.PostInitInput, data *contract.PostData) error {
	if data.Node != t.node || data.Units != input.Units {
		return fmt.Errorf("%w: %d units of identity %s", errMismatch, data.Units, data.Node)
	}
	return q.verifyData(data)
}

// storeInitializedCopy adds the result to the inventory at once, so that the identity need not wait for the next scan.
func (c *completion) storeInitializedCopy(ctx context.Context) error {
	var made contract.Copy
	if err := protobuf.Unmarshal(c.report.Result, &made.Data); err != nil {
		return err
	}
	if err := c.tx.storeCopy(ctx, c.task.location, &made); err != nil {
		return err
	}
	c.replan = true
	args := c.task.copyArgs()
	args["dir"] = sanitize(made.Data.Dir) // the worker chooses the directory of a new copy
	args["units"] = made.Data.Units
	return store.Exec(ctx, c.tx, statement("copy_initialized"), args)
}

// releaseDisk lets any disk take an initialization that has left nothing of use on its disk.
func (c *completion) releaseDisk(ctx context.Context) error {
	return store.Exec(ctx, c.tx, statement("copy_released"), c.task.copyArgs())
}

func (c *completion) releaseDiskIfAsked(ctx context.Context) error {
	if !c.report.Release {
		return nil
	}
	return c.releaseDisk(ctx)
}
