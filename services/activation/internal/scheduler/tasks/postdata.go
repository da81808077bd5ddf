package tasks

import (
	"context"
	"fmt"
	"math"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/smeshing"
)

// Announce stores what data is on a disk. Data that is missing or damaged since is marked, and
// operators are notified; it is not initialized again.
func (q *Queue) Announce(ctx context.Context, r contract.AnnounceRequest) (reply contract.AnnounceReply, err error) {
	if r.Disk == "" && r.Place == "" {
		return reply, bus.Errorf(bus.BadRequest, "announcement has neither disk nor place")
	}
	r.Disk = contract.DiskName(r.Disk) // the secret is not stored
	r.Place = strings.ReplaceAll(r.Place, "\x00", "")
	for _, text := range []*string{&r.Status.Path, &r.Status.Device, &r.Status.Error, &r.Status.Warning} {
		*text = message(*text)
	}
	if err := q.verifyAnnounced(ctx, &r); err != nil {
		return reply, fmt.Errorf("verify announced PoST data: %w", err)
	}
	var changed []trouble
	err = store.RetryTx(ctx, q.db, func(tx pgx.Tx) (err error) {
		if r.Place != "" {
			seen := tx.QueryRow(ctx, seeDiskSQL, r.Disk, r.Place, r.Worker.Name(), r.Status)
			if err := seen.Scan(&reply.Repeat); err != nil {
				return err
			}
		}
		if err := markMissing(ctx, tx, &r); err != nil {
			return err
		}
		if r.Disk != "" {
			if reply.Elsewhere, err = putData(ctx, tx, r.Disk, r.Data); err != nil {
				return err
			}
		}
		if err := markDamaged(ctx, tx, &r); err != nil {
			return err
		}
		if err := q.settleDisk(ctx, tx, &r); err != nil {
			return err
		}
		if changed, err = reportTroubles(ctx, tx); err != nil {
			return err
		}
		return tx.QueryRow(ctx, lostHereSQL, r.Place, r.Disk).Scan(&reply.Lost)
	})
	if err != nil {
		return reply, fmt.Errorf("announce PoST data: %w", err)
	}
	reply.Repeat = reply.Repeat || len(reply.Elsewhere) > 0
	q.logTroubles(changed)
	q.notifyWaiters()
	return reply, nil
}

// settleDisk stores the capacity of an announced disk, once the queue knows which of its data it uses.
func (q *Queue) settleDisk(ctx context.Context, tx pgx.Tx, r *contract.AnnounceRequest) error {
	found := append(store.Column(r.Data, func(d *contract.PostData) []byte { return d.Node[:] }),
		store.Column(r.Damaged, func(d *contract.DamagedData) []byte { return d.Node[:] })...)
	_, err := tx.Exec(ctx, statement("settle_disk"), r.Disk, r.Place, int64(min(r.Status.Room, math.MaxInt64)), found,
		int64(q.unitBytes()))
	return err
}

func putData(ctx context.Context, tx pgx.Tx, disk string, data []contract.PostData) ([]wire.NodeID, error) {
	rows, err := tx.Query(ctx, putSpacesSQL, disk,
		store.Column(data, func(s *contract.PostData) []byte { return s.Node[:] }),
		store.Column(data, func(s *contract.PostData) []byte { return s.Commitment[:] }),
		store.Column(data, func(s *contract.PostData) int64 { return int64(s.Units) }),
		store.Column(data, func(s *contract.PostData) int64 { return int64(s.LabelsPerUnit) }),
		store.Column(data, func(s *contract.PostData) *int64 { return signed(s.Nonce) }),
		store.Column(data, func(s *contract.PostData) bool { return s.Complete && s.Nonce != nil }),
		store.Column(data, func(s *contract.PostData) string { return message(s.Dir) }),
		store.Column(data, func(s *contract.PostData) int64 { return int64(s.Growing) }))
	if err != nil {
		return nil, err
	}
	ids, err := pgx.CollectRows(rows, pgx.RowTo[[]byte])
	return store.Column(ids, func(id *[]byte) wire.NodeID { return wire.NodeID(*id) }), err
}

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

// begun reports whether a disk has data of an identity, and whether that disk is absent.
func (q *Queue) begun(ctx context.Context, id wire.NodeID) (begun, absent bool, err error) {
	err = q.db.QueryRow(ctx, begunSQL, id[:]).Scan(&begun, &absent)
	if store.NotFound(err) {
		return false, false, nil
	}
	if err != nil {
		return false, false, fmt.Errorf("read PoST data: %w", err)
	}
	return begun, absent, nil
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
