package inventory

import (
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Farm is the disks of all workers at a time.
type Farm struct {
	Disks []farm.Disk
	Now   time.Time
	// Unit is the size of a unit in bytes.
	Unit uint64
	// Epoch is the time between two proofs of an identity.
	Epoch time.Duration
}

// Plan is the decision for one identity.
type Plan struct {
	// Observed is the input of the decision.
	Observed *farm.Dataset
	// Choice describes the data that the identity uses from now on. It replaces Observed.Choice.
	farm.Choice
	// Home is the disk of the choice; nil if the data has no known disk.
	Home *farm.Disk
	// Used is the chosen copy; nil if there is none.
	Used *Copy
	// Copies are all copies of the identity, the oldest first.
	Copies []*Copy
	// Rivals are the copies that keep a smaller copy with another commitment from making the first proof.
	Rivals []*Copy
	// AwaitsRival is set if the used copy must not prove, because a copy with another commitment has more labels.
	AwaitsRival bool

	// Work is the task that should be open; the zero value if there is nothing to do.
	Work farm.Work
	// Suspects are those of the source, if Work is a repair that compares two copies.
	Suspects []uint64
	// Trials are the copies that should make a trial proof, at most one on each worker.
	Trials []farm.Location
	// ByCopying is set if no labels must be computed: the worker can copy them, or a move has its new copy already.
	ByCopying bool
	// AwaitsSource is set if no worker may take the work of a move, because it would compute labels unconfirmed.
	AwaitsSource bool
	// Change tells operators how the data changes, or what the change waits for.
	Change string

	// Unconfirmed are the bytes beyond the requested size, if no confirmation allows deleting them.
	Unconfirmed uint64
	// Undecided is set while an operator has to choose the size.
	Undecided bool
	// ConfirmationSpent is set if the operator's confirmation of a shrink must be discarded.
	ConfirmationSpent bool
	// MoveEnded is set if the data is where an operator has moved it.
	MoveEnded bool
	// Adopts is set if the used copy must be stored as adopted.
	Adopts bool

	// Verifying is the unused copy without which the used copy is verified now; nil if there is none. If a verification
	// is open and must end, VerificationFailure may say why it has failed.
	Verifying           *Copy
	VerificationFailure string

	farm *Farm
	// contenders are the copies that can be the largest rival of another.
	contenders []*Copy
	// submitsNoNewTask is set if Work keeps an open initialization going, but must not start a new task. The identity
	// submits that initialization itself.
	submitsNoNewTask bool
	// awaitsScan is set while no scan has listed the copies on the home, so that the last choice stands.
	awaitsScan bool
}

// Decide returns the plan for an identity. It changes none of its inputs.
func (f *Farm) Decide(observed *farm.Dataset) *Plan {
	p := &Plan{
		Observed: observed,
		Choice:   observed.Choice,
		Home:     farm.DiskAt(f.Disks, observed.Location),
		farm:     f,
	}
	for i := range observed.Copies {
		p.Copies = append(p.Copies, f.withDisk(&observed.Copies[i]))
	}
	p.markLeaving()
	ownerKnown := !wire.IsZero(observed.Node)
	if ownerKnown {
		p.contenders = p.findContenders()
		p.Rivals = p.findRivals()
		p.chooseCopy()
		p.chooseWork()
		p.chooseTrials()
		p.explainFallback()
		p.MoveEnded = p.hasMoveEnded()
		p.Adopts = p.hasEarnedAdoption()
	}
	for _, c := range p.Copies {
		c.Need, c.NeededBecause = p.needOf(c)
	}
	p.chooseComparison()
	p.chooseVerification()
	return p
}

func (f *Farm) withDisk(row *farm.Copy) *Copy {
	disk := farm.DiskAt(f.Disks, row.Location)
	// The disk was announced after the disks were read, or is known only at another place, where it may be a clone that
	// lacks this copy. Both count as unavailable.
	if disk == nil || disk.Place != contract.ParsePlace(row.Place) {
		disk = new(farm.Disk)
	}
	return &Copy{Copy: row, On: disk, Reachable: f.isReachable(disk)}
}

// isReachable reports whether a running worker can read a disk. The disk may be nil.
func (f *Farm) isReachable(disk *farm.Disk) bool {
	return disk.Available() && f.isServed(disk)
}

// isServed reports whether the worker that has announced a disk still runs.
func (f *Farm) isServed(disk *farm.Disk) bool { return disk.IsServedAt(f.Now) }

func (f *Farm) bytes(units uint32) uint64 { return uint64(units) * f.Unit }

// OpenInit returns the identity's waiting or running initialization, or the zero value.
func (p *Plan) OpenInit() farm.CopyTask {
	for _, task := range p.Observed.Tasks {
		if task.Kind == contract.PostInit && task.Ended == nil {
			return task
		}
	}
	return farm.CopyTask{}
}

func (p *Plan) hasCommitment() bool { return !wire.IsZero(p.Commitment) }

// hasBegun reports whether any labels of the identity were ever written.
func (p *Plan) hasBegun() bool { return p.hasCommitment() || p.OpenInit().Done > 0 }

// hasChosenDisk reports whether a disk has been chosen for the data.
func (p *Plan) hasChosenDisk() bool { return p.Disk != "" }

// isLeavingHome reports whether the data moves to another disk.
func (p *Plan) isLeavingHome() bool { return p.Home.MustBeLeft(p.Observed.MoveTo) }

func (p *Plan) hasWork() bool { return p.Work.Kind != "" }
