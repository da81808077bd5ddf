package hostos

import (
	"sync"

	"golang.org/x/sys/unix"
)

// mountEvents is no os.File, because the runtime's poller would consume its events.
var mountEvents = sync.OnceValues(func() (int, error) {
	return unix.Open("/proc/self/mountinfo", unix.O_RDONLY|unix.O_CLOEXEC, 0)
})

// haveMountsChanged reports whether anything may have been mounted, unmounted or remounted since its last call.
func haveMountsChanged() bool {
	fd, err := mountEvents()
	if err != nil {
		return true
	}
	ready, err := unix.Poll([]unix.PollFd{{Fd: int32(fd), Events: unix.POLLPRI}}, 0)
	return err != nil || ready > 0
}
