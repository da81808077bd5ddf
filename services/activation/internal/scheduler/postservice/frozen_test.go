package postservice

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/credentials/insecure"

	"github.com/smeshery/smeshery/internal/testutil/cabletest"
)

// A machine that loses its power or its cable does not close its connections.
func TestDeadConnection_IsReplaced(t *testing.T) {
	t.Parallel() // it waits
	w := start(t, func(c *Config) { c.PingInterval = time.Second })
	w.skipRetryDelays(t)
	cable1 := cabletest.New(t, w.Addr("post").String())
	dead := register(t, dial(t, cable1.Addr(), insecure.NewCredentials()))
	dead.sendMetadata(t, w.metadata())
	w.connected(t)
	pending := w.prove(t, 1, time.Hour)
	challenge := dead.challenge(t)
	proof := w.honest(t, challenge) // its proof of work is no part of the measured time
	began := time.Now()
	cable1.Cut()

	// The proof in progress moves to the next connection, without a retry delay.
	next := register(t, w.plain(t))
	next.sendMetadata(t, w.metadata())
	require.Equal(t, challenge, next.challenge(t))
	next.reply(t, proof)
	require.NoError(t, (<-pending).err)
	require.Less(t, time.Since(began), 10*time.Second)

	// Without a next one it moves to the disk that has the data.
	cable2 := cabletest.New(t, w.Addr("post").String())
	w.announce(t)
	next.leave()
	second := register(t, dial(t, cable2.Addr(), insecure.NewCredentials()))
	second.sendMetadata(t, w.metadata())
	w.prove(t, 2, time.Hour)
	second.challenge(t)
	cable2.Cut()
	require.Eventually(t, func() bool { return len(w.worker(t)) == 1 }, 10*time.Second, 20*time.Millisecond)
}

// A busy post-service may leave a request unanswered while it responds to pings. One that
// hangs for too long is replaced.
func TestBusyConnection_StaysUntilItHangs(t *testing.T) {
	t.Parallel() // it waits
	w := start(t, func(c *Config) { c.PingInterval, c.HangTimeout = time.Second, 4*time.Second })
	w.skipRetryDelays(t)
	busy := register(t, w.plain(t))
	busy.sendMetadata(t, w.metadata())
	w.connected(t)
	pending := w.prove(t, 1, time.Hour)
	busy.challenge(t)
	began := time.Now()
	newcomer := register(t, w.plain(t))
	newcomer.sendMetadata(t, w.metadata())
	challenge := newcomer.challenge(t)
	require.GreaterOrEqual(t, time.Since(began), 4*time.Second)
	newcomer.reply(t, w.honest(t, challenge))
	require.NoError(t, (<-pending).err)
	_, err := busy.Recv()
	require.ErrorContains(t, err, "another post-service connected")
}
