package storage

import (
	"context"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
)

// completeData is the data with which an identity would prove now.
type completeData struct {
	smeshing.PostInfo
	// remote is set if a post-service has it.
	remote bool
}

// Info describes an identity's complete data, and reports whether there is any. A connected post-service that has
// proved comes first, then the data on a disk, and last what a post-service only claims.
func (ctl *Controller) Info(ctx context.Context, id wire.NodeID) (smeshing.PostInfo, bool, error) {
	data, found, err := ctl.describeData(ctx, id)
	return data.PostInfo, found, err
}

func (ctl *Controller) describeData(ctx context.Context, id wire.NodeID) (_ completeData, found bool, _ error) {
	timeout := ctl.WorkerTimeout().Milliseconds()
	data, found, err := store.Query[completeData](ctx, ctl.db, statement("describe_data"), id, timeout).
		IntoNamed(func(d *completeData) store.Columns {
			return store.Columns{
				"commitment": &d.Commitment, "units": &d.Units, "labels_per_unit": &d.LabelsPerUnit, "nonce": &d.Nonce,
				"remote": &d.remote, "claimed": &d.Claimed,
			}
		}).Find()
	if found {
		data.Node = id
	}
	return data, found, err
}
