package heaptest

import (
	"runtime"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// sink moves what a test allocates to the heap.
var sink []byte

func TestAllocated_CountsGarbage(t *testing.T) {
	const size = 1 << 20
	used := Allocated(func() {
		sink = make([]byte, size)
		sink = nil
	})
	require.GreaterOrEqual(t, used, uint64(size))
	require.Less(t, used, uint64(2*size))
}

func TestAllocated_DoesNotGrowWithProcessors(t *testing.T) {
	const processors = 64
	previous := runtime.GOMAXPROCS(processors)
	defer runtime.GOMAXPROCS(previous)

	var pool sync.Pool
	used := Allocated(func() { pool.Get() })
	require.Less(t, used, uint64(4<<10))
	require.Equal(t, processors, runtime.GOMAXPROCS(0), "the processors are given back")
}
