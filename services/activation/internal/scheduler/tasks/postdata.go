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
	var commitment []byte
	var units, labels int64
	var nonce *int64
	err = q.db.QueryRow(ctx, infoSQL, id[:], q.cfg.WorkerTimeout.Milliseconds()).Scan(&commitment, &units, &labels,
		&nonce, &remote, &info.Claimed)
	if store.NotFound(err) {
		return info, false, false, nil
	}
	if err != nil {
		return info, false, false, fmt.Errorf("read PoST data: %w", err)
	}
	info.Node, info.Commitment, info.Units, info.LabelsPerUnit = id, wire.ATXID(commitment), uint32(units),
		uint64(labels)
	if nonce != nil {
		n := uint64(*nonce)
		info.Nonce = &n
	}
	return info, true, remote, nil
}

// begun returns where an identity's data is placed, if anywhere, and whether that disk is absent.
func (q *Queue) begun(ctx context.Context, id wire.NodeID) (at read.Location, absent bool, err error) {
	err = q.db.QueryRow(ctx, begunSQL, id[:]).Scan(&at.Disk, &at.Place, &at.Dir, &absent)
	if err != nil && !store.NotFound(err) {
		return at, false, fmt.Errorf("read PoST data: %w", err)
	}
	return at, absent, nil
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
	tag, err := q.db.Exec(ctx, connectSQL, d.Node[:], c.Holder, c.Number, d.Commitment[:], int64(d.Units),
		int64(d.LabelsPerUnit), signed(d.Nonce), q.cfg.WorkerTimeout.Milliseconds())
	if err != nil {
		return false, fmt.Errorf("register post-service: %w", err)
	}
	q.notifyWaiters()
	return tag.RowsAffected() == 1, nil
}

// MarkProved stores that a post-service has the data that it claims.
func (q *Queue) MarkProved(ctx context.Context, c *Connection) error {
	if _, err := q.db.Exec(ctx, provedSQL, c.Data.Node[:], c.Holder, c.Number); err != nil {
		return fmt.Errorf("store proof of post-service: %w", err)
	}
	return nil
}

// RenewConnections renews the registrations of a process.
func (q *Queue) RenewConnections(ctx context.Context, holder string, nodes []wire.NodeID) error {
	if _, err := q.db.Exec(ctx, renewSQL, holder, keys(nodes)); err != nil {
		return fmt.Errorf("renew post-services: %w", err)
	}
	return nil
}

// Disconnect deletes a registration.
func (q *Queue) Disconnect(ctx context.Context, c *Connection) error {
	if _, err := q.db.Exec(ctx, disconnectSQL, c.Data.Node[:], c.Holder, c.Number); err != nil {
		return fmt.Errorf("delete post-service: %w", err)
	}
	return nil
}
