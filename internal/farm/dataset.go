package farm

import (
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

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
	// Units is the size of a PostInit. Without a Target, Place chooses its disk.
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
	// HasWorked is set if the identity has ever worked on this node. IsStopped is set while its smeshing is stopped.
	HasWorked, IsStopped bool
	Signing              signing.Reason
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

// DiskNames returns the disks of the identity's choice, its copies, its tasks and its last move. It may repeat them.
func (d *Dataset) DiskNames() []string {
	names := []string{d.Disk, d.MovedTo}
	for i := range d.Copies {
		names = append(names, d.Copies[i].Disk)
	}
	for i := range d.Tasks {
		names = append(names, d.Tasks[i].Target.Disk, d.Tasks[i].Source.Disk)
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "" })
}
