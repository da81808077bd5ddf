package storage

import (
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// source is the copy from which a task reads labels.
type source struct {
	Place string
	// Server has no addresses while the worker of the copy does not run.
	Server contract.LabelServer
	Rate   uint64
}

// describeSources tells a worker how fast it may read the sources of its tasks, and which other workers have them.
func (ctl *Controller) describeSources(ctx context.Context, worker *tasks.Requester, taken []contract.Task) error {
	for i := range taken {
		task := &taken[i]
		if task.SourceDisk == "" {
			continue
		}
		from, found, err := store.Query[source](ctx, ctl.db, statement("source_of_task"), pgx.StrictNamedArgs{
			"node_id": task.Node, "disk": task.SourceDisk, "dir": task.SourceDir,
		}).Find()
		if err != nil {
			return fmt.Errorf("source of task: %w", err)
		}
		task.SourceRate = from.Rate
		if found && !strings.HasPrefix(from.Place, worker.PlacePrefix) {
			from.Server.Worker = contract.ParsePlace(from.Place).Worker
			task.SourceWorker = &from.Server
		}
	}
	return nil
}

// PermitCopy tells a worker whether another worker may read one of its copies. The error is NotFound if it may not.
func (ctl *Controller) PermitCopy(
	ctx context.Context, sender contract.Worker, r contract.CopyPermitRequest,
) (contract.CopyPermit, error) {
	if !sender.HasDisks() {
		return contract.CopyPermit{}, tasks.ErrNoDisks
	}
	rate, found, err := store.Query[uint64](ctx, ctl.db, statement("permit_copy"), pgx.StrictNamedArgs{
		"node_id": r.Node, "disk": sender.DiskName(r.Disk), "dir": tasks.Sanitize(r.Dir),
		"reader_key": tasks.Sanitize(r.ReaderKey),
	}).Find()
	if err == nil && !found {
		err = bus.Errorf(bus.NotFound, "the node has given the reader no task for this copy")
	}
	return contract.CopyPermit{Rate: rate}, err
}
