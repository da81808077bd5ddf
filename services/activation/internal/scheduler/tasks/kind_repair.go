package tasks

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// fillRepair tells the worker which labels of the plan's target were found to be wrong.
func (*reconciliation) fillRepair(_ context.Context, plan *inventory.Plan, s *submission) error {
	target := slices.IndexFunc(plan.Copies, func(c *inventory.Copy) bool { return c.Location == plan.Work.Target })
	s.input = protobuf.MustMarshal(&contract.PostRepairInput{Wrong: plan.Copies[target].Wrong})
	return nil
}

// storeRepair forgets the copy's damage, and asks for a sample to confirm the repair.
func (c *completion) storeRepair(ctx context.Context) error {
	return store.Exec(ctx, c.tx, statement("copy_repaired"), c.task.copyArgs())
}
