package activation

import (
	"context"
	"maps"

	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// labelColumns returns the columns of the labels, and some more.
func labelColumns(l *farm.Labels, more store.Columns) store.Columns {
	maps.Copy(more, store.Columns{
		"disk": &l.Disk, "place": &l.Place, "dir": &l.Dir, "commitment": &l.Commitment,
		"units": &l.Units, "growing": &l.Growing, "nonce": &l.Nonce, "complete": &l.Complete,
	})
	return more
}

// Datasets reads the datasets of identities, sorted by id. It needs a transaction with one snapshot, or with locks.
func Datasets(ctx context.Context, q store.Querier, ids []wire.NodeID) ([]farm.Dataset, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	datasets, err := store.Query[farm.Dataset](ctx, q, statement("datasets"), ids, signing.Generated().Since).
		IntoNamed(datasetColumns).All()
	if err != nil {
		return nil, err
	}
	copies, err := byNode(ctx, q, statement("copies"), ids, copyColumns)
	if err != nil {
		return nil, err
	}
	tasks, err := byNode(ctx, q, statement("copy_tasks"), ids, copyTaskColumns)
	if err != nil {
		return nil, err
	}
	for i := range datasets {
		dataset := &datasets[i]
		dataset.Copies = copies[dataset.Node]
		dataset.Tasks = tasks[dataset.Node]
	}
	return datasets, nil
}

func datasetColumns(d *farm.Dataset) store.Columns {
	return labelColumns(&d.Labels, store.Columns{
		"node_id": &d.Node, "finished": &d.Finished, "reinitialize": &d.Reinitialize,
		"unavailable_reason": &d.UnavailableReason, "full_units": &d.FullUnits, "default_units": &d.DefaultUnits,
		"bound": &d.Bound, "atx_units": &d.ATXUnits, "signing": &d.Signing, "proving": &d.Proving,
		"has_worked": &d.HasWorked, "is_stopped": &d.IsStopped,
		"requested_units": &d.Options.Units, "shrink": &d.Options.Shrink, "deletable": &d.Options.Deletable,
		"proof_open": &d.ProofOpen, "next_proof": &d.NextProof, "move_to": &d.MoveTo, "placed_on": &d.PlacedOn,
		"may_compute": &d.MayCompute, "moved_to": &d.MovedTo,
		"unused_copy": &d.Verification.Unused, "used_copy": &d.Verification.Used,
		"hides": &d.Verification.Hides, "has_hidden": &d.Verification.HasHidden,
		"stage_task": &d.Verification.StageTask, "began_here": &d.BeganHere,
		"task_ended": &d.Verification.TaskEnded, "task_failure": &d.Verification.Failure,
	})
}

func copyColumns(c *farm.Copy) store.Columns {
	return labelColumns(&c.Labels, store.Columns{
		"id": &c.ID, "invalid": &c.Invalid, "flaw": &c.Flaw,
		"bytes": &c.Bytes, "extent": &c.Extent, "origin": &c.Origin,
		"verified_at": &c.Verified, "due": &c.Due, "failure": &c.Failure, "wrong": &c.Wrong,
		"unprovable": &c.Unprovable, "preferred": &c.Preferred, "used": &c.Used, "has_proved": &c.HasProved,
		"borrowed": &c.Borrowed, "deletable": &c.Deletable, "spare_for": &c.SpareFor, "suspects": &c.Suspects,
		"left_out": &c.LeftOut, "compared_with": &c.ComparedWith,
		"obstacle": &c.Obstacle, "obstacle_at": &c.ObstacleAt, "adopted": &c.Adopted,
	})
}

func copyTaskColumns(t *farm.CopyTask) store.Columns {
	return store.Columns{
		"id": &t.ID, "kind": &t.Kind, "units": &t.Units, "deletable": &t.Deletable,
		"target_disk": &t.Target.Disk, "target_place": &t.Target.Place, "target_dir": &t.Target.Dir,
		"source_disk": &t.Source.Disk, "source_dir": &t.Source.Dir,
		"done": &t.Done, "running": &t.Running, "failed": &t.Failed, "ended_at": &t.Ended,
	}
}

// byNode groups the rows of a statement by their column node_id. columnsOf names all other columns.
func byNode[T any](
	ctx context.Context, q store.Querier, sql string, ids []wire.NodeID, columnsOf func(*T) store.Columns,
) (map[wire.NodeID][]T, error) {
	var node wire.NodeID
	withNode := func(row *T) store.Columns {
		columns := columnsOf(row)
		columns["node_id"] = &node
		return columns
	}
	groups := make(map[wire.NodeID][]T)
	err := store.Query[T](ctx, q, sql, ids).IntoNamed(withNode).Each(func(row T) {
		groups[node] = append(groups[node], row)
	})
	return groups, err
}

// Unsettled reads the identities that have more than one copy, a flawed one, or one that is to change.
func Unsettled(ctx context.Context, q store.Querier) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, q, statement("unsettled")).All()
}

// Keyless reads the identities that have PoST data, and that sign nothing or whose key no running activation has.
func Keyless(ctx context.Context, q store.Querier) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, q, statement("keyless")).All()
}

// OnDisk reads the identities that have a copy or single files on the disk with a name, or expect their data there.
func OnDisk(ctx context.Context, q store.Querier, name string) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, q, statement("on_disk"), name).All()
}
