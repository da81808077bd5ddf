package inventorytest

import (
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The accidents of this file need a certain moment of a move, which single random actions would hardly ever meet.

// planOf returns the plan of an identity.
func (s *sequence) planOf(id wire.NodeID) *inventory.Plan {
	_, plans := s.plans()
	return plans[slices.IndexFunc(plans, func(p *inventory.Plan) bool { return p.Observed.Node == id })]
}

// rests reports whether an identity uses a good copy, and nothing is going to change that.
func (s *sequence) rests(p *inventory.Plan) bool {
	used := find(s.Folders(), p.Location)
	isSound := p.Complete && used.good() && s.hardware.Reachable(used.Disk)
	return isSound && p.Change == "" && p.Work.Kind == ""
}

// soleRestingFolder returns a random directory, and whether it is the only one of a resting identity.
func (s *sequence) soleRestingFolder() (Folder, bool) {
	chosen := s.randomFolder()
	isSecond := func(f Folder) bool { return f.Node == chosen.Node && f != chosen }
	return chosen, !slices.ContainsFunc(s.Folders(), isSecond) && s.rests(s.planOf(chosen.Node))
}

// beginMove sends a resting identity with one directory to another disk. It returns that directory.
func (s *sequence) beginMove() (old Folder, begun bool) {
	s.run(plenty, plenty)
	old, isAlone := s.soleRestingFolder()
	if !isAlone {
		return old, false
	}
	destination := Place((old.Disk + 1 + s.IntN(Disks-1)) % Disks)
	s.note("move", old.Node, destination)
	s.mayCompute[old.Node] = false
	s.Move(contract.MoveRequest{Nodes: []wire.NodeID{old.Node}, Destination: destination.String()})
	return old, true
}

// finishMove is beginMove, but waits for the new directory.
func (s *sequence) finishMove() (old, moved Folder, arrived bool) {
	old, begun := s.beginMove()
	if !begun {
		return old, moved, false
	}
	s.run(plenty, plenty)
	p := s.planOf(old.Node)
	moved = find(s.Folders(), p.Location)
	isOnOtherDisk := s.hardware.Secret[moved.Disk] != s.hardware.Secret[old.Disk]
	return old, moved, isOnOtherDisk && s.rests(p)
}

// whileAway lets the node work and prove while a disk is unplugged or a worker is killed, and again afterwards.
func (s *sequence) whileAway(away *bool) {
	for _, isAway := range []bool{true, false} {
		*away = isAway
		s.Set(s.hardware)
		s.settle()
	}
}

// loseSource takes the source of a move away for a while.
func (s *sequence) loseSource() {
	old, begun := s.beginMove()
	if !begun {
		return
	}
	s.note("lose source", old)
	if s.IntN(2) == 0 {
		s.whileAway(&s.hardware.Unplugged[old.Disk])
	} else {
		s.whileAway(&s.hardware.Killed[WorkerOf(old.Disk)])
	}
	if s.planOf(old.Node).AwaitsSource {
		s.fail("the move of %v does not continue", old)
	}
}

// loseNewWorker makes an identity prove with the copy that it has left.
func (s *sequence) loseNewWorker() {
	old, moved, arrived := s.finishMove()
	if !arrived {
		return
	}
	s.note("lose new worker", moved)
	if WorkerOf(moved.Disk) == WorkerOf(old.Disk) {
		s.whileAway(&s.hardware.Unplugged[moved.Disk])
	} else {
		s.whileAway(&s.hardware.Killed[WorkerOf(moved.Disk)])
	}
	if DiskOf(s.planOf(old.Node).Place) != moved.Disk {
		s.fail("the move to %v was undone", moved)
	}
}

// flipBit spoils one bit of the old or the new copy. The old one must still be deleted, and the new one must be good.
func (s *sequence) flipBit() {
	old, moved, arrived := s.finishMove()
	if !arrived || s.hardware.Full[old.Disk] {
		return
	}
	p := s.planOf(old.Node)
	i := slices.IndexFunc(p.Copies, func(c *inventory.Copy) bool {
		return c.IsRedundant() && c.Reachable && DiskOf(c.Place) == old.Disk
	})
	if i < 0 {
		return
	}
	spoiled := []Folder{old, moved}[s.IntN(2)]
	s.note("flip bit", spoiled)
	s.FlipBit(spoiled, s.IntN(int(old.Units*FilesPerUnit)))
	s.prune(p, p.Copies[i], old)
	s.run(plenty, plenty)
	all := s.Folders()
	if find(all, p.Copies[i].Location).Name != "" || find(all, p.Location) != moved {
		s.fail("one wrong bit has stopped the deletion of %v, or was not repaired", old)
	}
}
