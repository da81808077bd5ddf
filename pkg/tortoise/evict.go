package tortoise

import (
	"maps"
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// evict drops the layers before the window of the verified layer, except those with
// results that are not applied yet (spec 06 §9.13).
func (t *Tortoise) evict() {
	genesis := uint64(t.params.EffectiveGenesis)
	if uint64(t.verified) <= genesis+uint64(t.params.Hdist) {
		return
	}
	window := wire.LayerID(t.params.WindowAt(t.verified))
	if t.verified < window {
		return
	}
	start := min(t.verified-window, t.firstNeeded(window))
	evictsPendingLayer := t.pending != 0 && t.pending < start
	if start <= t.evicted || evictsPendingLayer {
		return
	}
	t.dropPlaces(start)
	for id := t.evicted + 1; id < start; id++ {
		t.dropLayer(t.layers.get(id))
	}
	t.layers.drop(start)
	for id := range t.delayed {
		if id < start {
			delete(t.delayed, id)
		}
	}
	t.evicted = start - 1
	t.cutChains()
}

// dropPlaces removes the IDs of the ballots before a layer. The table does not shrink, so the others get
// a new one if many are removed, as after a start.
func (t *Tortoise) dropPlaces(start wire.LayerID) {
	n := start - t.layers.first
	dropped := 0
	for _, l := range t.layers.row[:n] {
		dropped += len(l.ballots)
	}
	layers := t.layers.row[:n]
	change := t.places.remove
	if dropped > t.places.len()/4 {
		t.places = newPlaces(t.places.len()-dropped, t.params.Seed)
		layers = slices.AppendSeq(slices.Clone(t.layers.row[n:]), maps.Values(t.layers.ahead))
		change = t.places.add
	}
	for _, l := range layers {
		for i := range l.ballots {
			change(&l.ballots[i].id, l.place(i))
		}
	}
}

func (t *Tortoise) dropLayer(l *layer) {
	t.before = l.opinion
	if (l.id + 1).FirstInEpoch(t.params.LayersPerEpoch) {
		id := t.epochOf(l.id)
		delete(t.epochs, id)
		t.dropped = append(t.dropped, id)
	}
}

// cutChains releases segments that have only evicted layers. Only the hash at the start
// of the oldest remaining segment is needed.
func (t *Tortoise) cutChains() {
	for run := range t.retained {
		if run+segmentSize <= t.evicted+1 {
			delete(t.retained, run)
		}
	}
	for _, s := range t.retained[aligned(t.evicted+1)] {
		if s.prev != nil && aligned(s.prev.first) != aligned(s.first) {
			s.prev = nil
		}
	}
}
