package fetching_test

import (
	"context"
	"io"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

const (
	mebibyte = 1 << 20
	// setSize is above the limit of a batch.
	setSize = 33 * mebibyte
)

var setHash = wire.Hash32{1}

// sender is a peer with a large set, which it begins to send after a delay, at a rate in MiB a second.
type sender struct {
	node
	sent atomic.Int64
}

func (w *world) sender(n int, text string, delay time.Duration, rate int) *sender {
	p, set := &sender{node: node{id: peertest.ID(n)}}, make([]byte, setSize)
	copy(set, text)
	tell := func(ctx context.Context, e peertest.Exchange, response io.Writer) error {
		err := actor.Sleep(ctx, delay)
		for piece := range slices.Chunk(e.Truth, mebibyte) {
			if err != nil {
				break
			}
			var n int
			if n, err = response.Write(piece); err == nil {
				err = actor.Sleep(ctx, time.Second/time.Duration(rate))
			}
			p.sent.Add(int64(n))
		}
		return err
	}
	w.network.Connect(p.id, &peertest.Peer{
		Store: &store{blobs: map[wire.Hash32][]byte{setHash: set}}, Lie: &peertest.Lie{Tell: tell},
	})
	return p
}

func (w *world) fetchSet(patience time.Duration, holder *sender) contract.FetchOutcome {
	ctx, cancel := context.WithTimeout(w.t.Context(), patience)
	defer cancel()
	request := contract.FetchRequest{Hashes: []wire.Hash32{setHash}, Peers: []string{holder.id.String()}}
	return w.Fetch(ctx, wire.HintActiveSet, request).Outcomes[0]
}

// A server of go-spacemesh reads the whole set before its first byte, so that a second peer is asked.
func TestFetch_LargeSetIsReceivedOnce(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		first, second := w.sender(1, "valid", time.Second, 5), w.sender(2, "valid", time.Second, 5)
		require.Equal(t, failed, w.fetchSet(2*time.Second, first))
		<-time.After(time.Second)
		require.Equal(t, stored, w.fetchSet(time.Minute, first), "it has continued without a caller")
		require.Equal(t, stored, w.fetchSet(time.Minute, second), "a ballot that was validated just before")
		<-time.After(time.Minute)
		require.InDelta(t, setSize, first.sent.Load()+second.sent.Load(), 1000)
		w.requireBanned()
	})
}

func TestFetch_LargeSetBesideSlowPeer(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		slow, start := w.sender(1, "valid", time.Second, 1), time.Now()
		w.sender(2, "valid", time.Second, 33)
		require.Equal(t, stored, w.fetchSet(time.Minute, slow))
		require.Less(t, time.Since(start), 7*time.Second)
		<-time.After(time.Minute)
		require.Less(t, slow.sent.Load(), int64(setSize/4), "its transfer ends with the search")
		w.requireBanned()
	})
}

func TestFetch_LargeSetBesideForger(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		forger := w.sender(1, "false", time.Second, 33)
		w.sender(2, "valid", time.Second, 33)
		require.Equal(t, stored, w.fetchSet(10*time.Second, forger))
		w.requireBanned(&forger.node)
	})
}

func TestFetch_LargeSetWithoutDiskCostsNoPeer(t *testing.T) {
	t.Setenv("TMPDIR", "/dev/null")
	inWorld(t, 0, func(t *testing.T, w *world) {
		p := w.sender(1, "valid", 0, 33)
		for range 3 {
			require.Equal(t, failed, w.fetchSet(time.Minute, p))
		}
		w.requireBanned()
	})
}

func TestFetch_BatchOfBlocks_Largest(t *testing.T) {
	needs.Suite(t)
	inWorld(t, 0, func(t *testing.T, w *world) {
		w.owner.validate = func(contract.FetchedObject) validation.Result {
			return validation.Result{Action: validation.Accept}
		}
		s, block := valid(), make([]byte, 3_300_000) // with 100,000 transactions
		var request contract.FetchRequest
		for i := range byte(32) {
			request.Hashes, s.blobs[wire.Hash32{i + 1}] = append(request.Hashes, wire.Hash32{i + 1}), block
		}
		w.join(1, s, "")
		require.Equal(t, slices.Repeat([]contract.FetchOutcome{stored}, 32),
			w.Fetch(t.Context(), wire.HintBlock, request).Outcomes)
	})
}

// A result has only the first of the ATXs that an active set lacks.
func TestFetch_ValidatesAgainWhileLongListsAreStored(t *testing.T) {
	inWorld(t, 0, func(t *testing.T, w *world) {
		const parts, part = 7, 1024
		ballot, s := wire.Hash32{1}, valid(wire.Hash32{1})
		var lacking []validation.Missing
		for i := range parts * part {
			hash := wire.Hash32{2, byte(i), byte(i >> 8)}
			lacking, s.blobs[hash] = append(lacking, validation.Missing{Hint: wire.HintATX, Hash: hash}), []byte{1}
		}
		w.owner.validate = func(o contract.FetchedObject) validation.Result {
			if n := len(w.owner.stored); o.Hash == ballot && n < len(lacking) {
				return validation.Result{Action: validation.Ignore, Missing: lacking[n : n+part]}
			}
			return validation.Result{Action: validation.Accept}
		}
		require.Equal(t, []contract.FetchOutcome{stored}, w.fetchATXs([]*node{w.join(1, s, "")}, ballot))
	})
}
