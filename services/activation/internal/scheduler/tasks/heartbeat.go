package tasks

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
)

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
		"done":     slicesx.Map(heartbeats, func(h *contract.Heartbeat) int64 { return BoundedCount(h.Done) }),
		"total":    slicesx.Map(heartbeats, func(h *contract.Heartbeat) int64 { return BoundedCount(h.Total) }),
	}).All()
}
