package consensus

// Leading reports whether this process is the leader.
func (s *Service) Leading() bool { return s.candidate != nil && s.candidate.leadership.Load() != nil }
