package post

// Tally counts hits until a nonce has K2 of them (spec 02 §7.4).
type Tally struct {
	// Sound, if set, gets the K2 indices of a nonce before it wins, and returns those that still count.
	// With none, the nonce is excluded.
	Sound func(indices []uint64) []uint64

	k2       int
	first    uint32
	lists    [][]uint64
	excluded []bool
}

// NewTally returns a tally for the nonces of a scanner.
func NewTally(s *Scanner, k2 uint32) *Tally {
	start, end := s.Nonces()
	return &Tally{k2: int(k2), first: start, lists: make([][]uint64, end-start), excluded: make([]bool, end-start)}
}

// Add counts hits in order. As soon as a nonce has K2 indices, won is true and the
// nonce and its indices are returned; the tally must not be used afterwards.
func (t *Tally) Add(hits []Hit) (nonce uint32, indices []uint64, won bool) {
	for _, hit := range hits {
		if t.excluded[hit.Nonce-t.first] {
			continue
		}
		list := &t.lists[hit.Nonce-t.first]
		if *list = append(*list, hit.Index); len(*list) >= t.k2 && t.Sound != nil {
			*list = t.Sound(*list)
			t.excluded[hit.Nonce-t.first] = len(*list) == 0
		}
		if len(*list) >= t.k2 {
			return hit.Nonce, *list, true
		}
	}
	return 0, nil, false
}

// Good returns the counted indices by nonce. They are valid until the next Add.
func (t *Tally) Good() map[uint32][]uint64 {
	good := make(map[uint32][]uint64)
	for i, list := range t.lists {
		if len(list) > 0 {
			good[t.first+uint32(i)] = list
		}
	}
	return good
}

// ScanBatch is the number of bytes that are read at a time (spec 02 §7.4).
const ScanBatch = 1 << 20

// Finish returns the proof for a nonce with K2 indices. pow is the solution of the
// nonce's group, numLabels the number of labels of the data.
func Finish(nonce uint32, indices []uint64, pow, numLabels uint64) Proof {
	return Proof{Nonce: nonce, Indices: PackIndices(indices, IndexBits(numLabels)), Pow: pow}
}
