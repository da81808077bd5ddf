package fetching_test

import (
	"context"
	"io"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// paced connects a peer with a set of 8 MiB. It calls pause before each 64 KiB, with the bytes that it has sent.
func (w *world) paced(n int, hash wire.Hash32, pause func(ctx context.Context, sent int) error) *sender {
	p, set := &sender{node: node{id: peertest.ID(n)}}, make([]byte, 8*mebibyte)
	copy(set, "valid")
	tell := func(ctx context.Context, e peertest.Exchange, response io.Writer) error {
		sent := 0
		for piece := range slices.Chunk(e.Truth, 64<<10) {
			if err := pause(ctx, sent); err != nil {
				return err
			}
			if _, err := response.Write(piece); err != nil {
				return err
			}
			sent += len(piece)
			p.sent.Add(int64(len(piece)))
		}
		return nil
	}
	w.network.Connect(p.id, &peertest.Peer{
		Store: &store{blobs: map[wire.Hash32][]byte{hash: set}}, Lie: &peertest.Lie{Tell: tell},
	})
	return p
}

// trickleAfter is a pause for paced.
func trickleAfter(quick int, each time.Duration) func(context.Context, int) error {
	return func(ctx context.Context, sent int) error {
		if sent < quick {
			return nil
		}
		return actor.Sleep(ctx, each)
	}
}

func TestFetch_LateSetsGiveUpTheDisk(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.LimitDisk(28 * mebibyte)
		for n := range 4 {
			invented := wire.Hash32{2, byte(n)}
			liar := w.paced(n+2, invented, trickleAfter(6*mebibyte, 10*time.Second))
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			w.Fetch(ctx, wire.HintActiveSet,
				contract.FetchRequest{Hashes: []wire.Hash32{invented}, Peers: []string{liar.id.String()}})
			cancel()
			require.GreaterOrEqual(t, liar.sent.Load(), int64(6*mebibyte))
		}
		<-time.After(20 * time.Second)
		require.Equal(t, stored, w.fetchSet(10*time.Second, w.paced(1, setHash, trickleAfter(0, time.Millisecond))))
	})
}

func TestFetch_BreakingOffLargeSetsIsBanned(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		liar := w.paced(1, setHash, func(_ context.Context, sent int) error {
			if sent > mebibyte {
				return io.ErrClosedPipe
			}
			return nil
		})
		require.Equal(t, failed, w.fetchSet(time.Minute, liar))
		w.requireBanned(&liar.node)
	})
}

func TestFetch_SlowConnectionCarriesOneCopy(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		connection := time.NewTicker(750 * time.Millisecond) // one copy takes 96 s
		defer connection.Stop()
		share := func(ctx context.Context, _ int) error {
			select {
			case <-connection.C:
			case <-ctx.Done():
			}
			return ctx.Err()
		}
		first := w.paced(1, setHash, share)
		w.paced(2, setHash, share)
		require.Equal(t, stored, w.fetchSet(140*time.Second, first))
		w.requireBanned()
	})
}

func TestFetch_LiarEndsAnotherTransferOnlyOnce(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		liar := w.paced(1, setHash, func(ctx context.Context, sent int) error {
			if sent < 7*mebibyte {
				return actor.Sleep(ctx, 250*time.Millisecond)
			}
			return actor.Sleep(ctx, 15*time.Second)
		})
		w.paced(2, setHash, trickleAfter(0, 500*time.Millisecond))
		require.Equal(t, stored, w.fetchSet(2*time.Minute, liar))
	})
}

func TestFetch_LargeSetOutlastsSlowValidation(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.owner.takes = 70 * time.Second
		p := w.paced(1, setHash, trickleAfter(0, time.Millisecond))
		require.Equal(t, stored, w.fetchSet(5*time.Minute, p))
		require.InDelta(t, 8*mebibyte, p.sent.Load(), 1000)
	})
}
