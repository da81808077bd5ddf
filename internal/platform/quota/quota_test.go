package quota

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestQuota_LeavesAShareForNewHolders has many holders acquire all they can.
func TestQuota_LeavesAShareForNewHolders(t *testing.T) {
	const all, greedy, fresh = 10_000, 50, -1
	q := New[int](all)
	for acquired := true; acquired; {
		acquired = false
		for i := range greedy {
			acquired = q.Acquire(i, 1) || acquired
		}
	}
	require.True(t, q.Acquire(fresh, all/(greedy+1)/2))
	q.Release(fresh, all/(greedy+1)/2)
	for i := range greedy {
		q.Release(i, q.held[i])
	}
	require.Empty(t, q.held)
	require.Equal(t, int64(all), q.free)
	require.True(t, q.Acquire(fresh, all/2))
	require.False(t, q.Acquire(fresh, 1))
}
