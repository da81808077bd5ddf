package atxcache

import "github.com/smeshery/smeshery/pkg/wire"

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

// Resolve adds a piece of a list of IDs to l, and appends the numbers of those that the epoch has.
func (e *Epoch) Resolve(ids []wire.ATXID, l *List, numbers []uint32) []uint32 {
	before := len(numbers)
	weight := uint64(0)
	l.Missing = e.lookUp(ids, l.Missing, func(_ int, number, kind uint32) {
		numbers = append(numbers, number)
		weight += e.view.kinds[kind].weight
	})
	l.Add(numbers[before:], weight)
	return numbers
}

// Missing returns those IDs that the epoch lacks.
func (e *Epoch) Missing(ids []wire.ATXID) []wire.ATXID {
	return e.lookUp(ids, nil, func(int, uint32, uint32) {})
}

// Numbers calls found with the index and the number of each ID that the epoch has. It takes a fraction of the time of
// as many calls of Number.
func (e *Epoch) Numbers(ids []wire.ATXID, found func(i int, number uint32)) {
	e.lookUp(ids, nil, func(i int, number, _ uint32) { found(i, number) })
}

// lookUp calls found for the IDs that the epoch has, with their indexes, and appends the others to missing.
func (e *Epoch) lookUp(ids, missing []wire.ATXID, found func(i int, number, kind uint32)) []wire.ATXID {
	if e.View().Len() == 0 {
		return append(missing, ids...)
	}
	var guesses [lanes]guess
	for first := 0; first < len(ids); first += lanes {
		batch := ids[first:min(first+lanes, len(ids))]
		e.guess(batch, &guesses)
		for i := range batch {
			if g := &guesses[i]; g.id == batch[i] {
				found(first+i, g.number, g.kind)
			} else if number, ok := e.Number(&batch[i]); ok {
				found(first+i, number, e.view.row(number).kind)
			} else {
				missing = append(missing, batch[i])
			}
		}
	}
	return missing
}

// guess is the entry that an ID probably has; some entry otherwise.
type guess struct {
	hash         uint64
	number, kind uint32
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
		r := e.view.row(out[i].number)
		out[i].id = r.id
		out[i].kind = r.kind
	}
}

// Add adds ATXs that Resolve has found, with the sum of their weights.
func (l *List) Add(numbers []uint32, weight uint64) {
	for _, number := range numbers {
		l.Members.Add(number)
	}
	l.Found += len(numbers)
	l.Weight += weight
}
