package finality_test

import (
	"encoding/binary"
	"math/rand/v2"
	"slices"

	"github.com/smeshery/smeshery/pkg/finality"
	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/wire"
)

type identity struct {
	// weight is that of the next ATX. Without a weight, the identity publishes none.
	weight uint64
	slots  uint32
	atx    uint64

	isSilent, disagrees, isMalicious bool
}

// network draws the slots of its identities as the protocol does, and has a Watch.
type network struct {
	random            *rand.Rand
	layers, layerSize uint32
	identities        []identity
	atxs              int
	total             uint64
	// schedule has the identity of each slot of this epoch, by layer.
	schedule [][]int32
	ballots  map[wire.LayerID][]cast

	layer, evicted wire.LayerID
	watch          *finality.Watch
}

type cast struct {
	finality.Ballot
	disagrees bool
}

func newNetwork(seed uint64, layers, layerSize uint32, weights []uint64) *network {
	genesis := wire.LayerID(2*layers - 1)
	n := &network{
		random: rand.New(rand.NewPCG(seed, 0)), layers: layers, layerSize: layerSize, layer: genesis,
		ballots: make(map[wire.LayerID][]cast), watch: finality.New(layers, seed, genesis),
	}
	n.add(weights)
	return n
}

func equal(count int) []uint64 { return slices.Repeat([]uint64{1000}, count) }

func (n *network) add(weights []uint64) {
	for _, weight := range weights {
		n.identities = append(n.identities, identity{weight: weight})
	}
}

// change changes the first identities.
func (n *network) change(count int, f func(*identity)) {
	for i := range count {
		f(&n.identities[i])
	}
}

func leave(i *identity) {
	i.isSilent = true
	i.weight = 0
}

func (n *network) drawEpoch() {
	n.total, n.atxs = 0, 0
	for i := range n.identities {
		n.total += n.identities[i].weight
	}
	n.schedule = make([][]int32, n.layers)
	for i := range n.identities {
		id := &n.identities[i]
		id.atx, id.slots = id.weight, 0
		if id.atx > 0 {
			id.slots, _ = proposal.Slots(id.atx, 0, n.total, n.layerSize, n.layers)
			n.atxs++
		}
		for range id.slots {
			at := n.random.Uint32N(n.layers)
			n.schedule[at] = append(n.schedule[at], int32(i))
		}
	}
}

// vote begins the next layer.
func (n *network) vote() {
	n.layer++
	if n.layer.FirstInEpoch(n.layers) {
		n.drawEpoch()
	}
	var all []cast
	for _, i := range n.schedule[n.layer.Ordinal(n.layers)] {
		id := &n.identities[i]
		var node wire.NodeID
		binary.LittleEndian.PutUint32(node[:], uint32(i))
		switch {
		case id.isSilent:
		case len(all) > 0 && all[len(all)-1].Node == node:
			all[len(all)-1].Proofs++
		default:
			ballot := finality.Ballot{Node: node, Weight: id.atx, Slots: id.slots, Proofs: 1}
			all = append(all, cast{ballot, id.disagrees})
		}
	}
	n.ballots[n.layer] = all
}

func (n *network) observe() { n.watch.Observe(n, n.evicted, n.layer) }

// pass runs some layers, and returns in how many of them the Watch has held.
func (n *network) pass(layers int) (held int) {
	for range layers {
		n.vote()
		n.observe()
		if n.watch.Holds() {
			held++
		}
	}
	return held
}

func (n *network) since() wire.LayerID {
	since, _ := n.watch.Waiting()
	return since
}

func (n *network) Ballots(layer wire.LayerID, onlyAgreeing bool) (out []finality.Ballot) {
	for _, b := range n.ballots[layer] {
		if !onlyAgreeing || !b.disagrees {
			out = append(out, b.Ballot)
		}
	}
	return out
}

func (n *network) Slots(_ wire.EpochID, node wire.NodeID) (uint32, bool) {
	id := &n.identities[binary.LittleEndian.Uint32(node[:])]
	return id.slots, id.isMalicious
}

func (n *network) Size(wire.EpochID) (int, uint64) { return n.atxs, n.total }
