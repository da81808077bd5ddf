package simulation

import (
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// draw returns a random whole number from low to high.
func (w *network) randomBetween(low, high int) int { return low + w.rng.IntN(high-low+1) }

// populate creates the nodes and identities of a seed.
func (w *network) populate() {
	if w.rng.IntN(2) == 0 {
		w.params.Hare4, w.params.Hare3.Enable = w.params.Hare3, false
	}
	w.links = links{
		latency: time.Duration(w.randomBetween(5, 150)) * time.Millisecond,
		jitter:  time.Duration(w.randomBetween(1, 150)) * time.Millisecond,
		loss:    float64(w.randomBetween(0, 10)) / 100, repeats: float64(w.randomBetween(0, 10)) / 100,
	}
	for i := range w.randomBetween(2, 4) {
		w.wallets = append(w.wallets, newWallet(byte(i+1)))
	}
	for range w.randomBetween(3, 7) {
		n := w.addNode(time.Duration(w.randomBetween(-300, 300)) * time.Millisecond)
		for range w.randomBetween(1, 2) {
			n.addIdentity(uint32(w.randomBetween(3, 6)))
		}
	}
}

// found starts the first nodes with the ATXs of the first epoch that has ballots.
func (w *network) found(founders []*node) {
	publish := w.params.Epoch(w.genesis)
	for _, n := range founders {
		for _, i := range n.identities {
			a := i.activate(publish)
			for _, to := range founders {
				to.activations.add(a, w.calendar.Start(w.params.FirstLayer(publish)))
			}
		}
	}
	w.do(func() {
		for _, n := range founders {
			n.start()
		}
	})
}

// simulate runs the network of a seed: faults happen one after the other, and between them all nodes
// have to agree.
func (w *network) simulate() {
	epoch := int(w.params.LayersPerEpoch)
	founders := w.nodes
	late := founders[len(founders)-1]
	if len(founders) > 3 && w.randomBetween(1, 4) == 1 {
		founders = founders[:len(founders)-1]
	}
	if len(founders) > 4 && w.randomBetween(1, 3) == 1 {
		from := w.genesis + wire.LayerID(w.randomBetween(1, epoch))
		w.nodes[0].identities[0].faults = faults{
			from: from, to: from + wire.LayerID(epoch/2), inHare: w.randomBetween(0, 1) == 1,
		}
	}
	w.replaceLiar()
	w.found(founders)
	w.agree(w.randomBetween(epoch, 3*epoch))
	if !late.online() {
		w.replaceLiar()
		w.join(late)
	}
	for range w.randomBetween(0, 2) {
		w.replaceLiar()
		if length := w.randomBetween(1, 2*epoch); w.randomBetween(1, 2) == 1 {
			w.split(length)
		} else {
			w.interrupt(w.nodes[w.randomBetween(0, len(w.nodes)-1)], length)
		}
		w.agree(epoch / 2)
	}
	w.t.Logf("%d nodes, %d identities, %d layers, %d sessions of hare, %d failed, %d bans of liars",
		len(w.nodes), len(w.identities), w.layer-w.genesis, w.book.agreed+w.book.failed, w.book.failed, w.bans)
}

// next runs the network to the end of the next layer.
func (w *network) next() {
	w.do(func() { w.layer++ })
	// The number of layers that a fault takes to heal must not change the next fault.
	rng := rand.New(rand.NewPCG(w.seed, uint64(w.layer)))
	w.at(w.during(w.layer, rng), func() { w.spend(rng) })
	w.run(w.calendar.Start(w.layer + 1).Add(-w.params.LayerDuration / 30))
	if w.launched {
		w.recordFinal()
	}
}

// pass runs the network for some layers in which nodes need not agree.
func (w *network) pass(layers int) {
	for range layers {
		w.next()
	}
}

// during returns a random moment of a layer.
func (w *network) during(layer wire.LayerID, rng *rand.Rand) time.Time {
	return w.calendar.Start(layer).Add(time.Duration(rng.Int64N(int64(w.params.LayerDuration))))
}

// soon runs a step at a random moment of the next layer.
func (w *network) soon(step func()) { w.at(w.during(w.layer+1, w.rng), step) }

// tell records a fault that was generated.
func (w *network) tell(format string, args ...any) {
	w.story = append(w.story, fmt.Sprintf(format, args...))
	w.t.Logf("after layer %v: %s", w.layer, w.story[len(w.story)-1])
}

// agree runs the network for some layers, after each of which the nodes must agree. If a beacon proposal
// reached only some of them, they may have different beacons (spec 05 §21), which is a fault as well.
func (w *network) agree(layers int) {
	for range layers {
		w.next()
		if w.disputedBeacon() > 0 {
			w.heal(int(w.params.LayersPerEpoch))
		}
		if d := w.dispute(); d != nil {
			w.fail(d.node, "%s", d.text)
		}
	}
}

// steady is the number of layers in which nodes agree after a fault has healed. Before, a layer with few
// ballots may let the margin of a block fall below the threshold again.
const steady = 3

// heal runs the network until the nodes agree on all layers of a fault that has just ended. Votes decide
// what they saw differently. That takes half as many layers as there are to decide.
func (w *network) heal(length int) {
	// The beacon of the next epoch is computed in the first layers of an epoch.
	w.faulty = max(w.layer, w.params.FirstLayer(w.params.Epoch(w.layer))+3)
	limit, agreed := 4*length+6*int(w.params.LayersPerEpoch), 0
	for n := range limit {
		w.next()
		w.faulty = max(w.faulty, w.disputedBeacon())
		if w.diverges() {
			w.faulty = w.layer // blocks depend on the state
		}
		if w.verified() < w.faulty || w.dispute() != nil {
			agreed = 0
			continue
		}
		agreed++
		if agreed == steady {
			w.t.Logf("agreement %d layers after a fault of %d", n+1, length)
			return
		}
	}
	w.fail(nil, "no agreement %d layers after a fault of %d: %+v", limit, length, w.dispute())
}

// diverges reports whether nodes have applied different blocks, or not all layers.
func (w *network) diverges() bool {
	var first *ledger
	for _, n := range w.nodes {
		if !n.online() {
			continue
		}
		if first == nil {
			first = &n.state.ledger
		}
		for layer := w.layer; layer > n.verified(); layer-- {
			if a, ok := n.state.ledger.applied[layer]; !ok || a.block != first.applied[layer].block {
				return true
			}
		}
	}
	return false
}

// disputedBeacon returns the last layer of the current or the next epoch if nodes have different beacons
// for it, and 0 if they agree. With two beacons, an epoch has two committees and two blocks a layer.
func (w *network) disputedBeacon() (last wire.LayerID) {
	current := w.params.Epoch(w.layer)
	for _, epoch := range []wire.EpochID{current, current + 1} {
		known := make(map[wire.Beacon]bool)
		for _, n := range w.nodes {
			if b, ok := must(n.tables.Beacons(w.t.Context()))[epoch]; ok {
				known[b] = true
			}
		}
		if len(known) > 1 {
			last = w.params.FirstLayer(epoch+1) - 1
		}
	}
	return last
}

// verified returns the last layer that all running nodes have verified.
func (w *network) verified() wire.LayerID {
	last := w.layer
	for _, n := range w.nodes {
		if n.online() {
			last = min(last, n.verified())
		}
	}
	return last
}

// join starts a new node.
func (w *network) join(n *node) {
	w.tell("%v joins", n)
	w.soon(n.start)
	w.next()
	w.heal(0)
}

// split divides the network into two parts for some layers.
func (w *network) split(length int) {
	parts := []int{0, 1} // no part is empty
	for range w.nodes[2:] {
		parts = append(parts, w.randomBetween(0, 1))
	}
	w.tell("split into %v for %d layers", parts, length)
	healed := false
	w.soon(func() {
		if healed {
			return
		}
		w.divided = true
		for i, n := range w.nodes {
			n.part = parts[i]
		}
		w.log(nil, "network split")
	})
	w.pass(length)
	w.do(func() {
		healed, w.divided = true, false
		for _, n := range w.nodes {
			n.part = 0
		}
		w.log(nil, "network connected")
	})
	w.heal(length)
}

// interrupt crashes a node, at any moment or between two of its transactions, and starts it again after
// some layers. The others have to agree meanwhile, unless they lack a quarter of the weight.
func (w *network) interrupt(n *node, length int) {
	p, writes := n.running, max(w.randomBetween(-12, 12), 0)
	w.tell("%v crashes for %d layers, before write %d", n, length, writes)
	w.soon(func() {
		p.fuse = writes
		if writes == 0 {
			p.crash()
		}
	})
	w.next()
	w.do(p.crash)
	for range length {
		w.next()
		if d := w.dispute(); d != nil && 4*n.units() < w.units() {
			w.fail(d.node, "%s", d.text)
		}
	}
	w.log(n, "started again")
	w.do(n.start)
	w.heal(length)
}

func (n *node) units() (sum uint32) {
	for _, i := range n.identities {
		sum += i.units
	}
	return sum
}

func (w *network) units() (sum uint32) {
	for _, n := range w.nodes {
		sum += n.units()
	}
	return sum
}
