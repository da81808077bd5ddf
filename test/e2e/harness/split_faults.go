package harness

import (
	"path/filepath"
	"sync"
	"syscall"
	"time"

	"github.com/stretchr/testify/require"
)

// Kill kills a replica, "nats-server" or "postgres" with SIGKILL, and waits until it was restarted.
func (s *Split) Kill(name string) {
	s.t.Helper()
	pid := s.signal(name, syscall.SIGKILL)
	require.Eventually(s.t, func() bool { now := s.find(name); return now != 0 && now != pid }, 30*time.Second,
		20*time.Millisecond, name)
}

// Freeze suspends a replica with SIGSTOP, until resume is called or the test ends.
func (s *Split) Freeze(name string) (resume func()) {
	s.t.Helper()
	pid := s.signal(name, syscall.SIGSTOP)
	var once sync.Once
	resume = func() { once.Do(func() { require.NoError(s.t, syscall.Kill(pid, syscall.SIGCONT)) }) }
	s.t.Cleanup(resume)
	return resume
}

// signal sends a signal to a process that must be running, and returns its id.
func (s *Split) signal(name string, signal syscall.Signal) int {
	s.t.Helper()
	pid := s.find(name)
	require.NotZero(s.t, pid, "no process %s", name)
	require.NoError(s.t, syscall.Kill(pid, signal))
	return pid
}

// find returns the id of a replica, of nats-server or of postgres; 0 if it is not running.
func (s *Split) find(name string) int {
	if name == "postgres" {
		return postmaster(filepath.Join(s.Dir, "postgres", "data", postmasterFile))
	}
	return s.programs[name].PID()
}
