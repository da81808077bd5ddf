package inventorytest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// randomWritableDisk returns a disk on which an operator can make copies; -1 if the chosen one is none.
func (s *sequence) randomWritableDisk() int {
	if disk := s.IntN(Disks); !s.hardware.Unplugged[disk] && !s.hardware.Full[disk] {
		return disk
	}
	return -1
}

func (s *sequence) randomFolder() Folder {
	all := s.Folders()
	return all[s.IntN(len(all))]
}

// copyTo copies a directory: whole, up to some file, or with zeros from there on.
func (s *sequence) copyTo(f Folder, disk int) {
	f.Disk = disk
	f.Name = s.uniqueName()
	if s.IntN(2) == 0 { // the node could have written it there
		f.Name = fmt.Sprint(f.Node, "-", 100+s.names)
	}
	rest := []File{Good, Good, Absent, Wrong}[s.IntN(4)]
	for k := s.IntN(int(f.Units * FilesPerUnit)); k < len(f.Files) && rest != Good; k++ {
		if f.Files[k] != Absent {
			f.Files[k] = rest
		}
	}
	s.note([]string{Absent: "partial copy", Good: "copy", Wrong: "holed copy"}[rest], f)
	s.Write(f, withoutRot)
}

func (s *sequence) copy() {
	if disk := s.randomWritableDisk(); disk >= 0 {
		s.copyTo(s.randomFolder(), disk)
	}
}

// clone copies a disk with its secret.
func (s *sequence) clone() {
	from := s.randomFolder().Disk
	to := s.randomWritableDisk()
	if to < 0 || to == from {
		return
	}
	s.note("clone", from, to)
	s.hardware.Secret[to] = s.hardware.Secret[from]
	s.Set(s.hardware)
	for _, f := range s.Folders() {
		if f.Disk == from {
			s.copyTo(f, to)
		}
	}
}

func (s *sequence) corrupt() {
	f := s.randomFolder()
	k := s.IntN(int(f.Units * FilesPerUnit))
	if f.Files[k] == Absent {
		return
	}
	f.Files[k] = []File{Wrong, Wrong, Absent}[s.IntN(3)]
	rot := f.Files[k] == Wrong && s.hardware.Reachable(f.Disk) && s.IntN(2) == 0
	s.note("corrupt", f, rot)
	s.Write(f, rot)
	if rot { // no node can know of it before its next sample
		s.run(plenty, 0)
	}
}

func (s *sequence) toggle(event string, states []bool) {
	at := s.IntN(len(states))
	states[at] = !states[at]
	s.note(event, at, states[at])
	s.Set(s.hardware)
}

func (s *sequence) unplug() { s.toggle("unplug", s.hardware.Unplugged[:]) }
func (s *sequence) fill()   { s.toggle("fill", s.hardware.Full[:]) }
func (s *sequence) kill()   { s.toggle("kill", s.hardware.Killed[:]) }

// mend returns all disks and workers, and resumes halted identities.
func (s *sequence) mend() {
	s.note("return")
	s.hardware = Hardware{Secret: s.hardware.Secret}
	s.Set(s.hardware)
	s.SetSigning(Node(0), signing.NoHistory)
	s.SetSigning(Node(1), signing.NoHistory)
}

func (s *sequence) setDefault() {
	units := 1 + s.Uint32N(MaxUnits)
	s.note("setting", units)
	s.SetDefault(units)
}

func (s *sequence) restore() {
	s.note("restore")
	s.Restore()
	s.SetSigning(Node(s.IntN(2)), signing.OtherSigner)
}

func (s *sequence) export() {
	s.note("export")
	s.SetSigning(Node(2), signing.Exported)
}

func (s *sequence) resize() {
	if _, plans := s.plans(); len(plans) > 0 {
		s.setUnits(plans[s.IntN(len(plans))], 1+s.Uint32N(MaxUnits), s.IntN(3) > 0)
	}
}

// setUnits requests a size. With confirm, it allows the deletion that the node announces, and checks that the announced
// bytes are really on the disk.
func (s *sequence) setUnits(p *inventory.Plan, units uint32, confirm bool) {
	o := contract.IdentityOptions{Units: units}
	confirmsShrinking := confirm && p.Complete && p.Used.Reachable
	if confirmsShrinking {
		f := find(s.Folders(), p.Location)
		bytes, deletable := p.Resizing(units)
		o.Shrink = deletable > 0
		o.Deletable = deletable
		if min(bytes, deletable) != f.Beyond(units) {
			s.fail("%d units of %v are said to delete %d bytes", units, f, min(bytes, deletable))
		}
		s.confirmed[f.key()] = o
	}
	s.note("units", p.Observed.Node, o)
	s.Configure(p.Observed.Node, o)
}

func (s *sequence) drain() {
	if farm, _ := s.Status(); len(farm.Disks) > 0 {
		d := farm.Disks[s.IntN(len(farm.Disks))]
		s.note("drain", d.Place, !d.Draining)
		if d.Name != "" {
			isLeft := func(p *inventory.Plan) bool { return !d.Draining && p.Disk == d.Name }
			s.Drain(contract.DrainRequest{Disks: []string{d.Name}, Cancel: d.Draining, Deletions: s.mayDelete(isLeft)})
		}
	}
}

// move sends an identity to a disk or to a worker, or cancels its move.
func (s *sequence) move() {
	place := Place(s.IntN(Disks))
	destination := []string{place.String(), place.Worker, ""}[s.IntN(3)]
	id := Node(s.IntN(Identities))
	s.note("move", id, destination)
	isLeft := func(p *inventory.Plan) bool { return p.Observed.Node == id && !p.Home.Place.Matches(destination) }
	s.Move(contract.MoveRequest{Nodes: []wire.NodeID{id}, Destination: destination, Deletions: s.mayDelete(isLeft)})
}

// mayDelete confirms, half of the time, that the used copies which a move leaves behind are deleted.
func (s *sequence) mayDelete(isLeft func(*inventory.Plan) bool) (deletions []contract.Deletion) {
	if s.IntN(2) == 0 {
		return nil
	}
	_, plans := s.plans()
	for _, p := range plans {
		if p.Used == nil || !p.Used.CanBeHidden() || !isLeft(p) {
			continue
		}
		s.note("delete after move", p.Location)
		old := find(s.Folders(), p.Location)
		s.pruned[old.key()] = true
		deletions = append(deletions, contract.Deletion{Node: p.Observed.Node, Copy: p.Used.ID, Bytes: p.Used.Bytes})
	}
	return deletions
}

// followAdvice does everything at once that one status suggests or allows.
func (s *sequence) followAdvice() {
	farm, plans := s.plans()
	before := s.Folders()
	for _, p := range plans {
		s.followAdviceFor(p, before)
	}
	for i := range farm.Disks {
		d := &farm.Disks[i]
		removable := d.Draining && d.Mounted && farm.Removal(d, plans).Left == 0
		if removable {
			s.wipe(DiskOf(d.Place.String()))
		}
	}
	// A disk with the secret of an earlier disk is a clone. Half of the time, the operator gives it a new secret.
	for disk, secret := range s.hardware.Secret {
		if slices.Index(s.hardware.Secret[:], secret) != disk && s.IntN(2) == 0 {
			s.note("rename clone", disk)
			s.hardware.Secret[disk] = s.uniqueName()
		}
	}
	s.Set(s.hardware)
	s.checkNoLabelLost(before)
	s.run(0, 0)
}

// followAdviceFor does what the plan of one identity suggests or allows.
func (s *sequence) followAdviceFor(p *inventory.Plan, before []Folder) {
	if strings.Contains(p.Change, "recomputes them") && s.IntN(2) == 0 {
		s.confirmComputing(p)
	} else if strings.Contains(p.UnavailableReason+p.Change, "identity initialize") && !mustRename(p) {
		s.note("initialize", p.Observed.Node)
		s.mayCompute[p.Observed.Node] = true
		s.Initialize(p.Observed.Node)
	}
	if strings.Contains(p.Change, "identity units") {
		const confirmShrink = true
		s.setUnits(p, 1+s.Uint32N(MaxUnits), confirmShrink)
	}
	for _, c := range p.Copies {
		switch {
		case c.Need == inventory.Spare && c.Reachable:
			s.note("remove spare copy", c.Location)
			s.Delete(find(before, c.Location))
		case c.IsRedundant() && c.CanBeHidden():
			s.prune(p, c, find(before, c.Location))
		}
		drainAdvised := strings.Contains(p.Change, c.Place) && strings.Contains(p.Change, "drain that disk")
		if drainAdvised && !c.Reachable {
			s.note("drain lost disk", c.Place)
			s.Drain(contract.DrainRequest{Disks: []string{c.Disk}})
		}
	}
}

// confirmComputing repeats the request for a move, and answers its question.
func (s *sequence) confirmComputing(p *inventory.Plan) {
	id := p.Observed.Node
	s.note("confirm computing", id)
	if !strings.Contains(p.Change, "disk drain") {
		s.mayCompute[id] = true
		only := []wire.NodeID{id}
		s.Move(contract.MoveRequest{Nodes: only, Destination: p.Observed.MoveTo, MayCompute: only})
		return
	}
	drain := contract.DrainRequest{Disks: []string{p.Disk}}
	_, plans := s.plans()
	for _, other := range plans {
		if other.Disk == p.Disk {
			drain.MayCompute = append(drain.MayCompute, other.Observed.Node)
			s.mayCompute[other.Observed.Node] = true
		}
	}
	s.Drain(drain)
}

// prune confirms the deletion of a copy. The node deletes it later, if it is spare.
func (s *sequence) prune(p *inventory.Plan, c *inventory.Copy, f Folder) {
	s.note("prune", c.Location)
	s.pruned[f.key()] = true
	s.Prune(contract.PruneRequest{Deletions: []contract.Deletion{{Node: p.Observed.Node, Copy: c.ID, Bytes: c.Bytes}}})
}

func (s *sequence) wipe(disk int) {
	s.note("wipe", disk)
	for _, f := range s.Folders() {
		if f.Disk == disk {
			s.Delete(f)
		}
	}
	s.hardware.Secret[disk] = s.uniqueName()
}

func (s *sequence) checkNoLabelLost(before []Folder) {
	after := s.Folders()
	for _, was := range before {
		for k, file := range was.Files {
			has := func(f Folder) bool { return f.Node == was.Node && f.Files[k] == Good }
			if file == Good && !slices.ContainsFunc(after, has) {
				s.fail("following the advice has lost file %d of %v", k, was)
			}
		}
	}
}
