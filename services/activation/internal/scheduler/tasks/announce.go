package tasks

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Announce stores the copies on a disk, and decides about their identities. Operators are notified of data that is
// missing or damaged since; it is not initialized again.
func (q *Queue) Announce(ctx context.Context, r contract.AnnounceRequest) (reply contract.AnnounceReply, err error) {
	if r.Disk == "" && r.Place == "" {
		return reply, bus.Errorf(bus.BadRequest, "announcement has neither disk nor place")
	}
	r.Disk = contract.DiskName(r.Disk) // the secret is not stored
	r.Place = contract.ParsePlace(cmp.Or(message(r.Place), r.Disk)).String()
	s := &r.Status
	for _, text := range []*string{&s.Path, &s.Device, &s.Error, &s.Warning, &s.KeyFile} {
		*text = message(*text)
	}
	r.Copies = slices.Clone(r.Inventory())
	if !searched(&r) {
		r.Copies = nil
	}
	if err := q.verifyAnnounced(ctx, &r); err != nil {
		return reply, fmt.Errorf("verify announced PoST data: %w", err)
	}
	plans, err := q.revise(ctx, func(tx *revision) error { return tx.announce(ctx, &r, &reply) })
	if err != nil {
		return reply, fmt.Errorf("announce PoST data: %w", err)
	}
	here := read.Location{Disk: r.Disk, Place: r.Place}
	for _, p := range plans {
		if p.Disk != "" && !here.Covers(p.Location) &&
			slices.ContainsFunc(p.Copies, func(c *inventory.Copy) bool { return here.Covers(c.Location) }) {
			reply.Elsewhere = append(reply.Elsewhere, p.Observed.Node)
		}
	}
	return reply, nil
}

// searched reports whether an announcement says what is on a disk. One that cannot be read retains its copies.
func searched(a *contract.AnnounceRequest) bool { return a.Disk != "" && a.Status.Error == "" }

func (r *revision) announce(ctx context.Context, a *contract.AnnounceRequest, reply *contract.AnnounceReply) error {
	found := store.Column(a.Copies, func(c *contract.Copy) wire.NodeID { return c.Data.Node })
	found = slices.DeleteFunc(found, func(id wire.NodeID) bool { return id == wire.NodeID{} })
	ids, err := store.Query[wire.NodeID](ctx, r, statement("concerned"), a.Place, found).All()
	if err == nil {
		err = r.lock(ctx, ids...)
	}
	if err == nil {
		err = r.QueryRow(ctx, statement("see_disk"), a.Disk, a.Place, a.Worker.Name(), a.Status, searched(a)).
			Scan(&reply.Repeat)
	}
	if pending := append([]wire.NodeID{}, a.Pending...); err == nil && searched(a) {
		if err = r.putCopies(ctx, read.Location{Disk: a.Disk, Place: a.Place}, a.Copies, pending); err == nil {
			_, err = r.Exec(ctx, statement("capacity"), a.Disk, a.Place, min(a.Status.Room, math.MaxInt64),
				r.q.unitBytes(), pending)
		}
	}
	if err == nil {
		err = r.decide(ctx, ids...)
	}
	if err != nil {
		return err
	}
	return r.QueryRow(ctx, statement("forget_disks"), a.Disk, a.Place).Scan(&reply.Lost)
}

// putCopies stores copies of a disk. Unless retained is nil, the disk has no others, except of those identities.
func (r *revision) putCopies(ctx context.Context, on read.Location, all []contract.Copy, retained []wire.NodeID) error {
	numbers := func(of func(*contract.PostData, *contract.LabelFiles) uint64) []int64 {
		return store.Column(all, func(c *contract.Copy) int64 {
			// A worker of 0.1.0 may have all labels that it has begun, or hardly any.
			size := uint64(max(c.Data.Units, c.Data.Growing)) * r.q.unitBytes()
			assumed := contract.LabelFiles{Bytes: 1, Extent: size}
			if c.Data.Complete {
				assumed.Bytes = assumed.Extent
			}
			return int64(of(&c.Data, cmp.Or(c.Data.Files, &assumed)))
		})
	}
	type (
		data  = contract.PostData
		files = contract.LabelFiles
	)
	return store.Exec(ctx, r, statement("put_copies"), on.Disk, on.Place,
		store.Column(all, func(c *contract.Copy) []byte { return c.Data.Node[:] }),
		store.Column(all, func(c *contract.Copy) string { return message(c.Data.Dir) }),
		store.Column(all, func(c *contract.Copy) []byte { return c.Data.Commitment[:] }),
		numbers(func(d *data, _ *files) uint64 { return uint64(d.Units) }),
		numbers(func(d *data, _ *files) uint64 { return uint64(d.Growing) }),
		numbers(func(d *data, _ *files) uint64 { return *cmp.Or(d.Nonce, new(uint64)) }),
		store.Column(all, func(c *contract.Copy) bool { return c.Data.Complete }),
		store.Column(all, func(c *contract.Copy) bool { return c.Invalid }),
		store.Column(all, func(c *contract.Copy) string { return message(c.Flaw) }),
		numbers(func(_ *data, f *files) uint64 { return min(f.Bytes, maxProgress) }),
		numbers(func(_ *data, f *files) uint64 { return min(f.Extent, maxProgress) }),
		numbers(func(_ *data, f *files) uint64 { return f.Stamp }), retained,
		numbers(func(_ *data, f *files) uint64 { return f.Origin }))
}
