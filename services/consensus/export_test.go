package consensus

import "github.com/smeshery/smeshery/services/consensus/internal/engine"

// Leading reports whether this process is the leader.
func (s *Service) Leading() bool { return s.candidate != nil && s.candidate.leadership.Load() != nil }

// Engine returns the engine of a service that runs.
func (s *Service) Engine() *engine.Engine { return s.engine.Load() }
