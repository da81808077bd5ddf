package activation

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// serveActs handles the requests of operators that any replica can handle.
func (w *working) serveActs(ctx context.Context) error {
	queue := bus.Queue{Length: 64, Full: actor.Reject}
	_, e1 := bus.Serve(ctx, w.deps.Bus, contract.Audit(), queue, w.audit)
	_, e2 := bus.Serve(ctx, w.deps.Bus, contract.OrderData(), queue, w.orderData)
	return errors.Join(e1, e2)
}

func (w *working) audit(ctx context.Context, r contract.AuditRequest) (contract.AuditReply, error) {
	id, err := db.InsertAct(ctx, w.deps.DB, r)
	return contract.AuditReply{ID: id}, err
}

func (w *working) orderData(ctx context.Context, r contract.DataOrder) (contract.None, error) {
	if r.Check != nil {
		return contract.None{}, w.tasks.CheckData(ctx, r.Node, r.Check)
	}
	err := tasks.Reinitialize(ctx, w.deps.DB, r.Node)
	if errors.Is(err, tasks.ErrComplete) {
		err = bus.Errorf(bus.Conflict, "%v", err)
	}
	return contract.None{}, err
}
