package actor

// Names returns the names of the running tasks, in no order.
func (s *Supervisor) Names() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	names := make([]string, 0, len(s.tasks))
	for name := range s.tasks {
		names = append(names, name)
	}
	return names
}

// Restarts returns the number of restarts of all tasks.
func (s *Supervisor) Restarts() uint64 { return s.total.Load() }

// Wait accepts no more tasks and returns when all have ended. It does not cancel them.
func (s *Supervisor) Wait() {
	s.mu.Lock()
	s.ended = true
	s.mu.Unlock()
	s.all.Wait()
}
