package activation

import (
	"cmp"
	"context"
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
	return l.Disk == other.Disk && cmp.Or(l.Place, other.Place) == other.Place && cmp.Or(l.Dir, other.Dir) == other.Dir
}

// Labels describes the content of a directory as contract.PostData does.
type Labels struct {
	Location
	Commitment     wire.ATXID
	Units, Growing uint32
	Nonce          uint64
	Complete       bool
}

func (l *Labels) columns(more ...any) []any {
	return append([]any{
		&l.Disk, &l.Place, &l.Dir, &l.Commitment, &l.Units, &l.Growing, &l.Nonce,
		&l.Complete,
	}, more...)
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
}

// Choice is the data that an identity uses, or waits for.
type Choice struct {
	Labels
	// Finished: it was complete once. Reinitialize: an operator has requested that what is missing is computed.
	Finished, Reinitialize bool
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
	// Options has only those that concern the data. DefaultUnits is the size that the node's settings request.
	Options      contract.IdentityOptions
	DefaultUnits uint32
	// Step is empty for an identity that has never worked on this node.
	Step    Step
	Signing signing.Reason
	// Proving is set while a worker has its proof.
	Proving bool
}

// Datasets reads those of some identities, sorted by id. It needs a transaction with one snapshot, or with locks.
func Datasets(ctx context.Context, q store.Querier, ids []wire.NodeID) ([]Dataset, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	all, e1 := store.Query[Dataset](ctx, q, statement("datasets"), ids).Into(func(h *Dataset) []any {
		o := &h.Options
		return append([]any{&h.Node}, h.columns(&h.Finished, &h.Reinitialize, &h.UnavailableReason, &h.FullUnits,
			&h.Bound, &h.ATXUnits, &o.Units, &h.DefaultUnits, &o.Placement, &o.Shrink, &o.Deletable,
			&h.Step, &h.Signing, &h.Proving)...)
	}).All()
	copies, e2 := byNode(ctx, q, "copies", ids, func(c *Copy) []any {
		return append([]any{&c.ID}, c.columns(&c.Invalid, &c.Flaw, &c.Bytes, &c.Extent, &c.Origin,
			&c.Verified, &c.Due, &c.Failure, &c.Wrong, &c.Unprovable, &c.Preferred, &c.Used)...)
	})
	changes, e3 := byNode(ctx, q, "changes", ids, func(c *CopyTask) []any {
		return []any{
			&c.ID, &c.Kind, &c.Units, &c.Target.Disk, &c.Target.Place, &c.Target.Dir, &c.Source.Disk,
			&c.Source.Dir, &c.Deletable, &c.Done, &c.Running, &c.Failed, &c.Ended,
		}
	})
	for i := range all {
		all[i].Copies = copies[all[i].Node]
		all[i].Tasks = changes[all[i].Node]
	}
	return all, cmp.Or(e1, e2, e3)
}

// byNode groups the rows of a statement by their first column.
func byNode[T any](
	ctx context.Context, q store.Querier, name string, ids []wire.NodeID, columns func(*T) []any,
) (map[wire.NodeID][]T, error) {
	type row struct {
		node  wire.NodeID
		value T
	}
	rows, err := store.Query[row](ctx, q, statement(name), ids).Into(func(r *row) []any {
		return append([]any{&r.node}, columns(&r.value)...)
	}).All()
	groups := make(map[wire.NodeID][]T)
	for i := range rows {
		groups[rows[i].node] = append(groups[rows[i].node], rows[i].value)
	}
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

// OnDisk reads the identities that have a copy on the disk with a name, or expect their data there.
func OnDisk(ctx context.Context, q store.Querier, name string) ([]wire.NodeID, error) {
	return store.Query[wire.NodeID](ctx, q, statement("on_disk"), name).All()
}
