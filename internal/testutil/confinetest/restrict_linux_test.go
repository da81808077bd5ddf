package confinetest

import (
	"os"
	"runtime"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// occupyProcessors makes the runtime start a thread for each processor.
func occupyProcessors() {
	var locked sync.WaitGroup
	release := make(chan struct{})
	defer close(release)
	for range runtime.GOMAXPROCS(0) {
		locked.Add(1)
		go func() {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			locked.Done()
			<-release
		}()
	}
	locked.Wait()
}

func TestLimitAddressSpace_IsNotUsedUpByThreads(t *testing.T) {
	t.Setenv("GOMAXPROCS", "64")
	Run(t, nil, func() {
		const granted = 4 << 30
		const forTheRuntime = 256 << 20 // the heap grows by 64 MiB at once, and a thread has a stack of 8 MiB
		LimitAddressSpace(t, granted)
		occupyProcessors()
		left := hostos.AllowedMemory(os.DirFS("/"))
		require.Greater(t, left, int64(granted-forTheRuntime))
	})
}
