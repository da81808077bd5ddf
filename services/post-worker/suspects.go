package postworker

import (
	"slices"
	"sync"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
)

// suspects are the labels of a disk that proofs have found to be wrong or unreadable. Checks compare them until they
// are right. A restart forgets them, and the next proof meets them again.
type suspects struct {
	mu     sync.Mutex
	labels map[wire.NodeID][]uint64
}

// add reports whether the label is new, and the identity's limit allows it.
func (s *suspects) add(id wire.NodeID, index uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.labels[id]) >= contract.MaxRepairs || slices.Contains(s.labels[id], index) {
		return false
	}
	if s.labels == nil {
		s.labels = make(map[wire.NodeID][]uint64)
	}
	s.labels[id] = append(s.labels[id], index)
	return true
}

func (s *suspects) of(id wire.NodeID) []uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.labels[id])
}

func (s *suspects) remove(id wire.NodeID, index uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.labels[id] = slices.DeleteFunc(s.labels[id], func(other uint64) bool { return other == index })
}
