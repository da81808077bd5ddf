package syncing

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/internal/fetching"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// lostATXs are of the current epoch and the one before.
var lostATXs = []wire.Hash32{hashOf(wire.HintATX, 9, 38), hashOf(wire.HintATX, 10, 38), hashOf(wire.HintATX, 10, 39)}

// restored returns a node that is synced at once, with a database that calls all epochs complete, but lacks ATXs.
func restored(t *testing.T) *node {
	n := newNode(t, now)
	n.holdings = n.history.holdings(without(lostATXs...))
	for publish := range wire.EpochID(10) {
		n.recorded[publish] = []peer.ID{peertest.ID(0), peertest.ID(1)}
	}
	return n
}

func (n *node) isListed() bool { return n.synced() && n.Status().Listed }

func (n *node) requireListed(limit time.Duration) {
	n.t.Helper()
	n.await("listed", limit, n.isListed)
	for _, id := range lostATXs {
		require.True(n.t, n.holds(id))
	}
}

// busyFor drops the requests for lists of ATXs for some time, as a peer with a full queue does.
func busyFor(d time.Duration) *peertest.Lie {
	end := time.Now().Add(d)
	return &peertest.Lie{Tell: func(_ context.Context, e peertest.Exchange, w io.Writer) error {
		if e.Protocol == fetch.EpochInfo && time.Now().Before(end) {
			return peertest.ErrDropped
		}
		_, err := w.Write(e.Truth)
		return err
	}}
}

func TestSurvey_OneLiarNeitherEndsNorBlocksIt(t *testing.T) {
	for _, lie := range peertest.Lies() {
		t.Run(lie.Name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := restored(t)
				n.connect(without(lostATXs...), &lie).Unlimited = true
				n.connect(everything, busyFor(layerTime))
				n.start()
				pass(layerTime / 2)
				require.True(t, n.synced(), "ballots do not wait")
				n.requireListed(4 * layerTime)
			})
		})
	}
}

func TestSurvey_WaitsForTheHonestPeer(t *testing.T) {
	for name, meanwhile := range map[string]func(*node){
		"that is busy": func(n *node) { n.connect(everything, busyFor(layerTime)) },
		"that connects later": func(n *node) {
			pass(2 * time.Second)
			n.connect(everything, nil)
		},
		"among new nodes": func(n *node) {
			for range 3 {
				n.connect(nothing, nil)
			}
			n.connect(everything, peertest.Named("sluggish"))
		},
		"whose ATXs wait for activation": func(n *node) {
			n.cpu <- struct{}{}
			time.AfterFunc(3*layerTime, func() { <-n.cpu })
			n.connect(everything, nil)
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := restored(t)
				n.connect(without(lostATXs...), nil).Unlimited = true
				n.start()
				meanwhile(n)
				n.requireListed(4 * layerTime)
			})
		})
	}
}

func TestSurvey_StallingPeerCostsLittleBesideTwoOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		for _, lie := range []*peertest.Lie{peertest.Named("silent on ax"), nil, nil} {
			n.connect(everything, lie)
		}
		n.start()
		n.requireListed(layerTime / 2)
	})
}

func TestSurvey_EndsAmongPeersWithoutATXs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		n.connect(nothing, nil)
		n.start()
		n.await("listed", layerTime/2, n.isListed)
	})
}

func TestSurvey_IncludesTheEpochThatBeginsMeanwhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, next := restored(t), hashOf(wire.HintATX, 11, 20)
		n.holdings = n.history.holdings(without(next))
		n.connect(everything, busyFor(12*layerTime))
		n.start()
		n.requireListed(13 * layerTime)
		require.True(t, n.holds(next))
	})
}

func TestSurvey_IsRepeatedAfterAGap(t *testing.T) {
	for name, gap := range map[string]func(*node){
		"no peers": func(n *node) { n.network.Disconnect(peertest.ID(0)) },
		"no peers between two checks": func(n *node) {
			synctest.Wait()
			n.network.Disconnect(peertest.ID(0))
			n.connect(without(lostATXs...), nil)
		},
		"no activation": func(n *node) {
			_, _ = n.deps.Peers.(*fetching.Fetcher).Complete(n.t.Context(), "", contract.TopicATX,
				func() (validation.Result, error) {
					return validation.Result{}, bus.Errorf(bus.Unavailable, "no responders")
				})
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := restored(t)
				n.connect(without(lostATXs...), nil)
				n.start()
				n.await("listed", layerTime, n.isListed)
				gap(n)
				pass(time.Second)
				synctest.Wait() // the node checks once a second, which may be at this very time
				require.True(t, n.synced())
				n.connect(everything, nil)
				n.requireListed(layerTime)
			})
		})
	}
}

func TestSurvey_TwoLiarsThatConnectFirstDoNotEndIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		for range 2 {
			n.connect(without(lostATXs...), nil).Unlimited = true
		}
		n.start()
		pass(2 * time.Second)
		n.connect(everything, nil)
		n.requireListed(4 * layerTime)
	})
}
