package tasks

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Cancel cancels the initializations and proofs of identities. Workers learn of it with their next heartbeat.
func (q *Queue) Cancel(ctx context.Context, nodes ...wire.NodeID) error {
	kinds := contract.TaskKindsWith(func(t contract.TaskTraits) bool { return t.StopsWithIdentity })
	defer q.NotifyWaiters()
	return CancelKinds(ctx, q.db, nodes, kinds...)
}

// CancelInit cancels the initializations of identities. Their labels stay on the disks.
func (q *Queue) CancelInit(ctx context.Context, nodes ...wire.NodeID) error {
	defer q.NotifyWaiters()
	return CancelKinds(ctx, q.db, nodes, contract.PostInit)
}

// CancelKinds cancels the open tasks of some kinds for some identities.
func CancelKinds(ctx context.Context, db store.Execer, nodes []wire.NodeID, kinds ...contract.TaskKind) error {
	return store.Exec(ctx, db, statement("select_open_of_identities")+statement("cancel"),
		pgx.StrictNamedArgs{"node_ids": nodes, "kinds": kinds})
}

// CancelIDs cancels the open tasks with some ids.
func CancelIDs(ctx context.Context, db store.Execer, ids []int64) error {
	if len(ids) == 0 {
		return nil
	}
	return store.Exec(ctx, db, statement("select_by_ids")+statement("cancel"), pgx.StrictNamedArgs{"ids": ids})
}
