package inventorytest

import (
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/pkg/wire"
)

// In the accidents of this file, something that an operator has discarded is still there: a copy, or a confirmation.

// recycle empties a disk while another disk has a copy in its recycle bin, and then empties that bin.
func (s *sequence) recycle() {
	s.settle()
	old, isAlone := s.soleRestingFolder()
	bin := old
	bin.Disk = s.randomWritableDisk()
	if !isAlone || bin.Disk < 0 || s.hardware.Secret[bin.Disk] == s.hardware.Secret[old.Disk] {
		return
	}
	bin.Name = "#recycle-" + s.uniqueName()
	s.note("recycle bin", bin)
	s.Write(bin, withoutRot)
	s.run(plenty, plenty)

	p := s.planOf(old.Node)
	s.pruned[old.key()] = true
	deletions := []contract.Deletion{{Node: old.Node, Copy: p.Used.ID, Bytes: p.Used.Bytes}}
	destination := Place(bin.Disk).String()
	if s.IntN(2) == 0 {
		s.Move(contract.MoveRequest{Nodes: []wire.NodeID{old.Node}, Destination: destination, Deletions: deletions})
	} else {
		s.Drain(contract.DrainRequest{Disks: []string{p.Disk}, Destination: destination, Deletions: deletions})
	}
	if s.IntN(2) == 0 { // the identity proves with the copy in the bin meanwhile
		s.whileAway(&s.hardware.Unplugged[old.Disk])
	}
	s.settle()
	s.Delete(bin)
	s.checkNoLabelLost([]Folder{old})
	s.run(0, 0)
}

// restoreDump restores a dump whose confirmations were withdrawn after it was made.
func (s *sequence) restoreDump() {
	s.run(0, 0)
	_, plans := s.plans()
	p := plans[s.IntN(len(plans))]
	if !p.Complete {
		return
	}
	s.note("restore dump", p.Observed.Node)
	s.Configure(p.Observed.Node, contract.IdentityOptions{Units: 1, Shrink: true, Deletable: MaxUnits * Unit})
	s.Prune(pruneAll(p, func(c *inventory.Copy) uint64 { return c.Bytes }))
	restore := s.Dump()
	s.Configure(p.Observed.Node, contract.IdentityOptions{Units: p.Units})
	s.Prune(pruneAll(p, func(*inventory.Copy) uint64 { return 0 }))

	restore()
	clear(s.confirmed)
	clear(s.pruned)
	s.run(plenty, plenty)
}

// pruneAll returns a request that confirms some bytes of each redundant copy of an identity.
func pruneAll(p *inventory.Plan, bytes func(*inventory.Copy) uint64) (r contract.PruneRequest) {
	for _, c := range p.Copies {
		if c.IsRedundant() && c.CanBeHidden() {
			r.Deletions = append(r.Deletions, contract.Deletion{Node: p.Observed.Node, Copy: c.ID, Bytes: bytes(c)})
		}
	}
	return r
}
