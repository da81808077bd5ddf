package activation

import (
	"context"
	"maps"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Location names a directory with PoST data. Disk is the name in the queue, and Place is WORKER:DISK: a copy of a whole
// disk has the same name at another place. Dir is empty until a worker has chosen one.
type Location struct{ Disk, Place, Dir string }

// Covers reports whether another location is this one, in all parts that this one has.
func (l Location) Covers(other Location) bool {
	placeMatches := l.Place == "" || l.Place == other.Place
	dirMatches := l.Dir == "" || l.Dir == other.Dir
	return l.Disk == other.Disk && placeMatches && dirMatches
}

// Labels describes the content of a directory as contract.PostData does.
type Labels struct {
	Location
	Commitment     wire.ATXID
	Units, Growing uint32
	Nonce          uint64
	Complete       bool
}

// columnsWith returns the columns of the labels, and some more.
func (l *Labels) columnsWith(more store.Columns) store.Columns {
	maps.Copy(more, store.Columns{
		"disk": &l.Disk, "place": &l.Place, "dir": &l.Dir, "commitment": &l.Commitment,
		"units": &l.Units, "growing": &l.Growing, "nonce": &l.Nonce, "complete": &l.Complete,
	})
	return more
}

// Copy is a row of the inventory.
type Copy struct {
	ID int64
	Labels
	// These are as in contract.Copy.
	Invalid               bool
	Flaw                  string
	Bytes, Extent, Origin uint64
	// Verified is when a sample of these files was last right; nil if none was. Due is set while one is asked for.
	Verified *time.Time
	Due      bool
	// Failure is why its last sample or proof failed. Wrong has the index of a label for each file with wrong ones.
	Failure string
	Wrong   []uint64
	// Unprovable: a proof has failed on it, and nothing has succeeded since.
	Unprovable bool
	// Preferred: these files returned the last valid proof, or a drain moved the identity to them.
	Preferred, Used bool
	// HasProved: it has returned a valid proof at some time, or has succeeded such a copy of its worker or disk.
	HasProved bool
	// Adopted: other copies may be given up for it, wherever it is on its disk.
	Adopted bool

	// Borrowed is as in contract.LabelFiles.
	Borrowed []string
	// Deletable is how many of its bytes an operator has allowed to delete.
	Deletable uint64
	// SpareFor is the id of the copy that was verified while this one was out of reach; 0 if there is none.
	SpareFor int64
	// ComparedWith is the id of the copy whose checksums have matched, while this one could not be hidden; 0 is none.
	ComparedWith int64
	// Suspects has the index of a label for each file whose checksum has differed in such a verification.
	Suspects []uint64
	// LeftOut has the index of a wrong label for each of those files that was then compared byte by byte.
	LeftOut []uint64
	// Obstacle is why the last such verification has failed, at ObstacleAt.
	Obstacle   string
	ObstacleAt *time.Time
}

// Verification is an open verification of the used copy, while an unused copy is out of reach. The zero value is none.
type Verification struct {
	// Unused and Used are the ids of the copies.
	Unused, Used int64
	// Hides is set unless the disk of the unused copy is unmounted. HasHidden is set once its worker was told to begin.
	Hides, HasHidden bool
	// StageTask is the id of the task on the used copy; 0 if there is none.
	StageTask int64
	// TaskEnded is set if a task that it waits for has ended without a result. Failure is the error of that task.
	TaskEnded bool
	Failure   string
}

// Choice is the data that an identity uses, or waits for.
type Choice struct {
	Labels
	// Finished: it was complete once. Reinitialize: an operator has requested that what is missing is computed.
	Finished, Reinitialize bool
	// MayCompute: an operator has confirmed that a move computes the labels which no disk can supply.
	MayCompute bool
	// UnavailableReason is why data that was begun cannot be used.
	UnavailableReason string
	// FullUnits is the largest size that was proved or initialized since the last shrink.
	FullUnits uint32
}

// Work is a task for one copy. The zero value is none.
type Work struct {
	Kind contract.TaskKind
	// Units is the size of a PostInit. Without a Target, it is placed when a worker takes it.
	Units  uint32
	Target Location
	// Source has labels that a worker with its disk copies. It has no Place.
	Source Location
	// Deletable is the most bytes of labels that it may delete.
	Deletable uint64
}

// CopyTask is a task for one copy that is open, or has ended without a result.
type CopyTask struct {
	ID int64
	Work
	// Done is in labels.
	Done            uint64
	Running, Failed bool
	// Ended is nil while it is open.
	Ended *time.Time
}

// Dataset is all that is known of an identity's PoST data. The zero Node has the directories whose owner is unknown.
type Dataset struct {
	Node wire.NodeID
	Choice
	// Copies are in the order in which they were found.
	Copies []Copy
	Tasks  []CopyTask
	// Bound is the commitment of its ATXs or of its initial proof, and ATXUnits the effective size of its last ATX.
	Bound    wire.ATXID
	ATXUnits uint32
	// Options has only the options for the size. DefaultUnits is the size that the node's settings request.
	Options      contract.IdentityOptions
	DefaultUnits uint32
	// Step is empty for an identity that has never worked on this node.
	Step    Step
	Signing signing.Reason
	// Proving is set while a worker has its proof, and ProofOpen also while that waits for a worker.
	Proving, ProofOpen bool
	// NextProof is when its PoET round ends; nil unless it waits for that.
	NextProof *time.Time
	// BeganHere is set if the key was generated for this node, has been active here ever since, and the node has begun
	// to initialize data for it.
	BeganHere bool
	// PlacedOn is the worker that was given the data to initialize, and has not proved it yet; empty if there is none.
	PlacedOn string
	// MoveTo is the placement to which an operator has the data moved; empty if there is none.
	MoveTo string
	// MovedTo is the name of the disk on which the last move has ended; empty after any later request.
	MovedTo      string
	Verification Verification
}

// Datasets reads the datasets of identities, sorted by id. It needs a transaction with one snapshot, or with locks.
func Datasets(ctx context.Context, q store.Querier, ids []wire.NodeID) ([]Dataset, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	datasets, err := store.Query[Dataset](ctx, q, statement("datasets"), ids, signing.Generated().Since).
		IntoNamed((*Dataset).columns).All()
	if err != nil {
		return nil, err
	}
	copies, err := byNode(ctx, q, statement("copies"), ids, (*Copy).columns)
	if err != nil {
		return nil, err
	}
	tasks, err := byNode(ctx, q, statement("copy_tasks"), ids, (*CopyTask).columns)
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

func (d *Dataset) columns() store.Columns {
	return d.columnsWith(store.Columns{
		"node_id": &d.Node, "finished": &d.Finished, "reinitialize": &d.Reinitialize,
		"unavailable_reason": &d.UnavailableReason, "full_units": &d.FullUnits, "default_units": &d.DefaultUnits,
		"bound": &d.Bound, "atx_units": &d.ATXUnits, "step": &d.Step, "signing": &d.Signing, "proving": &d.Proving,
		"requested_units": &d.Options.Units, "shrink": &d.Options.Shrink, "deletable": &d.Options.Deletable,
		"proof_open": &d.ProofOpen, "next_proof": &d.NextProof, "move_to": &d.MoveTo, "placed_on": &d.PlacedOn,
		"may_compute": &d.MayCompute, "moved_to": &d.MovedTo,
		"unused_copy": &d.Verification.Unused, "used_copy": &d.Verification.Used,
		"hides": &d.Verification.Hides, "has_hidden": &d.Verification.HasHidden,
		"stage_task": &d.Verification.StageTask, "began_here": &d.BeganHere,
		"task_ended": &d.Verification.TaskEnded, "task_failure": &d.Verification.Failure,
	})
}

func (c *Copy) columns() store.Columns {
	return c.columnsWith(store.Columns{
		"id": &c.ID, "invalid": &c.Invalid, "flaw": &c.Flaw,
		"bytes": &c.Bytes, "extent": &c.Extent, "origin": &c.Origin,
		"verified_at": &c.Verified, "due": &c.Due, "failure": &c.Failure, "wrong": &c.Wrong,
		"unprovable": &c.Unprovable, "preferred": &c.Preferred, "used": &c.Used, "has_proved": &c.HasProved,
		"borrowed": &c.Borrowed, "deletable": &c.Deletable, "spare_for": &c.SpareFor, "suspects": &c.Suspects,
		"left_out": &c.LeftOut, "compared_with": &c.ComparedWith,
		"obstacle": &c.Obstacle, "obstacle_at": &c.ObstacleAt, "adopted": &c.Adopted,
	})
}

func (t *CopyTask) columns() store.Columns {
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
