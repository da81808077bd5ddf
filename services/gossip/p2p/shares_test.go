package p2p

import (
	"context"
	"os"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	libpeer "github.com/libp2p/go-libp2p/core/peer"
	"github.com/stretchr/testify/require"
	"golang.org/x/time/rate"
)

func TestShares_LeaveRoomForOthers(t *testing.T) {
	s := newShares(8)
	for _, c := range []struct {
		peer libpeer.ID
		gets int64
	}{{"a", 4}, {"b", 2}, {"c", 1}, {"d", 1}, {"e", 1}} {
		for !s.exhausted(c.peer) {
			s.add(c.peer, 1)
		}
		require.Equal(t, c.gets, s.held[c.peer], c.peer)
	}
	for p, n := range s.held {
		s.add(p, -n)
	}
	require.Equal(t, newShares(8), s)
}

// A request waits for one turn of a peer with 50 requests, which has only some of them running.
func TestServer_PeersAlternate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &server{queue: newShares(100), running: newSlots(maxRunning), rate: newFairRate(1, 1)}
		ctx, cancel := context.WithCancel(t.Context())
		var flood sync.WaitGroup
		running := make(chan struct{}, 50)
		for range cap(running) {
			flood.Go(func() { _ = s.inTurn(ctx, "flood", func() { running <- struct{}{}; <-ctx.Done() }) })
		}
		synctest.Wait()
		require.ErrorIs(t, s.inTurn(ctx, "flood", nil), errQueueFull)
		start := time.Now()
		require.NoError(t, s.inTurn(ctx, "honest", func() {}))
		require.Equal(t, 2*time.Second, time.Since(start))
		time.Sleep(time.Minute)
		require.Len(t, running, maxRunning)
		cancel()
		flood.Wait()
		require.Empty(t, s.queue.held)
		require.Empty(t, s.running.peers)
		require.Empty(t, s.rate.reserving.peers)
	})
}

// reader is a peer that reads so many bytes in a second.
type reader struct {
	rate     rate.Limit
	deadline time.Time
}

func (r *reader) SetWriteDeadline(t time.Time) error { r.deadline = t; return nil }

func (r *reader) Write(p []byte) (int, error) {
	takes := time.Duration(float64(len(p)) / float64(r.rate) * float64(time.Second))
	left := time.Until(r.deadline)
	time.Sleep(min(takes, left))
	if takes > left {
		return 0, os.ErrDeadlineExceeded
	}
	return len(p), nil
}

// respondTo writes a response to a reader, and returns how many seconds that took.
func respondTo(p libpeer.ID, r *reader, bandwidth *fairRate, response []byte) (float64, error) {
	start := time.Now()
	_, err := (&responseWriter{stream: r, maxLag: 25 * time.Second, await: func(n int) error {
		return bandwidth.wait(context.Background(), p, n)
	}}).Write(response)
	return time.Since(start).Seconds(), err
}

func TestResponse_SlowReaderIsCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		response := make([]byte, 4<<20)
		_, err := respondTo("a", &reader{rate: minReadRate}, newBandwidth(0), response)
		require.NoError(t, err)
		took, err := respondTo("a", &reader{rate: minReadRate / 8}, newBandwidth(0), response)
		require.ErrorIs(t, err, os.ErrDeadlineExceeded)
		require.Less(t, took, 30.0)
	})
}

// A peer with nine responses gets as much as a peer with one. Neither is too slow because it waits.
func TestResponse_PeersShareTheBandwidth(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const limit, seconds = 64 << 10, 64
		bandwidth, response, start := newBandwidth(limit), make([]byte, seconds*limit), time.Now()
		var greedy sync.WaitGroup
		for range 9 {
			greedy.Go(func() { _, _ = respondTo("greedy", &reader{rate: 1e9}, bandwidth, response) })
		}
		took, err := respondTo("modest", &reader{rate: 1e9}, bandwidth, response)
		require.NoError(t, err)
		require.InDelta(t, 2*seconds, took, 1)
		greedy.Wait()
		require.InDelta(t, 10*seconds, time.Since(start).Seconds(), 1)
	})
}
