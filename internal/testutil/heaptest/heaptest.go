package heaptest

import "runtime"

// Allocated calls f once and returns how many bytes it has allocated, including those that are garbage by now.
//
// It calls f with one processor, as testing.AllocsPerRun does, because with more the runtime allocates, too. A
// sync.Pool reserves 128 bytes for each processor, and after reading the counters the runtime may start a thread for an
// idle processor, which takes 5 kB.
func Allocated(f func()) uint64 {
	processors := runtime.GOMAXPROCS(1)
	defer runtime.GOMAXPROCS(processors)

	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f()
	runtime.ReadMemStats(&after)
	return after.TotalAlloc - before.TotalAlloc
}
