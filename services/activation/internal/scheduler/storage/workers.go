package storage

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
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
		batch.Queue(statement("store_worker"), report.Name, report, report.Place, maxProcessesPerWorker)
	}
	for _, result := range r.Results {
		result.Error = tasks.Sanitize(result.Error)
		result.Doubt = tasks.Sanitize(result.Doubt)
		sanitizeStatus(&result.Status)
		batch.Queue(statement("store_disk_result"), result.ID, report.Place, result)
	}
	var hasRequests bool
	batch.Queue(statement("reply_to_report"), report.Place, maxDisksPerWorker).QueryRow(func(row pgx.Row) error {
		return row.Scan(&hasRequests, &reply.Occupied, &reply.Guarded)
	})
	if err := ctl.db.SendBatch(ctx, &batch).Close(); err != nil {
		return reply, fmt.Errorf("store report of worker: %w", err)
	}
	reply.MayPause = ctl.SetQuiet(sender, r.Quiet && !hasRequests && len(reply.Guarded) == 0)
	if !hasRequests {
		return reply, nil
	}
	requests, err := ctl.openDiskRequests(ctx, report.Place)
	for _, request := range requests {
		reply.Requests = append(reply.Requests, *request)
	}
	return reply, err
}
