package storage

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// announcement is an AnnounceRequest that is safe to store. Its Disk is the disk's public name.
type announcement struct {
	contract.AnnounceRequest
	Worker contract.Worker
	// Place is WORKER:DISK.
	Place string
}

// Announce stores a disk with its copies, and replans the identities that have or had data there. Operators are
// notified of data that is now missing or damaged. Such data is not initialized again.
func (ctl *Controller) Announce(
	ctx context.Context, sender contract.Worker, request contract.AnnounceRequest,
) (reply contract.AnnounceReply, _ error) {
	if !sender.HasDisks() {
		return reply, tasks.ErrNoDisks
	}
	if request.Disk == "" && request.Name == "" {
		return reply, bus.Errorf(bus.BadRequest, "the announced disk has neither a secret nor a name")
	}
	r := announcement{AnnounceRequest: request, Worker: sender}
	normalize(&r)
	isCutShort, err := ctl.admit(ctx, &r)
	if err != nil {
		return reply, err
	}
	if err := ctl.verifyAnnounced(ctx, &r); err != nil {
		return reply, fmt.Errorf("verify announced PoST data: %w", err)
	}
	plans, err := ctl.reconcile(ctx, func(tx *reconciliation) error { return tx.repeatAnnouncement(ctx, &r) })
	if errors.Is(err, errDiskChanged) {
		defer ctl.Placer.FarmChanged()
	}
	if errors.Is(err, errChanged) {
		plans, err = ctl.reconcile(ctx, func(tx *reconciliation) (err error) {
			reply, err = tx.storeAnnouncement(ctx, &r)
			return err
		})
	}
	if err != nil {
		return reply, fmt.Errorf("announce PoST data: %w", err)
	}
	reply.Repeat = reply.Repeat || isCutShort
	reply.Elsewhere = usingOtherDisk(plans, farm.Location{Disk: r.Disk, Place: r.Place})
	if r.Partial {
		reply.Known, err = store.Query[contract.KnownCopy](ctx, ctl.db, statement("known_copies"), r.Disk, r.Place).
			All()
	}
	return reply, err
}

// normalize makes an announcement safe to store. The disk's secret becomes its name, texts are sanitized, and a copy
// stays complete only if it is valid and has a nonce.
func normalize(r *announcement) {
	if r.Vacant {
		r.AnnounceRequest = contract.AnnounceRequest{Name: r.Name, Vacant: true}
	}
	r.Disk = r.Worker.DiskName(r.Disk)
	r.Place = tasks.Sanitize(contract.Place{Worker: r.Worker.Name, Disk: r.Name}.String())
	sanitizeStatus(&r.Status)
	if !wasScanned(r) {
		r.Copies = nil
		return
	}
	r.Copies = slices.Clone(r.Copies)
	for i := range r.Copies {
		if c := &r.Copies[i]; c.Invalid || c.Data.Nonce == nil {
			c.Data.Complete = false
		}
	}
}

func sanitizeStatus(status *contract.DiskStatus) {
	texts := []*string{
		&status.Path, &status.Device, &status.Error, &status.Warning, &status.KeyFile,
		&status.ErrorClass, &status.Machine, &status.FileSystem,
	}
	status.Drives = slices.Clone(status.Drives)
	for i := range status.Drives {
		drive := &status.Drives[i]
		texts = append(texts, &drive.Name, &drive.Model, &drive.Serial, &drive.ByPath, &drive.Attachment)
	}
	for _, text := range texts {
		*text = tasks.Sanitize(*text)
	}
}

// wasScanned reports whether an announcement says what is on a disk. A disk that cannot be read keeps its copies.
func wasScanned(r *announcement) bool { return r.Disk != "" && r.Status.Error == "" }

// usingOtherDisk returns the identities that have a copy on a disk, but use a copy on another disk.
func usingOtherDisk(plans []*inventory.Plan, disk farm.Location) (ids []wire.NodeID) {
	for _, plan := range plans {
		hasCopyHere := slices.ContainsFunc(plan.Copies, func(c *inventory.Copy) bool { return disk.Covers(c.Location) })
		usesOther := plan.Disk != "" && !disk.Covers(plan.Location)
		if hasCopyHere && usesOther {
			ids = append(ids, plan.Observed.Node)
		}
	}
	return ids
}

// storeAnnouncement puts the announced disk in the place of any other, and replans. It then forgets old disks that the
// new plans no longer need.
func (r *reconciliation) storeAnnouncement(
	ctx context.Context, announced *announcement,
) (reply contract.AnnounceReply, _ error) {
	ids, err := r.identitiesOf(ctx, announced)
	if err != nil {
		return reply, err
	}
	if err := r.lock(ctx, ids...); err != nil {
		return reply, err
	}
	placeContested, err := store.Query[bool](ctx, r, statement("unmount_other_disks"), pgx.StrictNamedArgs{
		"disk": announced.Disk, "place": announced.Place, "worker": announced.Worker.Process(),
	}).One()
	if err != nil {
		return reply, err
	}
	switch {
	case announced.Vacant:
		err = store.Exec(ctx, r, statement("forget_empty_place"), announced.Place)
	case wasScanned(announced):
		err = r.storeScannedDisk(ctx, announced)
	default:
		err = r.storeDisk(ctx, announced)
	}
	if err != nil {
		return reply, err
	}
	if err := r.replan(ctx, ids...); err != nil {
		return reply, err
	}
	awaitingOtherDisk, err := store.Query[uint32](ctx, r, statement("count_awaiting_other_disk"),
		announced.Disk, announced.Place).One()
	if err != nil {
		return reply, err
	}
	// If another worker claims the same place, this worker announces again soon, when the other may be lost. Lost
	// counts the identities whose disk was at this place, and is no longer mounted there.
	reply = contract.AnnounceReply{Repeat: placeContested, Lost: awaitingOtherDisk}
	return reply, r.forgetUnneeded(ctx, announced, ids)
}

// forgetUnneeded forgets old disks, and then the identities of which nothing is left but what a worker once said.
func (r *reconciliation) forgetUnneeded(
	ctx context.Context, announced *announcement, ids []wire.NodeID,
) error {
	forgotten, err := r.forgetOutdatedDisks(ctx, announced)
	if err != nil {
		return err
	}
	if forgotten > 0 {
		withoutDisk, err := store.Query[wire.NodeID](ctx, r, statement("identities_without_disk")).All()
		if err != nil {
			return err
		}
		ids = append(ids, withoutDisk...)
	}
	return store.Exec(ctx, r, statement("forget_unknown_identities"), ids)
}

// identitiesOf returns the identities that have data at the announced place, or had data there.
func (r *reconciliation) identitiesOf(
	ctx context.Context, announced *announcement,
) ([]wire.NodeID, error) {
	found := slicesx.Map(announced.Copies, func(c *contract.Copy) wire.NodeID { return c.Data.Node })
	found = slices.DeleteFunc(found, wire.IsZero) // these directories have no known owner
	return store.Query[wire.NodeID](ctx, r, statement("identities_of_announcement"), announced.Place, found).All()
}

func (r *reconciliation) storeDisk(ctx context.Context, announced *announcement) error {
	return store.Exec(ctx, r, statement("store_disk"), pgx.StrictNamedArgs{
		"disk": announced.Disk, "place": announced.Place, "worker": announced.Worker.Process(),
		"status": announced.Status,
	})
}

// storeScannedDisk stores a readable disk, its copies and its capacity.
func (r *reconciliation) storeScannedDisk(ctx context.Context, announced *announcement) error {
	// These come first, because they need the disk's previous status.
	var batch pgx.Batch
	batch.Queue(statement("resample_returned_disk"), announced.Disk, announced.Place)
	batch.Queue(statement("reverify_returned_disk"), announced.Disk, announced.Place)
	if err := r.SendBatch(ctx, &batch).Close(); err != nil {
		return err
	}
	if err := r.storeDisk(ctx, announced); err != nil {
		return err
	}
	update, err := r.compareCopies(ctx, announced)
	if err != nil {
		return err
	}
	if err := update.send(ctx, r); err != nil {
		return err
	}
	if err := r.inheritDrain(ctx, announced); err != nil {
		return err
	}
	return r.storeCapacity(ctx, announced)
}

// inheritDrain continues the drain of a disk that was named by its place, and has got a secret since.
func (r *reconciliation) inheritDrain(ctx context.Context, announced *announcement) error {
	surrogate := contract.DiskName(contract.ParsePlace(announced.Place).Surrogate())
	return store.Exec(ctx, r, statement("inherit_drain"), pgx.StrictNamedArgs{
		"disk": announced.Disk, "place": announced.Place, "surrogate": surrogate,
	})
}

func (r *reconciliation) storeCapacity(ctx context.Context, announced *announcement) error {
	return store.Exec(ctx, r, statement("store_scan"), pgx.StrictNamedArgs{
		"disk":          announced.Disk,
		"place":         announced.Place,
		"free_for_data": min(announced.Status.FreeForData, math.MaxInt64),
		"unit_bytes":    r.controller.unitBytes(),
		"pending":       announced.Pending,
	})
}
