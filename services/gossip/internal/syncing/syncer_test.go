package syncing

import (
	"context"
	"io"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// without selects all objects except some.
func without(hashes ...wire.Hash32) func(wire.Hash32, object) bool {
	return func(hash wire.Hash32, _ object) bool { return !slices.Contains(hashes, hash) }
}

func TestSync_NewNodeWithinLimitsOfReference(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, 0)
		p := n.connect(everything, nil)
		n.start()
		n.await("listening", time.Minute, n.listening)
		require.Equal(t, contract.GossipReply{
			Listening: true, ATXSynced: true, Evidence: contract.EvidenceAwaited,
		}, n.Status())
		require.Zero(t, n.lacks(now))
		require.Zero(t, n.lacked, "layers are processed with their ballots")
		require.True(t, n.holds(hashOf(wire.HintBlock, 40, 0)), "a block that the state lacked")
		require.True(t, n.holdings.certified[now-1])
		require.False(t, n.holdings.certified[now-5], "certificates of earlier layers are not needed")
		n.await("synced", 20*time.Second, n.synced)
		n.await("evidence", layerTime, n.hasEvidence)
		for _, protocol := range fetch.Protocols() {
			require.Equal(t, peertest.Count{Served: p.Count(protocol).Served}, p.Count(protocol), protocol)
		}
		require.Equal(t, 9+10, p.Count(fetch.EpochInfo).Served, "each past epoch, and then each epoch at a witness")
		require.Empty(t, n.warned())
	})
}

// Other nodes keep the peer's queue nearly full, so that each list takes nine seconds.
func TestSync_WaitsInQueueOfBusyPeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, 0)
		p := n.connect(everything, nil)
		others, ctx := actor.NewGroup(t.Context())
		defer others.Stop()
		for range 8 {
			others.Spawn(func() {
				for ctx.Err() == nil {
					_ = p.Serve(ctx, fetch.EpochInfo, []byte{4}, io.Discard)
				}
			})
		}
		n.start()
		n.await("synced", 3*time.Minute, n.synced)
		require.Zero(t, n.lacks(now))
		require.Zero(t, p.Count(fetch.EpochInfo).Abandoned+p.Count(fetch.EpochInfo).Dropped)
	})
}

// Other nodes fill the peer's queue in two of three seconds.
func TestSync_RepeatsListsThatPeerDrops(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, requests := newNode(t, 0), 0
		n.connect(everything, &peertest.Lie{Tell: func(_ context.Context, e peertest.Exchange, w io.Writer) error {
			if e.Protocol == fetch.EpochInfo {
				requests++
				if requests%3 > 0 {
					return peertest.ErrDropped
				}
			}
			_, err := w.Write(e.Truth)
			return err
		}})
		n.start()
		n.await("synced", time.Minute, n.synced)
		require.Zero(t, n.lacks(now))
	})
}

func TestSync_RestartListsNoOldEpochAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, 0)
		p := n.connect(everything, nil)
		n.start()
		n.await("evidence", time.Minute, n.hasEvidence)
		n.stop()
		lists := p.Count(fetch.EpochInfo).Served
		n.start()
		synctest.Wait()
		require.True(t, n.synced(), "the node has missed at most a layer")
		pass(layerTime)
		require.Equal(t, lists+2*2, p.Count(fetch.EpochInfo).Served, "only the survey, which asks a single peer twice")
	})
}

func TestSync_SyncedNodeFetchesWhatGossipMissed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, now)
		rare := hashOf(wire.HintBallot, uint32(now+2), 3)
		for range 3 {
			n.connect(without(rare), nil)
		}
		slow := n.connect(everything, peertest.Named("sluggish"))
		n.start()
		pass(3 * layerTime)
		afterSurvey := slow.Count(fetch.LayerBallots).Served
		pass(7 * layerTime)
		require.True(t, n.synced())
		require.Zero(t, n.lacks(now+9), "also a ballot that only a slow peer has")
		require.Equal(t, afterSurvey+7, slow.Count(fetch.LayerBallots).Served, "one request for each layer")
		require.True(t, n.holds(hashOf(wire.HintATX, 10, 0)), "ATXs of the current epoch")
	})
}

func TestSync_NodeWithoutPeersStopsAndRejoins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, now)
		n.connect(everything, nil)
		n.start()
		pass(layerTime)
		n.network.Disconnect(peertest.ID(0))
		pass(layerTime / 2)
		require.True(t, n.synced(), "a peer may restart")
		n.await("not synced", layerTime, func() bool { return !n.listening() })
		pass(5 * layerTime)
		require.False(t, n.listening())
		n.connect(everything, nil)
		n.await("synced", 2*layerTime, n.synced)
		require.Zero(t, n.lacks(now+7))
	})
}

// Consensus keeps processing layers, but that is the node's own progress.
func TestSync_NodeWhosePeersDoNotAnswerStops(t *testing.T) {
	for _, lie := range []string{"silent", "refusing"} {
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, now)
			n.connect(everything, peertest.Named(lie))
			n.start()
			synctest.Wait()
			require.True(t, n.synced())
			n.await("not synced", 3*layerTime, func() bool { return !n.listening() })
			pass(10 * layerTime)
			require.False(t, n.listening())
			require.Empty(t, n.network.Banned(), "the node's own connection may be at fault")
		})
	}
}

func TestSync_NotSyncedWhileBallotsLackDependencies(t *testing.T) {
	for peers := 1; peers <= 3; peers++ {
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, 0)
			for range peers {
				n.connect(without(hashOf(wire.HintActiveSet, 10, 0)), nil)
			}
			n.start()
			pass(3 * time.Minute)
			require.False(t, n.listening())
			require.Contains(t, n.warned(), "syncing failed; retrying")
			require.Empty(t, n.network.Banned(), "honest peers delete active sets")
			n.connect(everything, nil)
			n.await("synced", time.Minute, n.synced)
			require.Zero(t, n.lacks(now))
		})
	}
}

// All peers list an ATX whose PoET proof none of them has.
func TestSync_ObjectThatNoPeerDeliversCostsOnePeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, 0)
		h := *n.history
		h.objects = maps.Clone(h.objects)
		h.order = slices.Clone(h.order)
		lost := h.add(wire.HintPoet, 3, 1)
		h.add(wire.HintATX, 3, 1000, lost)
		n.holdings = h.holdings(nothing)
		for range 4 {
			n.connect(without(lost), nil)
		}
		n.start()
		n.await("synced", 2*time.Minute, n.synced)
		pass(5 * time.Minute)
		require.True(t, n.synced())
		require.Equal(t, 1, n.lacks(now))
		require.Contains(t, n.warned(), "some objects of past epochs are not available; continuing without them")
		require.LessOrEqual(t, len(n.network.Banned()), 1)
	})
}

func TestSync_FirstPeerHasEmptyOrShortLists(t *testing.T) {
	for _, lie := range []string{"empty lists", "half lists"} {
		synctest.Test(t, func(t *testing.T) {
			n := newNode(t, 0)
			n.connect(everything, peertest.Named(lie))
			n.start()
			n.await("synced", time.Minute, n.synced)
			n.stop()
			n.connect(everything, nil)
			n.start()
			n.await("all ATXs", time.Minute, func() bool {
				return len(n.list(wire.HintATX, 1)) == identities && len(n.list(wire.HintATX, 8)) == identities
			})
		})
	}
}

// The node is restarted while it syncs, after a liar has delivered one ATX of each epoch.
func TestSync_RestartDoesNotTakeOnePeersWord(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, 0)
		for publish := range wire.EpochID(10) {
			n.recorded[publish] = []peer.ID{peertest.ID(0)}
		}
		n.connect(everything, peertest.Named("half lists")).Unlimited = true
		n.connect(everything, nil)
		n.start()
		n.await("ATXs", time.Minute, func() bool { return n.Status().ATXSynced })
		require.Len(t, n.list(wire.HintATX, 9), identities)
	})
}

// Two peers are further than the node, but not synced either.
func TestSync_AmongNodesThatSync(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, 0)
		for range 2 {
			n.connect(n.before(50), nil).Unlimited = true
		}
		n.connect(everything, peertest.Named("a little slow"))
		n.start()
		n.await("listening", time.Minute, n.listening)
		require.Zero(t, n.lacks(now)+n.lacked)
	})
}

// New nodes answer at once, because they have nothing.
func TestSync_AmongNewNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, 0)
		for range 3 {
			n.connect(nothing, nil).Unlimited = true
		}
		n.connect(everything, peertest.Named("a little slow"))
		n.start()
		n.await("ATXs", time.Minute, func() bool { return n.Status().ATXSynced })
		require.Len(t, n.list(wire.HintATX, 9), identities)
		n.await("listening", time.Minute, n.listening)
		require.Zero(t, n.lacked)
		require.Empty(t, n.network.Banned())
	})
}

// The node participates, but hare did not decide the last layers: without them it makes no block.
func TestSync_ParticipantImportsCertificates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, now-2)
		n.processed, n.undecided = now-1, 2
		n.connect(everything, nil)
		n.start()
		pass(time.Second)
		require.True(t, n.synced())
		require.True(t, n.holds(hashOf(wire.HintBlock, uint32(now-2), 0)))
		require.True(t, n.holds(hashOf(wire.HintBlock, uint32(now-1), 0)))
	})
}

// The peer has ballots in layers that the node has completed.
func TestSync_ImportsBallotsAfterFork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, now)
		early, late := hashOf(wire.HintBallot, 99, 3), hashOf(wire.HintBallot, 100, 3)
		n.holdings = n.history.holdings(without(early, late))
		p := n.connect(everything, nil)
		n.start()
		pass(layerTime)
		require.False(t, n.holds(late), "the hashes are the same")
		n.holdings.mu.Lock()
		n.fork = 100
		n.holdings.mu.Unlock()
		n.await("import", layerTime, func() bool { return n.holds(late) })
		require.False(t, n.holds(early))
		pass(10 * layerTime)
		require.LessOrEqual(t, p.Count(fetch.MeshHashes).Served, 2*12, "the same difference is not imported twice")
		require.Empty(t, n.network.Banned(), "an honest peer can be on another fork")
	})
}

// No hashes show a difference while neither the node nor its peers can apply layers.
func TestSync_ImportsBallotsOfUndecidedLayers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newNode(t, now)
		decided, open := hashOf(wire.HintBallot, uint32(now-8), 3), hashOf(wire.HintBallot, uint32(now-7), 3)
		n.holdings, n.undecided = n.history.holdings(without(decided, open)), 7
		n.connect(everything, nil)
		n.start()
		pass(time.Second)
		require.True(t, n.holds(open))
		require.False(t, n.holds(decided))
	})
}

// An ATX that arrives before what it builds on is validated twice.
func TestInterleave_OrdersATXsByEpoch(t *testing.T) {
	lists := []*listing{{}, {}, {}}
	var expected []wire.Hash32
	for _, epoch := range []byte{0, 1, 0, 0, 2, 1, 1, 2, 2} { // a sample of the later ones comes early
		for range sampleSize {
			id := wire.Hash32{byte(len(lists[epoch].unknown)), epoch}
			lists[epoch].unknown, expected = append(lists[epoch].unknown, id), append(expected, id)
		}
	}
	slices.Reverse(lists[1].unknown)
	require.Equal(t, expected, interleave(lists))
}

func TestPublished_ChangesLateInTheEpoch(t *testing.T) {
	s := New(Config{
		Network: network.Params{LayersPerEpoch: 10},
		Syncer:  settings.Syncer{EpochEndFraction: 0.8},
	}, Deps{})
	for _, c := range []struct{ layer, publish, next wire.LayerID }{
		{0, 0, 9}, {8, 0, 9}, {9, 0, 19}, {10, 0, 19}, {19, 1, 29}, {28, 1, 29},
	} {
		publish, next := s.followedEpoch(c.layer)
		require.EqualValues(t, c.publish, publish, "layer %d", c.layer)
		require.Equal(t, c.next, next, "layer %d", c.layer)
	}
}
