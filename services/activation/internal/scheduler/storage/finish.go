package storage

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// verifiedReport is a report with the data for which its result was verified.
type verifiedReport struct {
	tasks.Report
	verifiedUnits      uint32
	verifiedCommitment wire.ATXID
}

// Finish ends an attempt of a worker. Its result is verified, and stored in the transaction that completes the task.
// After an invalid result the task waits again, and the error is BadRequest.
func (ctl *Controller) Finish(ctx context.Context, sender contract.Worker, r contract.FinishRequest) error {
	report := &verifiedReport{FinishRequest: &r, WorkerName: sender.Process(), DiskName: sender.DiskName(r.Disk)}
	if r.Outcome != contract.TaskDone {
		return ctl.endAttempt(ctx, report)
	}

	// The verification is slow, so it runs outside the transaction. endAttempt checks the sender again.
	t, err := tasks.Lock(ctx, ctl.db, r.ID)
	if err != nil {
		return err
	}
	if !report.MayFinish(t) {
		return tasks.ErrSuperseded
	}
	err = specOf(t.Kind).verify(ctl, t, r.Result)
	if isWorkersFault(err) {
		report.Invalid = err
		return ctl.rejectResult(ctx, t, report)
	}
	if err != nil {
		return fmt.Errorf("verify result: %w", err)
	}
	report.verifiedUnits = t.Units
	report.verifiedCommitment = t.Commitment
	return ctl.endAttempt(ctx, report)
}

// FinishRemote ends a task of AcquireRemote or OpenProofs. The caller has verified the proof.
func (ctl *Controller) FinishRemote(ctx context.Context, worker string, r contract.FinishRequest) error {
	return ctl.endAttempt(ctx, &verifiedReport{FinishRequest: &r, WorkerName: worker, Remote: true})
}

func (ctl *Controller) rejectResult(ctx context.Context, t *tasks.Task, report *verifiedReport) error {
	if err := ctl.endAttempt(ctx, report); err != nil {
		return err
	}
	ctl.reportInvalid(t.Kind, report.Invalid)
	ctl.log.Error("invalid result of a worker refused", "kind", t.Kind.String(), "smesher", t.Node,
		"worker", report.WorkerName, "disk", report.DiskName, "err", report.Invalid)
	return bus.Errorf(bus.BadRequest, "result of %s: %v", t.Kind, report.Invalid)
}

func (ctl *Controller) reportInvalid(kind contract.TaskKind, err error) {
	subject := contract.TaskTitle(kind.String()) + " received an invalid result from a worker"
	health.Of(ctl.log).Within(time.Hour).Event(health.Finding{
		Code: health.WorkerResultInvalid, Subject: subject, Err: err,
	})
}

// endAttempt stores a report and its consequences in one reconciliation. It then notifies whoever waits for the task.
func (ctl *Controller) endAttempt(ctx context.Context, report *verifiedReport) error {
	var c *completion
	_, err := ctl.reconcile(ctx, func(tx *reconciliation) error {
		c = &completion{tx: tx, report: report}
		return c.run(ctx)
	})
	if errors.Is(err, bus.Conflict) || errors.Is(err, bus.BadRequest) {
		return err // the worker acts on these replies
	}
	if err != nil {
		return fmt.Errorf("finish task: %w", err)
	}

	ctl.Ended(c.task, c.event, report.Result)
	switch c.task.Kind {
	case contract.PostInit:
		ctl.Placer.TasksChanged()
	case contract.PostProve: // its worker may have owed the proof
		ctl.Placer.FarmChanged()
	default:
	}
	return nil
}
