package peertest

import (
	"context"
	"encoding/json"
	"io"
	"os"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
)

// The transcript has each request as a server of go-spacemesh took it from its queue. Those that their client had
// abandoned took as long as the others.
func TestPeer_TakesTurnsAsReference(t *testing.T) {
	file, err := os.Open("testdata/ax1-livelock.jsonl")
	require.NoError(t, err)
	defer func() { _ = file.Close() }()
	synctest.Test(t, func(t *testing.T) {
		var p Peer
		var expected Count
		var last int64
		var gaps []time.Duration // by which the reference was slower
		abandoned, cancel := context.WithCancel(t.Context())
		cancel()
		for turns := json.NewDecoder(file); turns.More(); {
			var turn struct {
				At    int64  `json:"served_at_ms"`
				Error string `json:"stream_error"`
			}
			require.NoError(t, turns.Decode(&turn))
			ctx, count, start := t.Context(), &expected.Served, time.Now()
			if turn.Error != "" {
				ctx, count = abandoned, &expected.Abandoned
			}
			*count++
			_ = p.Serve(ctx, fetch.EpochInfo, nil, io.Discard)
			if gap := time.Duration(turn.At-last) * time.Millisecond; last != 0 && gap > 0 { // it has several runs
				gaps = append(gaps, gap-time.Since(start))
			}
			last = turn.At
		}
		slices.Sort(gaps)
		require.Greater(t, gaps[0], -50*time.Millisecond)
		require.Less(t, gaps[len(gaps)/2], 5*time.Millisecond)
		require.Equal(t, expected, p.Count(fetch.EpochInfo))
	})
}

func TestPeer_QueueHasTenPlaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p Peer
		require.NoError(t, p.Serve(t.Context(), fetch.EpochInfo, nil, io.Discard))
		var requests actor.Group
		for range 11 {
			requests.Go(func() error { return p.Serve(t.Context(), fetch.EpochInfo, nil, io.Discard) })
		}
		require.ErrorIs(t, requests.Wait(), ErrDropped)
		require.Equal(t, Count{Served: 11, Dropped: 1}, p.Count(fetch.EpochInfo))
	})
}
