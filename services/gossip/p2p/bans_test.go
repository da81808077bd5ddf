package p2p

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestBans_GrowAndAreForgotten(t *testing.T) {
	var b bans
	now := time.Unix(1_700_000_000, 0)
	for _, minutes := range []time.Duration{2, 8, 32, 128, 480, 480} {
		length := minutes * time.Minute
		require.Equal(t, length, b.add("liar", now))
		require.Equal(t, length, b.add("liar", now.Add(time.Second)), "its other requests fail too")
		require.True(t, b.contains("liar", now.Add(length-1)))
		require.False(t, b.contains("other", now))
		now = now.Add(length)
		require.False(t, b.contains("liar", now))
	}
	require.Equal(t, firstBan, b.add("liar", now.Add(longestBan+1)))
}
