package cpu

import (
	"runtime"

	"golang.org/x/sys/unix"
)

// Levels. At the last one, a thread runs only when the processor is idle.
const (
	ProvingNice      = 10
	InitializingNice = 19
)

// Nice lowers the priority of the calling goroutine's thread until the goroutine
// ends. The thread ends with it, because a process may not raise a priority again.
// Level 0 does nothing. Errors of the kernel are ignored.
func Nice(level int) {
	if level <= 0 {
		return
	}
	runtime.LockOSThread()
	_ = unix.Setpriority(unix.PRIO_PROCESS, unix.Gettid(), level)
}
