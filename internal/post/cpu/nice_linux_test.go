package cpu_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/post/cpu"
)

func TestNice_LowersOnlyItsPriority(t *testing.T) {
	priority := func() int {
		// The kernel returns 20 minus the level.
		p, err := unix.Getpriority(unix.PRIO_PROCESS, unix.Gettid())
		require.NoError(t, err)
		return 20 - p
	}
	before := priority()
	levels := make(chan int)
	go func() {
		cpu.Nice(cpu.InitializingNice)
		levels <- priority()
	}()
	require.Equal(t, cpu.InitializingNice, <-levels)
	go func() {
		cpu.Nice(0)
		levels <- priority()
	}()
	require.Equal(t, before, <-levels)
}
