package tasks

import (
	"context"
	"fmt"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
)

func signed(n *uint64) *int64 {
	if n == nil {
		return nil
	}
	v := int64(*n)
	return &v
}

// Info returns the description of an identity's data: that of the connected post-service if it has
// proved, else that of a disk, else that of the post-service.
func (q *Queue) Info(ctx context.Context, id wire.NodeID) (smeshing.PostInfo, bool, error) {
	info, ok, _, err := q.info(ctx, id)
	return info, ok, err
}

// info also reports whether the description is that of a post-service.
func (q *Queue) info(ctx context.Context, id wire.NodeID) (info smeshing.PostInfo, ok, remote bool, err error) {
	info, ok, err = store.Query[smeshing.PostInfo](ctx, q.db, statement("info"), id,
		q.cfg.WorkerTimeout.Milliseconds()).
		Into(func(p *smeshing.PostInfo) []any {
			return []any{&p.Commitment, &p.Units, &p.LabelsPerUnit, &p.Nonce, &remote, &p.Claimed}
		}).Find()
	if ok {
		info.Node = id
	}
	return info, ok, remote, err
}

// begun returns where an identity's data is placed, if anywhere, and whether that disk is absent.
func (q *Queue) begun(ctx context.Context, id wire.NodeID) (at read.Location, absent bool, err error) {
	at, err = store.Query[read.Location](ctx, q.db, statement("begun"), id).Into(func(l *read.Location) []any {
		return []any{&l.Disk, &l.Place, &l.Dir, &absent}
	}).OrZero()
	return at, absent, err
}

// Connection is a connected post-service.
type Connection struct {
	Holder string
	// Number identifies the connection within its process.
	Number int64
	Data   contract.PostData
}

// Connect registers a post-service; false if the identity has one.
func (q *Queue) Connect(ctx context.Context, c *Connection) (bool, error) {
	d := &c.Data
	tag, err := q.db.Exec(ctx, statement("connect"), d.Node, c.Holder, c.Number, d.Commitment, d.Units, d.LabelsPerUnit,
		signed(d.Nonce), q.cfg.WorkerTimeout.Milliseconds())
	if err != nil {
		return false, fmt.Errorf("register post-service: %w", err)
	}
	q.notifyWaiters()
	return tag.RowsAffected() == 1, nil
}

// MarkProved stores that a post-service has the data that it claims.
func (q *Queue) MarkProved(ctx context.Context, c *Connection) error {
	return store.Exec(ctx, q.db, statement("proved"), c.Data.Node, c.Holder, c.Number)
}

// RenewConnections renews the registrations of a process.
func (q *Queue) RenewConnections(ctx context.Context, holder string, nodes []wire.NodeID) error {
	return store.Exec(ctx, q.db, statement("renew"), holder, nodes)
}

// Disconnect deletes a registration.
func (q *Queue) Disconnect(ctx context.Context, c *Connection) error {
	return store.Exec(ctx, q.db, statement("disconnect"), c.Data.Node, c.Holder, c.Number)
}
