package syncing

import (
	"context"
	"fmt"
	"io"
	"maps"
	"runtime"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// syncBeside returns a new node that has synced from four peers, of which the first lies, and the time for that.
func syncBeside(t *testing.T, lie *peertest.Lie, unlimited bool) (*node, time.Duration) {
	n := newNode(t, 0)
	n.connect(everything, lie).Unlimited = unlimited || lie != nil // a liar is as fast as it likes
	for range 3 {
		// The liar's lists arrive first. Otherwise the node may never ask it for what it lists, and it tells no lie.
		honest := n.connect(everything, nil)
		honest.Unlimited, honest.Latency = unlimited, time.Millisecond
	}
	n.start()
	took := n.await("listening", time.Minute, n.listening)
	require.Zero(t, n.lacks(now))
	require.Zero(t, n.lacked, "layers are processed with their ballots")
	return n, took
}

// requireBanned requires that the first peer is banned, and that the node participates meanwhile.
func (n *node) requireBanned(provable bool) {
	n.await("synced", 20*time.Second, n.synced)
	liar := peertest.ID(0).String()
	for end := time.Now().Add(time.Minute); time.Now().Before(end) && n.network.Banned()[liar] == ""; {
		require.True(n.t, n.synced())
		pass(time.Second)
	}
	banned := slices.Collect(maps.Keys(n.network.Banned()))
	require.Subset(n.t, []string{liar}, banned, "%v", n.network.Banned())
	require.True(n.t, !provable || len(banned) == 1, "the liar is banned")
}

// The honest peers have the rate limits of go-spacemesh, and then none, which leaves less time to hide a delay in.
func TestSync_BesideOneLiarInFour(t *testing.T) {
	needs.Time(t)
	for _, unlimited := range []bool{false, true} {
		var usual time.Duration
		synctest.Test(t, func(t *testing.T) { _, usual = syncBeside(t, nil, unlimited) })
		for _, lie := range peertest.Lies() {
			t.Run(fmt.Sprintf("%s, unlimited %t", lie.Name, unlimited), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					start := time.Now()
					n, took := syncBeside(t, &lie, unlimited)
					require.LessOrEqual(t, took, usual*3/2)
					n.requireBanned(lie.Provable)
					t.Logf("%.2f times %v; ban %v within %v", float64(took)/float64(usual), usual,
						slices.Collect(maps.Values(n.network.Banned())), time.Since(start))
				})
			})
		}
	}
}

// All honest peers list nothing for the last epochs, because the network has paused.
func TestSync_BesideSlowLiarAfterPause(t *testing.T) {
	sync := func(lie *peertest.Lie) (took time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, 0)
			for _, l := range []*peertest.Lie{lie, nil, nil, nil} {
				n.connect(n.before(100), l).Unlimited = true
			}
			n.start()
			took = n.await("listening", 5*time.Minute, n.listening)
			require.Zero(t, n.lacks(100))
		})
		return took
	}
	usual := sync(nil)
	for _, lie := range []string{"silent", "sluggish", "silent on ax", "trickling on ld"} {
		require.LessOrEqual(t, sync(peertest.Named(lie)), usual*3/2, lie)
	}
}

func TestSync_EndlessListTakesBoundedMemory(t *testing.T) {
	needs.Time(t)
	synctest.Test(t, func(t *testing.T) {
		heap := func() int64 {
			var stats runtime.MemStats
			runtime.GC()
			runtime.ReadMemStats(&stats)
			return int64(stats.HeapAlloc)
		}
		smallHistory()
		endless, before, most := peertest.Endless(), heap(), int64(0)
		n, _ := syncBeside(t, &peertest.Lie{Tell: func(ctx context.Context, e peertest.Exchange, w io.Writer) error {
			err := endless.Tell(ctx, e, w)
			if e.Protocol == fetch.EpochInfo {
				most = max(most, heap())
			}
			return err
		}}, true)
		n.requireBanned(true)
		require.Less(t, most-before, int64(64<<20), "the list has 256 MB")
	})
}

// The liar signs its certificates itself, so that only consensus can tell.
func TestSync_SignedFalseCertificates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		plain := peertest.Named("false certificates")
		n, _ := syncBeside(t, &peertest.Lie{Tell: func(ctx context.Context, e peertest.Exchange, w io.Writer) error {
			var r wire.OpinionRequest
			if e.Protocol != fetch.Opinions || codec.Decode(e.Request, &r) != nil || r.Block == nil {
				return plain.Tell(ctx, e, w)
			}
			return fetch.WriteResponse(w, codec.MustEncode(smallHistory().certify(r.Layer, *r.Block)), nil)
		}}, true)
		n.requireBanned(true)
	})
}

// With two peers there is no majority to go by.
func TestSync_BesideOneLiarInTwo(t *testing.T) {
	for _, lie := range peertest.Lies() {
		t.Run(lie.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newNode(t, now-20)
				n.connect(everything, &lie).Unlimited = true
				n.connect(everything, nil).Unlimited = true
				n.start()
				n.await("synced", 3*time.Minute, n.synced)
				require.Zero(t, n.lacks(now))
				require.Empty(t, n.network.Banned()[peertest.ID(1).String()])
			})
		})
	}
}

// The liars are faster than the honest peers, and tell the same lie.
func TestSync_BesideTwoLiarsInFive(t *testing.T) {
	needs.Time(t)
	for _, lie := range peertest.Lies() {
		t.Run(lie.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := newNode(t, now-30)
				for range 2 {
					n.connect(everything, &lie).Unlimited = true
				}
				for range 3 {
					n.connect(everything, peertest.Named("a little slow"))
				}
				n.start()
				n.await("listening", 3*time.Minute, n.listening)
				require.Zero(t, n.lacks(now))
				require.Zero(t, n.lacked, "layers are processed with their ballots")
			})
		})
	}
}
