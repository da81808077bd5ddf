package tasks

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// fillRepair tells the worker which labels of the plan's target were found to be wrong, or differ from its source.
func (*reconciliation) fillRepair(_ context.Context, plan *inventory.Plan, s *submission) error {
	target := slices.IndexFunc(plan.Copies, func(c *inventory.Copy) bool { return c.Location == plan.Work.Target })
	s.input = protobuf.MustMarshal(&contract.PostRepairInput{Wrong: plan.Copies[target].Wrong, Suspects: plan.Suspects})
	return nil
}

func (*Queue) verifyRepair(_ *task, input *contract.PostRepairInput, result *contract.PostRepairResult) error {
	if len(result.WrongInSource) > len(input.Suspects) {
		return fmt.Errorf("%w: it names more files of the source than it had to compare", errMismatch)
	}
	return nil
}

// storeRepair forgets the copy's damage, and asks for a sample to confirm the repair.
func (c *completion) storeRepair(ctx context.Context) error {
	var input contract.PostRepairInput
	var result contract.PostRepairResult
	err := errors.Join(protobuf.Unmarshal(c.task.input, &input), protobuf.Unmarshal(c.report.Result, &result))
	if err != nil {
		return err
	}
	if len(input.Suspects) > 0 {
		return c.storeComparison(ctx, &result)
	}
	return store.Exec(ctx, c.tx, statement("copy_repaired"), c.task.copyArgs())
}

// storeComparison lets the verification without the source begin again. That waits for a while if neither copy had a
// wrong label, because both would otherwise be read without end.
func (c *completion) storeComparison(ctx context.Context, result *contract.PostRepairResult) error {
	var failure, obstacle string
	switch {
	case len(result.WrongInSource) > 0:
		failure = "a comparison with the copy in use has found wrong labels"
	case result.Repaired == 0:
		obstacle = "its checksums differed from the copy in use, but a second read found no wrong label"
	}
	err := store.Exec(ctx, c.tx, statement("source_compared"), pgx.StrictNamedArgs{
		"task_id": c.task.id, "failure": failure, "obstacle": obstacle, "max_wrong": contract.MaxRepairs,
		"wrong": slicesx.Map(result.WrongInSource, func(index *uint64) int64 { return boundedCount(*index) }),
	})
	if err != nil || result.Repaired == 0 {
		return err
	}
	return store.Exec(ctx, c.tx, statement("copy_doubted"), c.task.copyArgs())
}
