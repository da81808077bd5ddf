package tasks

import (
	"context"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ReportWorker stores a worker's description of itself.
func (q *Queue) ReportWorker(ctx context.Context, r contract.ReportRequest) (contract.None, error) {
	r.Report.Name = r.Worker.Name()
	if err := store.Exec(ctx, q.db, statement("report_worker"), r.Report.Name, r.Report, r.Report.Stopped); err != nil {
		return contract.None{}, err
	}
	return contract.None{}, nil
}

// CheckData submits a PostCheck, which replaces the identity's last one. Conflict: no worker has
// its complete data, or a larger check has failed.
func (q *Queue) CheckData(ctx context.Context, id wire.NodeID, in *contract.PostCheckInput) error {
	if err := q.mayReplaceCheck(ctx, id, in); err != nil {
		return err
	}
	_, ok, remote, err := q.info(ctx, id)
	switch {
	case err != nil:
		return err
	case !ok:
		return bus.Errorf(bus.Conflict, "the identity has no complete PoST data to check")
	case remote:
		return bus.Errorf(bus.Conflict, "a post-service has the identity's PoST data; run smeshery post verify there")
	}
	_, err = q.Submit(ctx, contract.PostCheck, id, protobuf.MustMarshal(in), 0, true)
	return err
}

// mayReplaceCheck refuses a sample that would miss damage which a larger one has found.
func (q *Queue) mayReplaceCheck(ctx context.Context, id wire.NodeID, in *contract.PostCheckInput) error {
	input, err := store.Query[[]byte](ctx, q.db, statement("failed_check"), id).One()
	if err != nil {
		return err
	}
	var failed contract.PostCheckInput
	if protobuf.Unmarshal(input, &failed) == nil && failed.PerMillion > in.PerMillion {
		return bus.Errorf(bus.Conflict, "a check of %v%% has failed; repair the data, and check at least as much",
			float64(failed.PerMillion)/1e4)
	}
	return nil
}
