package eligibility

// Len returns the number of cached tables.
func (s *Tables) Len() int { return len(s.tables) }
