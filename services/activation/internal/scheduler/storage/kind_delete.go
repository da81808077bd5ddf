package storage

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// ErrElsewhere means that no worker of this node can delete the data.
var ErrElsewhere = errors.New("a post-service has the identity's PoST data; delete it there")

// ErrAbsent means that the data is on a disk that no worker has mounted.
var ErrAbsent = errors.New("the disk with the identity's PoST data is not mounted; mount it before deleting")

// dataHome is where an identity's data is placed.
type dataHome struct {
	farm.Location
	Mounted bool
}

// Delete permanently deletes the copy that an identity uses, and returns when it is deleted. A second call waits for
// the same task.
func (p *Provider) Delete(ctx context.Context, id wire.NodeID) error {
	if err := p.Controller.WithdrawRestored(ctx); err != nil {
		return err
	}
	data, _, err := p.Controller.describeData(ctx, id)
	if err != nil {
		return err
	}
	if data.remote {
		return ErrElsewhere
	}
	home, placed, err := store.Query[dataHome](ctx, p.Controller.db, statement("home_of_data"), id).Find()
	switch {
	case err != nil:
		return err
	case !placed:
		return p.allowNewData(ctx, id)
	case !home.Mounted:
		return ErrAbsent // a task that waited for the disk would delete the data long after this request
	}
	deletion := &tasks.Submission{
		Kind: contract.PostDelete, Node: id, RepeatCompleted: true, Work: &farm.Work{Target: home.Location},
	}
	_, _, err = p.submitAndWait(ctx, deletion)
	return err
}

// allowNewData lets an identity that has nothing to delete initialize data again, as it could after a deletion.
func (p *Provider) allowNewData(ctx context.Context, id wire.NodeID) error {
	err := p.Controller.Reinitialize(ctx, id)
	if errors.Is(err, ErrComplete) {
		return nil
	}
	return err
}

func (c *completion) storeDeletion(ctx context.Context) error {
	return store.Exec(ctx, c.tx, statement("data_deleted"), c.copyArgs())
}
