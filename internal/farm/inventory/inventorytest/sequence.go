package inventorytest

import (
	"fmt"
	"math/rand/v2"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm"
	"github.com/smeshery/smeshery/internal/farm/inventory"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// plenty is more tasks and files than a farm can need.
const plenty = 200

// withoutRot is the argument of World.Write for a change that a scan can notice.
const withoutRot = false

// Events counts what has happened in sequences, so that a test can show that it has checked something.
type Events map[string]int

type sequence struct {
	World
	*rand.Rand
	tb       testing.TB
	events   Events
	log      []string
	hardware Hardware
	// confirmed has the last answer to a question about deleting, by directory.
	confirmed map[string]contract.IdentityOptions
	// pruned has the directories whose deletion was confirmed.
	pruned map[string]bool
	// mayCompute has the identities for which the operator has confirmed that lost labels are computed.
	mayCompute map[wire.NodeID]bool
	names      int
}

// Run runs the sequence of a seed on a world without data.
func Run(tb testing.TB, w World, seed uint64, events Events) {
	s := &sequence{
		World: w, Rand: rand.New(rand.NewPCG(seed, 19)), tb: tb, events: events,
		log:        []string{fmt.Sprint("seed ", seed)},
		confirmed:  make(map[string]contract.IdentityOptions),
		pruned:     make(map[string]bool),
		mayCompute: make(map[wire.NodeID]bool),
	}
	for disk := range Disks {
		s.hardware.Secret[disk] = s.uniqueName()
	}
	s.Set(s.hardware)
	for n := range Identities {
		f := Folder{Disk: s.IntN(Disks), Name: Node(n).String(), Node: Node(n), Units: 1 + s.Uint32N(MaxUnits-1)}
		for k := range f.Units * FilesPerUnit {
			f.Files[k] = Good
		}
		s.Write(f, withoutRot)
	}
	s.settle()
	// An action that is listed several times is chosen more often.
	actions := []func(){
		s.copy, s.copy, s.clone, s.corrupt, s.corrupt, s.unplug, s.unplug, s.fill, s.kill, s.mend,
		s.resize, s.resize, s.resize, s.setDefault, s.drain, s.drain, s.drain, s.move, s.move,
		s.restore, s.export, s.loseSource, s.flipBit, s.loseNewWorker, s.recycle, s.restoreDump,
	}
	for range 20 {
		actions[s.IntN(len(actions))]()
		if s.IntN(3) == 0 {
			s.settle()
		} else {
			s.run(s.IntN(4), s.IntN(4))
		}
		if s.IntN(2) == 0 {
			s.followAdvice()
		}
	}
	s.mend()
	s.settle()
	s.finishAllWork()
	s.settle()
}

func (s *sequence) uniqueName() string {
	s.names++
	return fmt.Sprintf("name-%012d", s.names)
}

func (s *sequence) note(event string, details ...any) {
	s.events[event]++
	s.log = append(s.log, fmt.Sprint(event, " ", details))
}

func (s *sequence) fail(format string, args ...any) {
	_, plans := s.plans()
	for _, p := range plans {
		s.log = append(s.log, fmt.Sprintf("%+v %+v %q\n\t%+v", p.Choice, p.Work, p.Change, p.Observed.Tasks))
		for _, c := range p.Copies {
			s.log = append(s.log, fmt.Sprintf("\t%+v drained:%v", *c.Copy, c.On.Draining))
		}
	}
	s.tb.Fatalf("%s\n%v\n%+v\n%s", strings.Join(s.log, "\n"), s.Folders(), s.hardware, fmt.Sprintf(format, args...))
}

func (s *sequence) plans() (*inventory.Farm, []*inventory.Plan) {
	farm, datasets := s.Status()
	return farm, slicesx.Map(datasets, farm.Decide)
}

// find returns the directory at a location, or the zero value.
func find(all []Folder, at farm.Location) Folder {
	for _, f := range all {
		if Place(f.Disk).String() == at.Place && f.Name == path.Base(at.Dir) {
			return f
		}
	}
	return Folder{}
}

func (f *Folder) good() bool { return f.Units > 0 && f.Count(Good) == int(f.Units*FilesPerUnit) }

func (f *Folder) key() string { return fmt.Sprint(f.Disk, f.Name) }

// run lets the node work, and checks what it has deleted and computed.
func (s *sequence) run(tasks, files int) {
	before := s.Folders()
	s.log = append(s.log, fmt.Sprint("run ", tasks, files))
	s.Run(0, 0)
	_, plans := s.plans()
	computed := s.Run(tasks, files)
	after := s.Folders()
	for _, was := range before {
		is := find(after, farm.Location{Place: Place(was.Disk).String(), Dir: was.Name})
		if is.Name == "" && s.pruned[was.key()] {
			s.checkPruned(was, before, after)
			continue
		}
		allowed := s.confirmed[was.key()]
		for k, file := range was.Files {
			if file != Good || is.Files[k] == Good {
				continue
			}
			if allowed.Deletable < FileSize || k < int(allowed.Units*FilesPerUnit) {
				s.fail("file %d of %v is lost without a confirmation", k, was)
			}
			allowed.Deletable -= FileSize
			s.confirmed[was.key()] = allowed
			s.events["deleted file"]++
		}
	}
	for _, c := range computed {
		s.events["computed file"]++
		s.checkComputed(c, plans, before, after)
		s.checkConfirmed(c, before)
	}
}

// checkPruned fails unless a remaining directory had each good file of a deleted one. A confirmed shrink may have
// deleted that file since.
func (s *sequence) checkPruned(deleted Folder, before, after []Folder) {
	s.events["pruned copy"]++
	remains := func(f Folder) bool {
		return slices.ContainsFunc(after, func(is Folder) bool { return is.key() == f.key() })
	}
	for k, file := range deleted.Files {
		hasFile := func(f Folder) bool { return f.Node == deleted.Node && f.Files[k] == Good && remains(f) }
		if file == Good && !slices.ContainsFunc(slices.Concat(before, after), hasFile) {
			s.fail("file %d of %v was pruned, and no other copy has it", k, deleted)
		}
	}
}

// checkComputed fails if a worker has computed a file although a verified copy had all labels. The sample of a
// third worker, whose copy has never proved, verifies nothing.
func (s *sequence) checkComputed(made Computed, plans []*inventory.Plan, before, after []Folder) {
	var size uint32
	for _, f := range slices.Concat(before, after) {
		if f.Node == made.Node && WorkerOf(f.Disk) == made.Worker {
			size = max(size, f.Units, f.Growing)
		}
	}
	for _, p := range plans {
		for _, c := range p.Copies {
			f := find(before, c.Location)
			hasTheLabels := f.Node == made.Node && f.good() && f.Units >= size
			isOnHome := c.On.Place.Worker == contract.ParsePlace(p.Place).Worker
			isBelieved := c.HasProved || isOnHome && !isContested(p, made.Worker)
			knownGood := c.Verified != nil && c.Reachable && isBelieved
			if hasTheLabels && knownGood {
				s.fail("%+v was computed, although %v is verified", made, f)
			}
		}
	}
}

// isContested reports whether another worker makes a trial proof. If it wins, the unproved copies of the home become
// claims, for which no growth waits (docs/design/storage.md).
func isContested(p *inventory.Plan, worker int) bool {
	return slices.ContainsFunc(p.Trials, func(at farm.Location) bool {
		disk := DiskOf(at.Place)
		return disk < Disks && WorkerOf(disk) == worker && worker != WorkerOf(DiskOf(p.Place))
	})
}

// checkConfirmed fails if a worker has computed the data of an identity anew, and the operator has not confirmed that.
func (s *sequence) checkConfirmed(made Computed, before []Folder) {
	isAtHand := func(f Folder) bool { return f.Node == made.Node && s.hardware.Reachable(f.Disk) }
	if !slices.ContainsFunc(before, isAtHand) && !s.mayCompute[made.Node] {
		s.fail("%+v was computed without a confirmation", made)
	}
}

// settle lets the node finish its work. Then each identity with a good copy must prove.
func (s *sequence) settle() {
	s.run(plenty, plenty)
	all := s.Folders()
	for n := range Identities {
		id := Node(n)
		usable := func(f Folder) bool { return f.Node == id && f.good() && s.hardware.Reachable(f.Disk) }
		if !slices.ContainsFunc(all, usable) {
			continue
		}
		// An identity repeats a proof that has failed, and each damaged copy may fail once.
		proved := slices.ContainsFunc(all, func(f Folder) bool { return f.Node == id && s.Prove(id) })
		s.events["proof"]++
		if !proved {
			s.fail("%s has a good copy, and does not prove", id)
		}
	}
}
