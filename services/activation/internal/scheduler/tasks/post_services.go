package tasks

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Connection is a connected post-service.
type Connection struct {
	// Holder names the heartbeat of the process that has the connection. Number identifies the connection there.
	Holder string
	Number int64
	Data   contract.PostData
}

// Connect registers a post-service. It returns false if another process has a post-service for the identity.
func (q *Queue) Connect(ctx context.Context, c *Connection) (bool, error) {
	var nonce *int64
	if c.Data.Nonce != nil {
		nonce = new(int64(*c.Data.Nonce))
	}
	tag, err := q.db.Exec(ctx, statement("connect_post_service"), pgx.StrictNamedArgs{
		"node_id":         c.Data.Node,
		"holder":          c.Holder,
		"connection":      c.Number,
		"commitment":      c.Data.Commitment,
		"units":           c.Data.Units,
		"labels_per_unit": c.Data.LabelsPerUnit,
		"nonce":           nonce,
		"timeout_ms":      q.cfg.WorkerTimeout.Milliseconds(),
	})
	if err != nil {
		return false, fmt.Errorf("register post-service: %w", err)
	}
	q.NotifyWaiters()
	return tag.RowsAffected() == 1, nil
}

// MarkProved stores that a post-service has the data that it claims.
func (q *Queue) MarkProved(ctx context.Context, c *Connection) error {
	return store.Exec(ctx, q.db, statement("post_service_proved"), c.Data.Node, c.Holder, c.Number)
}

// ConfirmConnections stores which registrations of a process have an open connection. These last as long as its
// heartbeat, and the others expire.
func (q *Queue) ConfirmConnections(ctx context.Context, holder string, nodes []wire.NodeID) error {
	return store.Exec(ctx, q.db, statement("confirm_post_services"), holder, nodes)
}

// Disconnect deletes a registration.
func (q *Queue) Disconnect(ctx context.Context, c *Connection) error {
	return store.Exec(ctx, q.db, statement("disconnect_post_service"), c.Data.Node, c.Holder, c.Number)
}

// AcquireRemote assigns the proofs of identities whose only data is at a post-service. worker names this process, to
// which these post-services are connected.
func (q *Queue) AcquireRemote(ctx context.Context, worker string, nodes []wire.NodeID) ([]contract.Task, error) {
	sql := statement("select_for_post_services") + statement("take_remote")
	args := pgx.StrictNamedArgs{"worker": worker, "node_ids": nodes, "timeout_ms": q.cfg.WorkerTimeout.Milliseconds()}
	taken, err := store.Query[Assignment](ctx, q.db, sql, args).IntoNamed((*Assignment).columns).All()
	if err != nil {
		return nil, err
	}
	return slicesx.Map(taken, q.HandOut), nil
}

// OpenProofs returns the open proofs of identities that have data both at a post-service and on a disk of the node.
// Both may prove at once, and the first proof is stored. So these tasks are not assigned: their Attempt is 0, and
// FinishRemote accepts only a proof for them.
func (q *Queue) OpenProofs(ctx context.Context, nodes []wire.NodeID) ([]contract.Task, error) {
	open, err := store.Query[Assignment](ctx, q.db, statement("open_proofs"), nodes).
		IntoNamed((*Assignment).columns).All()
	return slicesx.Map(open, (*Assignment).forWorker), err
}

// Proving returns the identities with an open proof.
func (q *Queue) Proving(ctx context.Context) (map[wire.NodeID]bool, error) {
	return store.Set[wire.NodeID](ctx, q.db, statement("proving_identities"))
}
