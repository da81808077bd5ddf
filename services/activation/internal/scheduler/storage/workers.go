package storage

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// Report stores a worker's description of itself, or forgets a worker that has stopped in order. The reply has
// what operators request of it.
func (ctl *Controller) Report(
	ctx context.Context, sender contract.Worker, r contract.ReportRequest,
) (reply contract.ReportReply, _ error) {
	report := contract.WorkerReport{
		Name: sender.Process(), Place: sender.Name,
		LabelServer: contract.LabelServer{Key: sender.Key, Addresses: r.CopyAddresses},
		Devices:     r.Devices, Temperatures: r.Temperatures, LinkRate: r.LinkRate,
		Stopped: r.Stopped, Delegates: r.Delegates, IdleKinds: r.Idle, Refusal: r.Refusal,
	}
	var batch pgx.Batch
	if report.Stopped {
		last := contract.WorkerReport{
			Name: report.Name, Place: report.Place, Stopped: true, LabelServer: report.LabelServer,
		}
		batch.Queue(statement("worker_stopped"), report.Name, last)
	} else {
		batch.Queue(statement("store_worker"), report.Name, report)
	}
	batch.Queue(statement("forget_other_workers"), report.Name, report.Place, maxProcessesPerWorker)
	for _, result := range r.Results {
		result.Error = tasks.Sanitize(result.Error)
		result.Doubt = tasks.Sanitize(result.Doubt)
		sanitizeStatus(&result.Status)
		batch.Queue(statement("store_disk_result"), result.ID, report.Place, result)
	}
	if err := ctl.db.SendBatch(ctx, &batch).Close(); err != nil {
		return reply, fmt.Errorf("store report of worker: %w", err)
	}
	requests, err := ctl.openDiskRequests(ctx, report.Place)
	if err != nil {
		return reply, err
	}
	for _, request := range requests {
		reply.Requests = append(reply.Requests, *request)
	}
	occupied := store.Query[string](ctx, ctl.db, statement("occupied_paths"), report.Place+":", maxDisksPerWorker)
	if reply.Occupied, err = occupied.All(); err != nil {
		return reply, err
	}
	guarded := store.Query[string](ctx, ctl.db, statement("guarded_disks"), report.Place+":", maxDisksPerWorker)
	reply.Guarded, err = guarded.All()
	return reply, err
}
