package storage

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/tasks"
)

// copyKey names a copy within its disk.
type copyKey struct {
	NodeID wire.NodeID
	Dir    string
}

// copyRow is what a worker reports of a copy, in the form in which it is stored. contract.Copy explains the fields.
type copyRow struct {
	copyKey
	Commitment                          wire.ATXID
	Units, Growing                      uint32
	Complete, Invalid                   bool
	Flaw, Borrowed                      string
	FlawClass                           errclass.Class
	Nonce, Bytes, Extent, Stamp, Origin int64
}

func (ctl *Controller) rowOf(reported *contract.Copy) copyRow {
	data := &reported.Data
	files := ctl.filesOf(data)
	row := copyRow{
		copyKey:    copyKey{NodeID: data.Node, Dir: tasks.Sanitize(data.Dir)},
		Commitment: data.Commitment,
		Units:      data.Units,
		Growing:    data.Growing,
		Complete:   data.Complete,
		Invalid:    reported.Invalid,
		Flaw:       tasks.Sanitize(reported.Flaw),
		FlawClass:  errclass.Named(reported.FlawClass),
		Borrowed:   tasks.Sanitize(strings.Join(files.Borrowed, " ")),
		Bytes:      tasks.BoundedCount(files.Bytes),
		Extent:     tasks.BoundedCount(files.Extent),
		Stamp:      int64(files.Stamp),
		Origin:     int64(files.Origin),
	}
	if data.Nonce != nil {
		row.Nonce = int64(*data.Nonce)
	}
	return row
}

// filesOf returns the label files of some data. If the worker has not described them, it assumes what is safest: the
// copy is not empty, and may have labels up to its full size.
func (ctl *Controller) filesOf(data *contract.PostData) contract.LabelFiles {
	if data.Files != nil {
		return *data.Files
	}
	size := uint64(max(data.Units, data.Growing)) * ctl.unitBytes()
	if data.Complete {
		return contract.LabelFiles{Bytes: size, Extent: size}
	}
	return contract.LabelFiles{Bytes: 1, Extent: size}
}

// copyArgs returns the arguments with which a statement finds a copy.
func copyArgs(node wire.NodeID, at farm.Location) pgx.StrictNamedArgs {
	return pgx.StrictNamedArgs{"node_id": node, "disk": at.Disk, "place": at.Place, "dir": at.Dir}
}

// compareCopies returns the update that makes the stored copies of a disk match its announcement.
func (r *reconciliation) compareCopies(ctx context.Context, announced *announcement) (*copyUpdate, error) {
	disk := farm.Location{Disk: announced.Disk, Place: announced.Place}
	stored, err := store.Query[copyRow](ctx, r, statement("copies_on_disk"), disk.Disk, disk.Place).All()
	if err != nil {
		return nil, err
	}
	update := newCopyUpdate(disk, stored)
	reported := slicesx.Map(announced.Copies, r.controller.rowOf)
	// Of equally good copies the oldest row is used, and that must not depend on the order of a scan.
	slices.SortStableFunc(reported, func(a, b copyRow) int { return cmp.Compare(a.Dir, b.Dir) })
	for _, row := range reported {
		update.put(row)
	}
	if !announced.Partial {
		update.forgetUnreported(announced.Pending)
	}
	return update, nil
}

// storeCopy stores one copy, and leaves the other copies of its disk alone.
func (r *reconciliation) storeCopy(ctx context.Context, disk farm.Location, reported *contract.Copy) error {
	stored, err := store.Query[copyRow](ctx, r, statement("copies_of_identity_on_disk"),
		disk.Disk, disk.Place, reported.Data.Node).All()
	if err != nil {
		return err
	}
	update := newCopyUpdate(disk, stored)
	update.put(r.controller.rowOf(reported))
	return update.send(ctx, r)
}

// copyUpdate collects the statements that change the stored copies of one disk.
type copyUpdate struct {
	disk     farm.Location
	stored   map[copyKey]copyRow
	reported map[copyKey]bool
	batch    pgx.Batch
}

func newCopyUpdate(disk farm.Location, stored []copyRow) *copyUpdate {
	update := &copyUpdate{disk: disk, stored: make(map[copyKey]copyRow), reported: make(map[copyKey]bool)}
	for _, row := range stored {
		update.stored[row.copyKey] = row
	}
	return update
}

// put stores a reported copy if it is new or has changed. If a worker reports a copy twice, the first report counts.
func (u *copyUpdate) put(row copyRow) {
	if u.reported[row.copyKey] {
		return
	}
	u.reported[row.copyKey] = true

	old, known := u.stored[row.copyKey]
	if row.Invalid { // an error of reading does not show that the labels are gone
		row.Bytes = max(row.Bytes, old.Bytes)
	}
	if known && old == row {
		return
	}
	args := u.argsOf(row.copyKey)
	maps.Copy(args, pgx.StrictNamedArgs{
		"commitment": row.Commitment, "units": row.Units, "growing": row.Growing, "nonce": row.Nonce,
		"complete": row.Complete, "invalid": row.Invalid, "flaw": row.Flaw, "flaw_class": row.FlawClass,
		"borrowed": row.Borrowed,
		"bytes":    row.Bytes, "extent": row.Extent, "stamp": row.Stamp, "origin": row.Origin,
	})
	u.batch.Queue(statement("store_copy"), args)
	if known {
		u.forgetOutdatedEvidence(&old, &row)
	}
}

// forgetOutdatedEvidence forgets the samples and the proof of a copy whose files have changed, because they say nothing
// about the new files. A copy that merely gets its first stamp keeps its proof.
func (u *copyUpdate) forgetOutdatedEvidence(old, now *copyRow) {
	sameLabels := old.Commitment == now.Commitment && old.Units == now.Units && old.Complete == now.Complete
	sameFiles := sameLabels && old.Stamp == now.Stamp
	if !sameFiles || old.Bytes != now.Bytes || old.Borrowed != now.Borrowed {
		u.batch.Queue(statement("forget_verifications_of_copy"), u.argsOf(now.copyKey))
	}
	// A growth appends to the last file if that is not full. That changes the stamp, but none of the proved labels.
	onlyGrows := sameLabels && now.Growing > 0 && now.Bytes > old.Bytes
	if sameFiles || onlyGrows {
		return
	}
	u.batch.Queue(statement("forget_samples_of_copy"), u.argsOf(now.copyKey))
	getsFirstStamp := sameLabels && old.Stamp == 0
	if !getsFirstStamp {
		u.batch.Queue(statement("forget_proof_of_copy"), u.argsOf(now.copyKey))
	}
}

// forgetUnreported forgets the stored copies that were not put. It spares the pending identities, whose data a task
// has changed during the scan.
func (u *copyUpdate) forgetUnreported(pending []wire.NodeID) {
	isPending := make(map[wire.NodeID]bool, len(pending))
	for _, id := range pending {
		isPending[id] = true
	}
	for key := range u.stored {
		if !u.reported[key] && !isPending[key.NodeID] {
			u.batch.Queue(statement("forget_copy"), u.argsOf(key))
		}
	}
}

func (u *copyUpdate) argsOf(key copyKey) pgx.StrictNamedArgs {
	return copyArgs(key.NodeID, farm.Location{Disk: u.disk.Disk, Place: u.disk.Place, Dir: key.Dir})
}

func (u *copyUpdate) send(ctx context.Context, tx pgx.Tx) error {
	if u.batch.Len() == 0 {
		return nil
	}
	if err := tx.SendBatch(ctx, &u.batch).Close(); err != nil {
		return fmt.Errorf("store copies: %w", err)
	}
	return nil
}
