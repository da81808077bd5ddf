package inventorytest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/pkg/wire"
)

// maxRounds is how often the operator follows the advice. Some of the operator's answers are random, and some advice
// appears only after other advice was followed.
const maxRounds = 30

// finishAllWork requires that each state of a sound farm has a next step.
func (s *sequence) finishAllWork() {
	for range maxRounds {
		s.followAdvice()
		s.unblockIdentities()
		s.unblockDrains()
		s.run(plenty, plenty)
		if s.unfinishedWork() == "" {
			return
		}
	}
	s.fail("following the advice does not finish this: %s", s.unfinishedWork())
}

// unfinishedWork describes something that was requested and is not done; empty if there is nothing.
func (s *sequence) unfinishedWork() string {
	planner, plans := s.plans()
	for _, p := range plans {
		if what := unfinishedWorkOf(p); what != "" {
			return fmt.Sprintf("the %s of %s", what, p.Observed.Node)
		}
	}
	for i := range planner.Disks {
		if d := &planner.Disks[i]; d.Draining && d.Mounted {
			return fmt.Sprintf("the drain of %s: %+v", d.Place, planner.Removal(d, plans))
		}
	}
	return ""
}

func unfinishedWorkOf(p *inventory.Plan) string {
	isReal := func(at farm.Location) bool { return DiskOf(at.Place) < Disks }
	awaitsDeletion := func(c *inventory.Copy) bool {
		return c.Deletable > 0 && c.IsRedundant() && c.Reachable && isReal(c.Location)
	}
	switch {
	case wire.IsZero(p.Commitment):
		return "" // the identity itself asks for data of which nothing is known, and a World runs no identities
	case p.Observed.MoveTo != "":
		return "move"
	case !p.Complete && !p.Observed.Signing.State().Works():
		return "" // a retired identity needs no data
	case !p.Complete:
		return "initialization"
	case p.Work.Kind != "":
		return p.Work.Kind.String()
	case slices.ContainsFunc(p.Trials, isReal):
		return "trial"
	case slices.ContainsFunc(p.Copies, awaitsDeletion):
		return "deletion"
	default:
		return ""
	}
}

// unblockIdentities follows the advice that takes back a request, or needs the hands of the operator.
func (s *sequence) unblockIdentities() {
	_, plans := s.plans()
	for _, p := range plans {
		if strings.Contains(p.Change, "identity move --cancel") {
			s.note("cancel move", p.Observed.Node)
			s.Move(contract.MoveRequest{Nodes: []wire.NodeID{p.Observed.Node}})
		}
		if mustRename(p) {
			s.moveByHand(find(s.Folders(), p.Location), DiskOf(p.Place))
			s.run(0, 0)
			s.Initialize(p.Observed.Node)
		}
	}
}

func mustRename(p *inventory.Plan) bool { return strings.Contains(p.Change, "rename that directory") }

// unblockDrains does the same for the disks.
func (s *sequence) unblockDrains() {
	planner, plans := s.plans()
	free := slices.IndexFunc(planner.Disks, func(d farm.Disk) bool {
		return d.Writable() && DiskOf(d.Place.String()) < Disks
	})
	for i := range planner.Disks {
		d := &planner.Disks[i]
		if !d.Draining || !d.Mounted {
			continue
		}
		if free < 0 { // the status asks for free space, and the planner has no empty bay
			s.note("cancel drain", d.Place)
			s.Drain(contract.DrainRequest{Disks: []string{d.Name}, Cancel: true})
			return
		}
		if obstacle := planner.Removal(d, plans).Obstacle; strings.Contains(obstacle, "by hand") {
			from := farm.Location{Place: d.Place.String(), Dir: strings.Fields(obstacle)[0]}
			s.moveByHand(find(s.Folders(), from), DiskOf(planner.Disks[free].Place.String()))
		}
	}
}

func (s *sequence) moveByHand(f Folder, disk int) {
	s.note("move by hand", f, disk)
	moved := f
	moved.Disk = disk
	moved.Name = s.uniqueName()
	s.Write(moved, withoutRot)
	s.Delete(f)
}
