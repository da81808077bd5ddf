package storage

import (
	"context"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// Acquire assigns tasks to a worker: waiting ones first, periodic ones if it would be idle, and last an initialization.
// A worker whose engine is busy still gets copies, and a more urgent initialization can preempt a running one.
func (ctl *Controller) Acquire(
	ctx context.Context, sender contract.Worker, r contract.AcquireRequest,
) (reply contract.AcquireReply, err error) {
	if slices.ContainsFunc(r.Kinds, func(kind contract.TaskKind) bool { return !kind.Known() }) {
		return reply, bus.Errorf(bus.BadRequest, "the request has an unknown task kind")
	}
	worker := tasks.NewRequester(sender, &r)
	if worker.AsksFor(contract.PostInit) || worker.AsksFor(contract.PostDelete) {
		if err := ctl.WithdrawRestored(ctx); err != nil {
			return reply, err
		}
	}
	reply.GPUWorkers = ctl.cfg.GPUWorkers
	if reply.Tasks, err = ctl.assign(ctx, worker); err != nil {
		return reply, err
	}
	return reply, ctl.describeSources(ctx, worker, reply.Tasks)
}

func (ctl *Controller) assign(ctx context.Context, worker *tasks.Requester) ([]contract.Task, error) {
	taken, err := ctl.TakeMostUrgent(ctx, worker)
	if err != nil {
		return nil, err
	}
	// Periodic tasks and initializations need a free slot and a disk.
	if len(taken) == worker.Limit || len(worker.Disks) == 0 {
		return taken, nil
	}

	if len(taken) == 0 {
		submitted, err := ctl.submitPeriodic(ctx, worker)
		if err != nil {
			return nil, err
		}
		if submitted {
			return ctl.TakeMostUrgent(ctx, worker)
		}
	}

	if !worker.AsksFor(contract.PostInit) {
		return taken, nil
	}
	initialization, err := ctl.Placer.Take(ctx, worker)
	if initialization != nil {
		taken = append(taken, *initialization)
	}
	return taken, err
}

// submitPeriodic submits the due tasks of the first periodic kind that a worker asks for.
func (ctl *Controller) submitPeriodic(ctx context.Context, worker *tasks.Requester) (submitted bool, _ error) {
	for _, kind := range contract.TaskKinds() {
		if submitDue := specOf(kind).submitDue; submitDue != nil && worker.AsksFor(kind) {
			return submitDue(ctl, ctx, worker)
		}
	}
	return false, nil
}
