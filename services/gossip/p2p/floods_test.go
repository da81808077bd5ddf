package p2p

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A peer that exceeds limits now and then is not excluded, and one that is may return later.
func TestFloods_ExcludeForAWhile(t *testing.T) {
	f, now := newFloods(), time.Now()
	for range 10 {
		require.False(t, f.addExcess("busy", maxExcess, now))
		now = now.Add(excessWindow + 1)
	}
	require.False(t, f.addExcess("hostile", maxExcess, now))
	require.False(t, f.excludes("hostile", now))
	require.True(t, f.addExcess("hostile", 1, now))
	require.True(t, f.excludes("hostile", now.Add(exclusion-1)))
	require.False(t, f.excludes("hostile", now.Add(exclusion)))
	require.False(t, f.excludes("busy", now))
}
