package simulation

import (
	"fmt"
	"slices"
	"testing"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	params "github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// shortEpoch is the shortest epoch that is longer than the distance of hare.
	shortEpoch = 12
	// shortDefaultEpoch is the shortest whose default gap has two layers: one to publish, and one to register.
	shortDefaultEpoch = 24
)

// A network from `smeshery network create` has random growth, departures, outages and partitions. After each, payments
// return within three epochs, all nodes end with one ledger, and no final layer is reverted. Odd seeds have the ratios
// of the default timing, and even seeds those of daily epochs.
func TestLife(t *testing.T) {
	needs.Time(t)
	timings := []params.Params{
		launchedParams(t, shortEpoch, launchDaily), launchedParams(t, shortDefaultEpoch, launchDefault),
	}
	for i := range uint64(*seeds) {
		seed := *first + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			inNetwork(t, seed, timings[seed%2], (*network).live)
		})
	}
}

func (w *network) live() {
	var units []uint32
	for range w.randomBetween(4, 5) {
		units = append(units, uint32(w.randomBetween(2, 8)))
	}
	w.tell("the nodes have %v units", units)
	w.launch(units...)
	w.do(func() { w.links.loss = 0.01 })
	w.do(func() { w.nodes[3].retainEpochs = 2 })
	w.outage(1, w.nodes[3])
	events := []func(){w.grow, w.visit, w.leave, w.randomOutage, w.randomOutage, w.randomPartition, w.randomPartition}
	for range 2 {
		w.pass(w.randomBetween(1, w.epoch()))
		pick(w, events...)()
		if w.isForked() {
			return
		}
		w.awaitPayments(3 * w.epoch())
		w.disturb()
		w.awaitOneLedger(2 * w.window())
	}
	w.t.Logf("%d layers, of which %d are final", w.layer-w.genesis, len(w.final))
}

func pick[T any](w *network, choices ...T) T { return choices[w.rng.IntN(len(choices))] }

// randomLength returns a number of layers on either side of a limit of the protocol.
func (w *network) randomLength() int {
	tortoise := &w.params.Tortoise
	limit := pick(w, int(tortoise.Zdist), int(tortoise.Hdist), w.epoch()/2, w.epoch(), 2*w.epoch(), 3*w.epoch(),
		int(tortoise.MaxExceptions), w.window()/2, w.window())
	return max(limit+w.randomBetween(-2, 2), 1)
}

// someNodes returns a random choice of running nodes: at least one, and at most all but spared.
func (w *network) someNodes(spared int) []*node {
	nodes := w.running()
	w.rng.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	return nodes[:w.randomBetween(1, len(nodes)-spared)]
}

func (w *network) randomOutage() { w.outage(w.randomLength(), w.someNodes(0)...) }

func (w *network) randomPartition() {
	length := w.randomLength()
	w.partition(length, w.someNodes(1)...)
}

// isForked reports whether two nodes have evicted a layer on which they differ. That takes a partition of more than
// half of the window, which is beyond the assumptions. Even then, no final layer may be reverted.
func (w *network) isForked() bool {
	firstOpen := w.genesis + 1 + wire.LayerID(len(w.final))
	if !w.unhealed || int(w.layer-firstOpen) < w.window()-w.epoch() {
		return false
	}
	w.do(func() { w.beyondLimits = true })
	w.pass(2 * w.epoch())
	w.t.Log("beyond the assumptions")
	return true
}

// grow adds a farm of up to a hundred times the weight, on a new or an old node, and waits until it votes.
func (w *network) grow() {
	factor := pick[uint32](w, 1, 3, 30, 100)
	units := factor * w.onlineUnits()
	farm := pick(w, w.running()...)
	if pick(w, true, false) {
		farm = w.newcomer()
		w.resume(farm)
	}
	w.tell("%v adds %d times the weight", farm, factor)
	w.do(func() { farm.addIdentity(units) })
	w.pass(3 * w.epoch())
}

// visit publishes the ATX of a farm that never votes, and waits for its epoch.
func (w *network) visit() {
	tenths := pick[uint32](w, 4, 9, 11, 19, 21, 100)
	w.tell("a visitor has %d tenths of the weight", tenths)
	publish := w.params.Epoch(w.layer)
	w.outsider(w.onlineUnits()/10*tenths, publish)
	w.pass(int(w.params.FirstLayer(publish+1)-w.layer) + w.epoch()/2)
}

// leave stops nodes for good. Two nodes, one machine with the services and a tenth of the weight remain.
func (w *network) leave() {
	server := pick(w, w.running()[0].running.servers()...)
	spare := w.onlineUnits() / 10 * 9
	leaving := slices.DeleteFunc(w.someNodes(1)[1:], func(n *node) bool {
		if n == server || n.units() > spare {
			return true
		}
		spare -= n.units()
		return false
	})
	w.tell("%v leave", leaving)
	w.stop(leaving...)
}

// disturb restarts a node or adds one, while the network may still be healing.
func (w *network) disturb() {
	switch w.randomBetween(1, 3) {
	case 1:
		w.outage(1, pick(w, w.running()...))
	case 2:
		n := w.newcomer()
		w.tell("%v joins", n)
		w.resume(n)
	}
}
