package storage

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
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// fillRepair tells the worker which labels of the plan's target were found to be wrong, or differ from its source.
func (*reconciliation) fillRepair(_ context.Context, plan *inventory.Plan, s *tasks.Submission) error {
	target := slices.IndexFunc(plan.Copies, func(c *inventory.Copy) bool { return c.Location == plan.Work.Target })
	s.Input = protobuf.MustMarshal(&contract.PostRepairInput{Wrong: plan.Copies[target].Wrong, Suspects: plan.Suspects})
	return nil
}

func (*Controller) verifyRepair(
	_ *tasks.Task, input *contract.PostRepairInput, result *contract.PostRepairResult,
) error {
	if len(result.WrongInSource) > len(input.Suspects) {
		return fmt.Errorf("%w: it lists more source files than it had to compare", errMismatch)
	}
	return nil
}

// storeRepair forgets the copy's damage, and asks for a sample to confirm the repair.
func (c *completion) storeRepair(ctx context.Context) error {
	var input contract.PostRepairInput
	var result contract.PostRepairResult
	err := errors.Join(protobuf.Unmarshal(c.task.Input, &input), protobuf.Unmarshal(c.report.Result, &result))
	if err != nil {
		return err
	}
	if len(input.Suspects) > 0 {
		return c.storeComparison(ctx, &result)
	}
	return store.Exec(ctx, c.tx, statement("copy_repaired"), c.copyArgs())
}

// comparedCopy is the source of a repair that has compared two copies.
type comparedCopy struct {
	ID          int64
	Comparisons int
}

// storeComparison lets the verification without the source begin again.
func (c *completion) storeComparison(ctx context.Context, result *contract.PostRepairResult) error {
	sources, err := store.Query[comparedCopy](ctx, c.tx, statement("source_compared"), pgx.StrictNamedArgs{
		"task_id": c.task.ID, "max_wrong": contract.MaxRepairs,
		"wrong": slicesx.Map(result.WrongInSource, func(index *uint64) int64 { return tasks.BoundedCount(*index) }),
	}).All()
	if err != nil {
		return err
	}
	for _, source := range sources { // a disk that was carried to another worker has two places
		obstacle := source.obstacleAfter(result)
		if obstacle == "" {
			continue
		}
		if err := store.Exec(ctx, c.tx, statement("delay_verification"), source.ID, obstacle); err != nil {
			return err
		}
	}
	if result.Repaired == 0 {
		return nil
	}
	return store.Exec(ctx, c.tx, statement("copy_doubted"), c.copyArgs())
}

// obstacleAfter returns why the next verification has to wait; empty if it need not. Both copies would be read without
// end if a disk returned other bytes each time, or if the worker of the used copy lied.
func (c comparedCopy) obstacleAfter(result *contract.PostRepairResult) string {
	const maxQuickComparisons = 2
	switch {
	case result.Repaired == 0 && len(result.WrongInSource) == 0:
		return "its checksums differed from the active copy, but a second read found no wrong label"
	case c.Comparisons > maxQuickComparisons:
		return fmt.Sprintf("its checksums have differed from the active copy %d times; check both disks", c.Comparisons)
	default:
		return ""
	}
}
