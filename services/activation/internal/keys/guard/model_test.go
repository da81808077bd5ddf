package guard

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

var (
	schedules = flag.Uint64("schedules", 200, "how many schedules the test of the model generates")
	firstSeed = flag.Uint64("first-schedule", 0, "the seed of the first one")
)

// The schedules that no design can make safe, by their names in docs/concepts/signing.md. The model generates them,
// too, but does not take the step that would complete one.
const (
	unsafeClock    = "The clock goes back with both records"
	unsafeSnapshot = "A snapshot undoes a move"
	unsafeSilent   = "A key is copied from a node that has been silent"
	unsafeHidden   = "The network hides an ATX"
	unsafeReplica  = "A restore undoes a move that a replica has missed"
)

// world is an identity, two machines on which it may be, and a network that keeps every signature that left them.
type world struct {
	t        *testing.T
	rand     *rand.Rand
	clock    *layerClock
	machines [2]*machine
	log      []string

	// apart is set if each replica has a journal of its own.
	apart bool
	// requested has all ATXs, signed or not, after a zero one. successors has the signed ones by their predecessors.
	requested  []signing.SignATXv1
	successors map[wire.ATXID]wire.ATXID
	last       signing.SignATXv1

	network []signing.Request
	signed  map[signing.Slot]wire.Hash32
	twice   error
	exports []signing.Record

	// latest is the highest layer that the clock has shown, and lost what that was when signatures were last lost.
	latest, lost uint32
	// moves counts exports, copies and confirmations. manual is set once an operator may be needed.
	moves  int
	manual bool
}

// machine is a node with what its operator knows of it.
type machine struct {
	*node
	name      string
	processes [2]*Guard
	// followed has the moves that each replica's journal knows.
	followed [2]int
	// used is set while it has the key; left after an export, until the next confirmation.
	used, left bool
	// twin is set if it has no complete history, and no confirmation, while the other machine is used.
	twin bool
	// synced is set once it has received the network's signatures up to received.
	synced   bool
	received int
	// stale is set while its peers lack those signatures. The node is synced with them, but has no witness.
	stale bool
	// listens is set from a confirmation that has made the identity listen, until signatures are lost again.
	listens bool

	dumps    []backup[dump]
	archives []backup[archive]
	// rows and journal are set from a restore of that copy until a process has reconciled the two.
	rows, journal *setback
}

type backup[T any] struct {
	data  T
	moves int
}

type setback struct {
	snapshot bool
	moves    int
}

func newWorld(t *testing.T, nodes [2]*node, seed uint64) *world {
	w := &world{
		t: t, rand: rand.New(rand.NewPCG(seed, 0)), clock: nodes[0].clock, signed: map[signing.Slot]wire.Hash32{},
		apart: seed%2 == 1, requested: make([]signing.SignATXv1, 1), successors: map[wire.ATXID]wire.ATXID{},
	}
	w.clock.layer.Store(8)
	for i, n := range nodes {
		w.machines[i] = &machine{node: n, name: "AB"[i : i+1]}
		w.machines[i].wipe()
	}
	first := w.machines[0]
	first.used = true
	require.NoError(t, first.process().Generated(t.Context(), a))
	w.backUp(first, true, true)
	w.tick()
	w.tick()
	w.sign(first)
	return w
}

// wipe takes a machine out of use for ever, with its backups. It may be set up again as a new one.
func (m *machine) wipe() {
	m.load(dump{}, false)
	require.NoError(m.t, os.RemoveAll(m.dir))
	*m = machine{node: m.node, name: m.name}
}

func (w *world) other(m *machine) *machine {
	if m == w.machines[0] {
		return w.machines[1]
	}
	return w.machines[0]
}

func (w *world) note(format string, args ...any) {
	w.log = append(w.log, fmt.Sprintf("layer %d: ", w.clock.layer.Load())+fmt.Sprintf(format, args...))
}

func (w *world) chance(oneIn int) bool { return w.rand.IntN(oneIn) == 0 }

// avoids marks the places at which a step is left out, because it completes an unsafe schedule.
func (w *world) avoids(schedule string, completes bool) bool {
	if completes {
		w.note("left out: %s", schedule)
	}
	return completes
}

// do has a replica do something, and reports whether it succeeded. The replica may crash at any of its steps, and
// starts if it does not run. Both replicas assume that they hold the lease.
func (w *world) do(m *machine, what string, f func(*Guard) error) bool {
	replica, crashAt := w.rand.IntN(4)/3, w.rand.IntN(80)
	g, starts := m.processes[replica], m.processes[replica] == nil
	if starts && w.apart && replica == 1 {
		g = m.replica().process(keys[0])
	} else if starts {
		g = m.process(keys[0])
	}
	g.failpoint = func(step) error {
		crashAt--
		if crashAt == -1 {
			return errCrash
		}
		return nil
	}
	var err error
	if starts {
		m.processes[replica] = g
		err = w.heal(m, g, false)
	}
	if err == nil {
		err = f(g)
	}
	w.note("%s%d (starts: %t): %s: %v", m.name, replica, starts, what, err)
	if errors.Is(err, errCrash) {
		m.processes[replica] = nil
		m.tear(w.chance(2))
	} else if !errors.Is(err, ErrIncomplete) && !errors.Is(err, ErrOutdated) {
		require.NoError(w.t, err, strings.Join(w.log, "\n"))
	}
	return err == nil
}

func (w *world) heal(m *machine, g *Guard, synced bool) error {
	if err := g.Reconcile(m.t.Context(), synced); err != nil {
		return err
	}
	replica := slices.Index(m.processes[:], g)
	m.followed[replica] = w.moves
	if replica == 0 || !w.apart {
		m.rows, m.journal = nil, nil
	}
	return nil
}

// tear leaves the beginning of a frame.
func (m *machine) tear(does bool) {
	if f, err := os.OpenFile(m.file(), os.O_WRONLY|os.O_APPEND, 0); err == nil {
		if does {
			_, _ = f.Write([]byte{0, 0, 0, 99, 1, 2, 3, 4, 5})
		}
		_ = f.Close()
	}
}

// sign requests what the services would request now, with bytes that differ from time to time.
func (w *world) sign(m *machine) {
	layer, what := wire.LayerID(w.clock.layer.Load()), byte(w.rand.IntN(200))
	epoch := params.Epoch(layer)
	previous := w.last
	if w.chance(3) { // the database may have lost any ATXs
		previous = w.requested[w.rand.IntN(len(w.requested))]
	}
	next := after(previous, epoch, what)
	w.requested = append(w.requested, next)
	var items []Item
	for _, r := range []signing.Request{
		ballot(layer, what), hare(layer, uint32(w.rand.IntN(3)), what), hare(layer-1, uint32(w.rand.IntN(5)), what),
		signing.SignBeaconFollowup{Body: wire.FollowingVotingMessageBody{EpochID: epoch, VotesBitVector: []byte{what}}},
		next,
	} {
		// An active identity waits for a witness only for some time. A listening one relies on the guard.
		isHidden := r.Slot().Kind == signing.SlotATX && !m.synced && !m.listens
		if !w.chance(4) && !w.avoids(unsafeHidden, isHidden) {
			items = append(items, Item{a, r})
		}
	}
	w.do(m, "sign", func(g *Guard) error {
		results, err := g.Sign(w.t.Context(), items)
		for i := range results {
			if results[i].Outcome == Signed {
				w.publish(m, items[i].Request)
			}
		}
		return err
	})
}

func (w *world) publish(m *machine, r signing.Request) {
	s := sighting(r, true)
	w.note("%s signed %v", m.name, s.Slot)
	if before, ok := w.signed[s.Slot]; ok && before != s.Hash && w.twice == nil {
		w.twice = fmt.Errorf("two signatures for %v:\n%s", s.Slot, strings.Join(w.log, "\n"))
	}
	if atx, ok := r.(signing.SignATXv1); ok {
		if before, ok := w.successors[atx.ATX.PrevATXID]; ok && before != atx.ATX.ID() && w.twice == nil {
			w.twice = fmt.Errorf("%v has the predecessor of another ATX:\n%s", s.Slot, strings.Join(w.log, "\n"))
		}
		w.successors[atx.ATX.PrevATXID], w.last = atx.ATX.ID(), atx
	}
	w.signed[s.Slot], w.network = s.Hash, append(w.network, r)
}

// staleLayers is for how long a node has only stale peers, on average.
const staleLayers = 6

// loseNetwork notes that a machine may lack signatures of the network. It may then have only stale peers for a while.
func (w *world) loseNetwork(m *machine) {
	m.synced = false
	m.listens = false
	m.stale = w.chance(2)
}

// tick starts the next layer. A machine that is synced receives ATXs and ballots; hare's messages may be missed.
func (w *world) tick() {
	w.latest = max(w.latest, w.clock.layer.Add(1))
	for _, m := range w.machines {
		if !m.used || w.chance(8) || w.avoids(unsafeSilent, m.twin && w.isSilent()) {
			continue
		}
		m.stale = m.stale && !w.chance(staleLayers)
		if m.stale {
			m.gossip.Evidence = contract.EvidenceAwaited
			w.do(m, "sync with stale peers", func(g *Guard) error { return w.heal(m, g, true) })
			continue
		}
		m.gossip.Evidence = contract.EvidenceFound
		var seen []Sighting
		for _, r := range w.network[m.received:] {
			if kind := r.Slot().Kind; kind == signing.SlotATX || kind == signing.SlotBallot || w.chance(2) {
				seen = append(seen, sighting(r, false))
			}
		}
		if w.do(m, "sync", func(g *Guard) error {
			if err := g.Witness(w.t.Context(), seen...); err != nil {
				return err
			}
			return w.heal(m, g, true)
		}) {
			m.synced, m.received = true, len(w.network)
		}
	}
}

// isSilent reports whether the network has no ATX of this epoch or the one before.
func (w *world) isSilent() bool {
	epoch := uint32(params.Epoch(wire.LayerID(w.latest)))
	_, current := w.signed[signing.Slot{Kind: signing.SlotATX, Major: epoch}]
	_, previous := w.signed[signing.Slot{Kind: signing.SlotATX, Major: epoch - 1}]
	return !current && !previous
}

func (w *world) stepClockBack() {
	if to := w.clock.layer.Load() - 1 - w.rand.Uint32N(3); to > 4 && !w.avoids(unsafeClock, to < w.lost) {
		w.clock.layer.Store(to)
		w.note("the clock went back")
	}
}

// loses reports whether signatures may now be lost.
func (w *world) loses() bool {
	if w.avoids(unsafeClock, w.clock.layer.Load() < w.latest) {
		return false
	}
	w.lost, w.manual = w.latest, true
	return true
}

func (w *world) backUp(m *machine, rows, journal bool) {
	if rows {
		m.dumps = append(m.dumps, backup[dump]{m.dump(), w.movesOf(m.rows)})
	}
	if journal {
		m.archives = append(m.archives, backup[archive]{m.archive(), w.movesOf(m.journal)})
	}
}

func (w *world) movesOf(s *setback) int {
	if s != nil {
		return s.moves
	}
	return w.moves
}

// pick returns one of the backups, or none: the copy is lost.
func pick[T any](w *world, all []backup[T]) (backup[T], *setback) {
	if len(all) == 0 || w.chance(8) {
		return backup[T]{}, new(setback)
	}
	b := all[w.rand.IntN(len(all))]
	return b, &setback{snapshot: w.chance(2), moves: b.moves}
}

// restore sets copies back. Processes may run on, as in a failover, unless the volume of their keys is set back.
func (w *world) restore(m *machine, rows, journal bool) {
	d, newRows := pick(w, m.dumps)
	k, newJournal := pick(w, m.archives)
	if !rows {
		newRows = m.rows
	}
	if !journal {
		newJournal = m.journal
	}
	if rows && w.apart { // the replica that signed may stay away
		missed := min(m.followed[0], m.followed[1]) < w.moves
		if w.avoids(unsafeReplica, missed && newRows.moves < w.moves) || !w.loses() {
			return
		}
		w.loseNetwork(m)
		m.received = 0
	}
	if newRows != nil && newJournal != nil {
		undoes := (newRows.snapshot || newJournal.snapshot) && min(newRows.moves, newJournal.moves) < w.moves
		if w.avoids(unsafeSnapshot, undoes) || !w.loses() {
			return
		}
		w.loseNetwork(m)
		m.received, m.twin = 0, w.other(m).used
		m.left = false // its operator cannot state any more that it will never sign
	}
	m.rows, m.journal = newRows, newJournal
	if rows {
		m.load(d.data, newRows.snapshot)
		for _, g := range m.processes {
			if g != nil && w.apart {
				g.verified.Store(new("an earlier server")) // TestFailover_WithLostCommits has real ones
			}
		}
	}
	if journal {
		m.unpack(k.data, newJournal.snapshot)
	}
	if journal && newJournal.snapshot || w.chance(2) {
		m.processes = [2]*Guard{}
	}
	w.note("%s: restored rows: %t %v, journal: %t %v", m.name, rows, newRows, journal, newJournal)
}

// copyTo gives the other machine the key, and perhaps the journal and the database. Both machines then run.
func (w *world) copyTo(m *machine, rows, journal bool) {
	to := w.other(m)
	if to.used {
		return
	}
	to.used, to.twin = true, true
	w.loseNetwork(to)
	if rows {
		to.load(m.dump(), false)
	}
	if journal && w.chance(2) {
		to.linkJournalOf(m.node)
		to.reconcile(to.process(keys[0]), false) // it replaces the file, which a later restore would set back for both
		w.note("the journal is a hard link")
	} else if journal {
		to.unpack(m.archive(), false)
	}
	w.moves, w.manual = w.moves+1, true
	w.note("%s copied to %s with rows: %t, journal: %t", m.name, to.name, rows, journal)
}

func (w *world) export(m *machine) {
	w.moves, w.manual = w.moves+1, true
	w.do(m, "export", func(g *Guard) error {
		r, err := g.Export(w.t.Context(), a)
		if err == nil {
			m.left, w.exports = true, append(w.exports, r)
		}
		return err
	})
}

// confirm answers truthfully that no other node signs: the other machine has exported the identity, or is wiped. The
// operator then resumes, or imports any of the exports, however old.
func (w *world) confirm(m *machine, imports bool) {
	if imports && len(w.exports) == 0 || !w.loses() {
		return
	}
	if other := w.other(m); !other.left {
		other.wipe()
		w.note("%s wiped", other.name)
	}
	w.moves++
	m.used, m.left, m.twin = true, false, false
	w.loseNetwork(m)
	confirmed := w.do(m, fmt.Sprint("confirm, with an import: ", imports), func(g *Guard) error {
		if !imports {
			return g.Resume(w.t.Context(), a)
		}
		r := w.exports[max(0, len(w.exports)-1-w.rand.IntN(3)/2)]
		return g.Import(w.t.Context(), map[wire.NodeID]*signing.Record{a: &r}, nil)
	})
	m.listens = confirmed && m.reason().State() == signing.Listening
}

func (w *world) step() {
	m := w.machines[w.rand.IntN(2)]
	if !m.used {
		m = w.other(m)
	}
	switch n := w.rand.IntN(100); {
	case n < 35:
		w.tick()
	case n < 50:
		w.backUp(m, !w.chance(4), !w.chance(4))
	case n < 61:
		w.restore(m, true, false)
	case n < 68:
		w.restore(m, false, true)
	case n < 76:
		w.restore(m, true, true)
	case n < 79:
		m.processes[w.rand.IntN(2)] = nil
	case n < 84:
		w.stepClockBack()
	case n < 88:
		w.copyTo(m, w.chance(2), w.chance(2))
	case n < 91:
		w.export(m)
	default:
		if w.chance(2) {
			m = w.other(m)
		}
		w.confirm(m, w.chance(2))
		for range w.rand.IntN(2) * 3 { // it listens
			w.tick()
		}
	}
	for _, m := range w.machines {
		if m.used && !w.chance(4) {
			w.sign(m)
		}
	}
}

// run returns an error if a slot was signed twice.
func (w *world) run() error {
	for i := 0; i < 24 && w.twice == nil; i++ {
		w.step()
	}
	if m := w.machines[0]; !w.manual {
		g := m.start()
		next := wire.LayerID(w.latest + 1)
		requests := []signing.Request{ballot(next, 1)}
		for _, previous := range w.requested { // a crash may have hidden which one was signed
			requests = append(requests, after(previous, params.Epoch(next)+1, 1))
		}
		out := m.sign(g, requests...)
		require.True(w.t, out[0] == Signed && slices.Contains(out[1:], Signed),
			"one lost copy needs no operator:\n%s", strings.Join(w.log, "\n"))
	}
	return w.twice
}

// modelNodes returns nodes whose journals are in memory where that is possible, since the model syncs them often.
func modelNodes(t *testing.T) (nodes [2]*node) {
	clock := new(layerClock)
	for i := range nodes {
		nodes[i] = newNode(t, storetest.DB(t, schema), clock)
		if dir, err := os.MkdirTemp("/dev/shm", "smeshery-guard-"); err == nil {
			nodes[i].dir = dir
			t.Cleanup(func() { _ = os.RemoveAll(dir) })
		}
	}
	return nodes
}

func TestModel_NeverTwoSignaturesForOneSlot(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	nodes, signatures := modelNodes(t), 0
	for seed := *firstSeed; seed < *firstSeed+*schedules; seed++ {
		w := newWorld(t, nodes, seed)
		require.NoError(t, w.run(), "schedule %d", seed)
		signatures += len(w.signed)
		if seed%100 == 99 {
			nodes = modelNodes(t) // no vacuum runs
		}
	}
	t.Logf("%d schedules, %d slots signed", *schedules, signatures)
	require.Greater(t, signatures, 5*int(*schedules), "schedules that sign nothing prove nothing")
}

// Each schedule that the model leaves out is on the page, and does sign twice: none is left out without need.
func TestModel_UnsafeSchedulesAreDocumented(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../../../../docs/concepts/signing.md")
	require.NoError(t, err)
	first, second := atx(5, 1), atx(5, 2)
	another := func(n *node) *node { return newNode(t, storetest.DB(t, schema), n.clock) }
	for name, schedule := range map[string]func(n *node, g *Guard, setBack func()) []Outcome{
		unsafeClock: func(n *node, g *Guard, setBack func()) []Outcome {
			before := n.sign(g, ballot(20, 1))
			setBack()
			n.clock.layer.Store(19)
			return append(before, n.sign(n.start(), ballot(20, 2))...)
		},
		unsafeSnapshot: func(n *node, g *Guard, setBack func()) []Outcome {
			exported, err := g.Export(t.Context(), a)
			require.NoError(t, err)
			home := another(n)
			there := home.start()
			require.NoError(t, there.Import(t.Context(), map[wire.NodeID]*signing.Record{a: &exported}, nil))
			home.pass(there, 2)
			setBack()
			return append(home.sign(there, first), n.sign(n.start(), second)...)
		},
		unsafeReplica: func(n *node, g *Guard, _ func()) []Outcome {
			n.replica().start()
			before := n.dump()
			exported, err := g.Export(t.Context(), a)
			require.NoError(t, err)
			home := another(n)
			there := home.start()
			require.NoError(t, there.Import(t.Context(), map[wire.NodeID]*signing.Record{a: &exported}, nil))
			home.pass(there, 2)
			n.load(before, false)
			return append(home.sign(there, first), n.sign(n.replica().start(), second)...)
		},
		unsafeSilent: func(n *node, g *Guard, _ func()) []Outcome {
			twin := another(n)
			there := twin.start()
			twin.pass(there, 2)
			return append(n.sign(g, first), twin.sign(there, second)...)
		},
		unsafeHidden: func(n *node, g *Guard, setBack func()) []Outcome {
			before := n.sign(g, first)
			setBack()
			return append(before, n.sign(n.start(), second)...)
		},
	} {
		require.Contains(t, string(page), name)
		n, g := generated(t)
		n.clock.layer.Store(20)
		d, k := n.dump(), n.archive()
		require.Equal(t, []Outcome{Signed, Signed}, schedule(n, g, func() { n.load(d, true); n.unpack(k, true) }), name)
	}
}
