package farm

import (
	"cmp"

	"github.com/smeshery/smeshery/pkg/wire"
)

// Priority orders initializations. The lowest value goes first.
type Priority int

// The priorities of initializations.
const (
	PriorityLostData Priority = iota
	PriorityMoveOrShrink
	PriorityNewLabels
)

// Request is an open initialization, which creates, resizes or moves the data of an identity.
type Request struct {
	// Task is its id in the queue; 0 in a dry run.
	Task  int64
	Node  wire.NodeID
	Units uint32
	// Placement and Schedule are the identity's options, and Dir is a requested directory. Empty is any.
	Placement, Schedule, Dir string
	// IsRecovery is set if the data replaces lost data. A placement chooses only the first disk, which may be the very
	// disk that has died.
	IsRecovery bool
	// MoveTo is as in Dataset. A move makes no new copy on the workers in Avoid, whose copies have failed to prove.
	MoveTo string
	Avoid  []string
	// PlacedOn is as in Dataset. ReturnedBy has the workers that have given the task back, the latest last.
	PlacedOn   string
	ReturnedBy []string

	// At is where the identity's data is, and Target is where the task has begun to write. Reserved are the units that
	// already count on the disk that gets the labels.
	At, Target Location
	Reserved   uint32
	// SourceDisk supplies the labels; empty if they are computed.
	SourceDisk string

	// DataUnits is the size of the present data. Finished is set if that data was complete once.
	DataUnits          uint32
	Complete, Finished bool
}

// Priority returns the priority of the request.
func (r *Request) Priority() Priority {
	switch {
	case r.Finished && !r.Complete:
		return PriorityLostData
	case r.Complete && r.Units <= r.DataUnits:
		return PriorityMoveOrShrink
	default:
		return PriorityNewLabels
	}
}

// destination returns the workers or disks to which an operator has restricted a new copy. from is nil for new data.
func (r *Request) destination(from *Disk) string {
	switch {
	case from != nil:
		return cmp.Or(r.MoveTo, from.DrainTo)
	case r.IsRecovery, r.MoveTo != "":
		return r.MoveTo
	default:
		return r.Placement
	}
}

// Obstacle is why a request has no disk.
type Obstacle string

// The obstacles. All but NoSpace concern a disk that has enough free space.
const (
	NoSpace Obstacle = "no_space"
	// SystemDisk: the disk holds the operating system, and gets labels only if an operator names it.
	SystemDisk Obstacle = "system_disk"
	// SameDevice: the disk is on the physical device that is being drained.
	SameDevice Obstacle = "same_device"
	ReadOnly   Obstacle = "read_only"
)

// Placement is the decision for one request.
type Placement struct {
	// Disk and Place name the disk that gets the labels, or the disk that the obstacle concerns.
	Disk, Place string
	// Units are the units that the request adds to that disk.
	Units uint32
	// Obstacle is empty if the request has a disk.
	Obstacle Obstacle
}

// Location returns the location of the placement's disk.
func (p *Placement) Location() Location { return Location{Disk: p.Disk, Place: p.Place} }

// HasDisk reports whether the request can be started.
func (p *Placement) HasDisk() bool { return p.Disk != "" && p.Obstacle == "" }
