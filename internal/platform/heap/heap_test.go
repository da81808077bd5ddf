package heap

import (
	"runtime"
	"runtime/metrics"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPercent(t *testing.T) {
	const mib = 1 << 20
	require.Equal(t, 400, percent(0, 0))
	require.Equal(t, 128, percent(50*mib, 10*mib), "a small heap")
	require.Equal(t, 4, percent(2048*mib, 50*mib), "tables without pointers")
	require.Equal(t, 51, percent(2048*mib, 2048*mib), "pointers only")
}

func TestTune_FollowsTheHeap(t *testing.T) {
	t.Setenv("GOGC", "")
	Tune()
	current := func() uint64 {
		runtime.GC()
		samples := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		metrics.Read(samples)
		return samples[0].Value.Uint64()
	}
	table := make([]byte, 4*minGarbage) // never touched, so it takes no memory
	require.Eventually(t, func() bool { return current() <= 26 }, time.Minute, time.Millisecond)
	runtime.KeepAlive(table)
	require.Eventually(t, func() bool { return current() == 400 }, time.Minute, time.Millisecond)
}
