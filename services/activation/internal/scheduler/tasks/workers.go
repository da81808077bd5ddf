package tasks

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
)

// maxProgress is more labels or bytes than any data has. It keeps sums of what workers claim from overflowing.
const maxProgress = 1 << 56

var errNoDisks = bus.Errorf(bus.Forbidden, "only storage workers have disks")

// Heartbeat renews the tasks of a worker.
func (q *Queue) Heartbeat(
	ctx context.Context, sender contract.Worker, r contract.HeartbeatRequest,
) (contract.HeartbeatReply, error) {
	stop, err := q.Renew(ctx, sender.Process(), r.Heartbeats)
	return contract.HeartbeatReply{Stop: stop}, err
}

// Renew renews the tasks of the process with a name. It returns the ids of the tasks that the process must stop,
// because they are no longer assigned to it.
func (q *Queue) Renew(ctx context.Context, worker string, heartbeats []contract.Heartbeat) ([]uint64, error) {
	if len(heartbeats) == 0 {
		return nil, nil
	}
	return store.Query[uint64](ctx, q.db, statement("heartbeat"), pgx.StrictNamedArgs{
		"worker":   worker,
		"ids":      slicesx.Map(heartbeats, func(h *contract.Heartbeat) int64 { return int64(h.ID) }),
		"attempts": slicesx.Map(heartbeats, func(h *contract.Heartbeat) int32 { return int32(h.Attempt) }),
		"done":     slicesx.Map(heartbeats, func(h *contract.Heartbeat) int64 { return boundedCount(h.Done) }),
		"total":    slicesx.Map(heartbeats, func(h *contract.Heartbeat) int64 { return boundedCount(h.Total) }),
	}).All()
}

// Report stores a worker's description of itself, or forgets a worker that has stopped in order. The reply has
// what operators request of it.
func (q *Queue) Report(
	ctx context.Context, sender contract.Worker, r contract.ReportRequest,
) (reply contract.ReportReply, _ error) {
	report := contract.WorkerReport{
		Name: sender.Process(), Place: sender.Name,
		LabelServer: contract.LabelServer{Key: sender.Key, Addresses: r.CopyAddresses},
		Devices:     r.Devices, Temperatures: r.Temperatures, LinkRate: r.LinkRate,
		Stopped: r.Stopped, Delegates: r.Delegates, Idle: r.Idle, Refusal: r.Refusal,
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
		result.Error = sanitize(result.Error)
		result.Doubt = sanitize(result.Doubt)
		sanitizeStatus(&result.Status)
		batch.Queue(statement("store_disk_result"), result.ID, report.Place, result)
	}
	if err := q.db.SendBatch(ctx, &batch).Close(); err != nil {
		return reply, fmt.Errorf("store report of worker: %w", err)
	}
	requests, err := q.openDiskRequests(ctx, report.Place)
	if err != nil {
		return reply, err
	}
	for _, request := range requests {
		reply.Requests = append(reply.Requests, *request)
	}
	occupied := store.Query[string](ctx, q.db, statement("occupied_paths"), report.Place+":", maxDisksPerWorker)
	if reply.Occupied, err = occupied.All(); err != nil {
		return reply, err
	}
	guarded := store.Query[string](ctx, q.db, statement("guarded_disks"), report.Place+":", maxDisksPerWorker)
	reply.Guarded, err = guarded.All()
	return reply, err
}

// boundedCount limits a worker's count of labels or bytes.
func boundedCount(count uint64) int64 { return int64(min(count, maxProgress)) }

// sanitize limits a worker's text to what rows and replies allow.
func sanitize(text string) string {
	const maxBytes = 1000
	text = strings.ToValidUTF8(strings.ReplaceAll(text, "\x00", ""), "?")
	if len(text) > maxBytes {
		text = strings.ToValidUTF8(text[:maxBytes], "")
	}
	return text
}
