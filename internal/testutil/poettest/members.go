package poettest

import (
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Members are the registrations of an open round (spec 03 §8.2 checks 6–8).
type Members struct {
	limit      uint64
	challenges map[wire.NodeID]poet.Node
}

// NewMembers returns an empty round for up to limit registrations.
func NewMembers(limit uint64) *Members {
	return &Members{limit: limit, challenges: map[wire.NodeID]poet.Node{}}
}

// Add registers a challenge; isNew is false for a repetition, which is accepted unless
// the round is full. The error is a *rest.Status.
func (m *Members) Add(r poet.Registration) (isNew bool, err error) {
	if uint64(len(m.challenges)) >= m.limit {
		return false, &rest.Status{Code: rest.CodeResourceExhausted, Message: "maximum number of round members reached"}
	}
	known, repeated := m.challenges[r.NodeID]
	if repeated && known != r.Challenge {
		return false, &rest.Status{Code: rest.CodeAlreadyExists, Message: "conflicting registration"}
	}
	m.challenges[r.NodeID] = r.Challenge
	return !repeated, nil
}

// Close returns the closed round with its registrations.
func (m *Members) Close() ClosedRound {
	registrations := make([]poet.Registration, 0, len(m.challenges))
	for id, challenge := range m.challenges {
		registrations = append(registrations, poet.Registration{NodeID: id, Challenge: challenge})
	}
	// CloseRound sorts, so the order of the map does not matter.
	return CloseRound(registrations)
}
