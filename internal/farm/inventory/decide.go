package inventory

import (
	"cmp"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Farm is the disks of all workers at a time.
type Farm struct {
	Disks []read.Disk
	Now   time.Time
	// Unit is the size of a unit in bytes.
	Unit uint64
}

// Copy is a copy with the verdict on it.
type Copy struct {
	*read.Copy
	On *read.Disk
	// Reachable is set if a running worker can read it.
	Reachable bool
	// Needed is why it must not be deleted; empty if it is spare.
	NeededBecause string
}

// Plan is the decision for one identity.
type Plan struct {
	// Dataset is what it follows from.
	Observed *read.Dataset
	// Choice replaces that of the holding. Home is its disk, and Used its copy; each may be nil.
	read.Choice
	Home   *read.Disk
	Used   *Copy
	Copies []*Copy
	// Work is the task that is to be open. Copied is set if its worker has the source, or a move has its copy.
	Work      read.Work
	ByCopying bool
	// Change describes how the data changes, or what that waits for.
	Change string
	// Unconfirmed are the bytes beyond the requested size, if no confirmation covers them.
	Unconfirmed uint64
	// Undecided is set while an operator has to choose the size.
	Undecided bool
	// Spent is set if a confirmation is to be discarded: it was for labels that are gone, or for another copy.
	ConfirmationSpent bool

	farm *Farm
	// requested is set if Work only continues the initialization that the identity submits itself.
	requested bool
	// unknown is set while the inventory lacks the disk with the data.
	unknown bool
}

// Decide returns the plan for an identity. It changes none of its inputs.
func (f *Farm) Decide(h *read.Dataset) *Plan {
	p := &Plan{Observed: h, Choice: h.Choice, Home: read.DiskAt(f.Disks, h.Location), farm: f}
	for i := range h.Copies {
		// A disk may be newer than the list.
		on := cmp.Or(read.DiskAt(f.Disks, h.Copies[i].Location), new(read.Disk))
		p.Copies = append(p.Copies, &Copy{Copy: &h.Copies[i], On: on, Reachable: f.reachable(on)})
	}
	if h.Node != (wire.NodeID{}) {
		p.choose()
		p.plan()
	}
	for _, c := range p.Copies {
		c.NeededBecause = p.need(c)
	}
	return p
}

func (f *Farm) reachable(d *read.Disk) bool {
	return d.Available() && f.Now.Sub(d.Seen) < contract.WorkerTimeout
}

func (f *Farm) bytes(units uint32) uint64 { return uint64(units) * f.Unit }

// best returns the copy with the highest rank among those that qualify, and of equal ones the oldest; nil if none does.
func (p *Plan) best(qualifies func(*Copy) bool, rank func(*Copy) []int64) (best *Copy) {
	for _, c := range p.Copies {
		if qualifies(c) && (best == nil || slices.Compare(rank(c), rank(best)) > 0) {
			best = c
		}
	}
	return best
}

// largest is best by the number of labels.
func (p *Plan) largest(qualifies func(*Copy) bool) *Copy {
	return p.best(qualifies, func(c *Copy) []int64 { return []int64{int64(p.Stored(c))} })
}

func flag(set bool) int64 {
	if set {
		return 1
	}
	return 0
}

// Init returns the identity's open initialization, or the zero value.
func (p *Plan) OpenInit() read.CopyTask {
	for _, t := range p.Observed.Tasks {
		if t.Kind == contract.PostInit && t.Ended == nil {
			return t
		}
	}
	return read.CopyTask{}
}

// Stored returns the bytes of a copy's labels. The heartbeat of a task that writes them is newer than a scan.
func (p *Plan) Stored(c *Copy) uint64 {
	if t := p.OpenInit(); t.Running && t.Target.Covers(c.Location) {
		return max(c.Bytes, min(t.Done*post.LabelSize, p.farm.bytes(t.Units)))
	}
	return c.Bytes
}

// sound reports whether a copy is complete, and nothing is known against it.
func (c *Copy) sound() bool { return c.Complete && c.Failure == "" }

// sibling reports whether a copy is another one of the chosen labels.
func (p *Plan) sibling(c *Copy) bool {
	return c != p.Used && !c.Invalid && c.Commitment == p.Commitment
}
