package verifying

import (
	"runtime"
	"time"

	"golang.org/x/sys/unix"
)

// cpuTimeOf calls f, and returns its CPU time. That leaves out the time for which a busy machine has let it wait.
func cpuTimeOf(f func()) time.Duration {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	before := threadTime()
	f()
	return threadTime() - before
}

func threadTime() time.Duration {
	var used unix.Timespec
	_ = unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &used) // it fails only for an unknown clock
	return time.Duration(used.Nano())
}
