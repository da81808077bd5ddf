package tasks

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/pkg/bus"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/contract"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ReportWorker stores a worker's description of itself.
func (q *Queue) ReportWorker(ctx context.Context, r contract.WorkerReport) (contract.None, error) {
	if _, err := q.db.Exec(ctx, text("report_worker"), r.Name, r, r.Stopped); err != nil {
		return contract.None{}, fmt.Errorf("store report of worker: %w", err)
	}
	return contract.None{}, nil
}

// CheckData submits a PostCheck, which replaces the identity's last one. Conflict: no worker has
// its complete data.
func (q *Queue) CheckData(ctx context.Context, id wire.NodeID, in *contract.PostCheckInput) error {
	_, ok, remote, err := q.info(ctx, id)
	switch {
	case err != nil:
		return err
	case !ok:
		return bus.Errorf(bus.Conflict, "the identity has no complete PoST data to check")
	case remote:
		return bus.Errorf(bus.Conflict, "a post-service has the identity's PoST data; run smeshery post verify there")
	}
	_, err = q.Submit(ctx, contract.PostCheck, id, codec.MustEncode(in), 0, true)
	return err
}
