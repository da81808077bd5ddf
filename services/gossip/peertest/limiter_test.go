package peertest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/peer"
)

func TestLimiter_QueuesAndDelays(t *testing.T) {
	now := time.Unix(1_700_000_000, 0)
	l := newLimiter(peer.ServerRate("ax/1"))
	for i := range 10 {
		wait, ok := l.Admit(now)
		require.True(t, ok)
		require.Equal(t, time.Duration(i)*time.Second, wait)
	}
	_, ok := l.Admit(now)
	require.False(t, ok)
	l.Finish()
	wait, ok := l.Admit(now.Add(10 * time.Second))
	require.True(t, ok)
	require.Zero(t, wait)
}
