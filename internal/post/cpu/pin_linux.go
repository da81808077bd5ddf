package cpu

import (
	"fmt"
	"runtime"

	"golang.org/x/sys/unix"
)

// pin does not unlock the thread, which therefore ends with its goroutine.
func pin(core int) error {
	var set unix.CPUSet
	if core >= 0 {
		set.Set(core)
	}
	runtime.LockOSThread()
	if err := unix.SchedSetaffinity(0, &set); err != nil {
		return fmt.Errorf("core %d is not available to this process: %w", core, err)
	}
	return nil
}
