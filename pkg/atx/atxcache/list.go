package atxcache

import (
	"slices"

	"github.com/smeshery/smeshery/pkg/wire"
)

// List is what an epoch has of a list of IDs.
type List struct {
	Members Set
	// Found is the number of IDs that the epoch has, and Weight is their weight. An ID that occurs
	// twice counts twice, and the weight wraps, as in the network.
	Found  int
	Weight uint64
	// Missing are the other IDs.
	Missing []wire.ATXID
}

// lanes is the number of IDs whose memory is loaded at the same time.
const lanes = 64

// Resolve adds a piece of a list of IDs to l.
func (e *Epoch) Resolve(ids []wire.ATXID, l *List) {
	if e.View().Len() == 0 {
		l.Missing = append(l.Missing, ids...)
		return
	}
	var guesses [lanes]guess
	for batch := range slices.Chunk(ids, lanes) {
		e.guess(batch, &guesses)
		for i := range batch {
			if g := &guesses[i]; g.id == batch[i] {
				l.add(g.number, g.weight)
			} else if number, ok := e.Number(&batch[i]); ok {
				l.add(number, e.view.at(number).Weight)
			} else {
				l.Missing = append(l.Missing, batch[i])
			}
		}
	}
}

// guess is the entry that an ID probably has; some entry otherwise.
type guess struct {
	hash, weight uint64
	number       uint32
	id           wire.ATXID
}

// guess loads the slots, and then the entries, of several IDs. The time of a look-up is memory
// latency, and loops without branches wait for all of it at once.
func (e *Epoch) guess(ids []wire.ATXID, out *[lanes]guess) {
	for i := range ids {
		out[i].hash = e.hashID(&ids[i])
	}
	for i := range ids {
		out[i].number = e.byID.home(out[i].hash)
	}
	for i := range ids {
		out[i].number, _ = e.byID.search(out[i].hash, func(uint32) bool { return true })
	}
	for i := range ids {
		entry := e.view.at(out[i].number)
		out[i].id, out[i].weight = entry.ID, entry.Weight
	}
}

func (l *List) add(number uint32, weight uint64) {
	l.Members.Add(number)
	l.Found++
	l.Weight += weight
}
