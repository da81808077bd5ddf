package postgres

import "time"

// SetProbeInterval must be called before Supervise.
func (s *Supervised) SetProbeInterval(d time.Duration) { s.probeInterval = d }

// PID returns the process ID of the last server that has started.
func (s *Supervised) PID() int { return s.current().pid }

// CheckLocks takes the directory of the processes.
var CheckLocks = checkLocks
