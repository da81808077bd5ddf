package p2p

import (
	"bytes"
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip"
)

func TestTimeCheck_ComparesClocks(t *testing.T) {
	client, _ := pair(t, unchanged, nil)
	round := client.askTime(t.Context(), 7)
	require.True(t, round.Ready(1))
	require.Less(t, round.Offset().Abs(), time.Minute)
}

// ahead returns a clock.
func ahead(by time.Duration) func() time.Time { return func() time.Time { return time.Now().Add(by) } }

// among runs a host among three peers, with a clock that is ahead by the first duration; the others
// are for the peers' clocks. It returns the host, its log, and the result of Run.
func among(t *testing.T, clocks ...time.Duration) (*Host, lines, <-chan error) {
	var peers []string
	for _, by := range clocks[1:] {
		h, err := Listen(localConfig(t), Deps{Now: ahead(by)})
		require.NoError(t, err)
		run(t, h, gossip.Handlers{})
		peers = append(peers, h.Addrs()...)
	}
	c := localConfig(t, peers...)
	c.MinPeers = len(peers)
	c.Time.Interval, c.Time.RetryInterval = tick, tick
	log, ended := make(lines, 64), make(chan error, 1)
	h, err := Listen(c, Deps{Log: slog.New(slog.NewTextHandler(log, nil)), Now: ahead(clocks[0])})
	require.NoError(t, err)
	h.dial(t.Context(), 1, h.bootnodes...) // otherwise the first peer may be the only one of the first round
	require.Len(t, h.libp2p.Network().Peers(), len(peers))
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		defer close(ended)
		ended <- h.Run(ctx, gossip.Handlers{})
	}()
	t.Cleanup(func() {
		cancel()
		for range ended { // until it has ended
		}
	})
	return h, log, ended
}

// The host warns of its clock, and stops after ten rounds (spec 08 §11.2).
func TestTimeCheck_StopsTheHost(t *testing.T) {
	h, log, ended := among(t, time.Minute, 0, 0, 0)
	require.Contains(t, log.await(t, "local clock differs from the peers' clocks"), "level=WARN")
	require.InDelta(t, -60, testutil.ToFloat64(h.metrics.clock), 10)
	require.ErrorIs(t, <-ended, ErrClock)
}

// A single peer with another clock changes nothing.
func TestTimeCheck_ToleratesAPeersClock(t *testing.T) {
	h, _, ended := among(t, 0, time.Hour, 0, 0)
	rounds := testutil.ToFloat64(h.metrics.clock)
	for range 2 * h.cfg.Time.MaxOffsetErrors { // the offset differs in each round
		require.Eventually(t, func() bool { return testutil.ToFloat64(h.metrics.clock) != rounds }, patience, tick)
		rounds = testutil.ToFloat64(h.metrics.clock)
		require.InDelta(t, 0, rounds, 10)
	}
	require.Empty(t, ended)
}

// One peer is enough to ask, and a jump of the clock voids its answer at once.
func TestTimeCheck_AsksAgainAfterAJump(t *testing.T) {
	other, err := Listen(localConfig(t), Deps{})
	require.NoError(t, err)
	run(t, other, gossip.Handlers{})
	var jump atomic.Int64
	h, err := Listen(localConfig(t, other.Addrs()...), Deps{Now: func() time.Time {
		return time.Now().Add(time.Duration(jump.Load()))
	}})
	require.NoError(t, err)
	require.True(t, h.Clock().Doubted)
	run(t, h, gossip.Handlers{})
	require.Eventually(t, func() bool { return !h.Clock().Doubted }, patience, tick)
	jump.Store(int64(time.Hour))
	require.True(t, h.Clock().Doubted)
	require.Eventually(t, func() bool { return h.Clock().Offset.Round(time.Minute) == -time.Hour }, patience, tick)
	jump.Store(0)
	require.Eventually(t, func() bool { return !h.Clock().Doubted }, patience, tick)
}

func FuzzReadCompacts(f *testing.F) {
	f.Add(codec.MustEncode(&wire.PeerTimeResponse{ID: 1, Timestamp: 1 << 62}))
	f.Add([]byte{0xff, 1})
	f.Add([]byte("0\x130000000\x00"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		var m, again wire.PeerTimeResponse
		if readCompacts(bytes.NewReader(raw), &m, 2) == nil { // also if it is longer than needed
			require.NoError(t, readCompacts(bytes.NewReader(codec.MustEncode(&m)), &again, 2))
			require.Equal(t, m, again)
		}
	})
}

func TestReplicas_AreNeitherPeersNorWitnessesOfTheClock(t *testing.T) {
	host, replica := pair(t, unchanged, nil)
	require.Eventually(t, func() bool { return !host.Clock().Doubted }, patience, tick)
	host.SetReplicas([]string{replica.ID()})
	require.Empty(t, host.Peers())
	require.ErrorIs(t, host.Publish(contract.TopicATX, []byte("x")), errNoMesh)
	require.Eventually(t, func() bool { return host.Clock().Doubted }, patience, tick)
}
