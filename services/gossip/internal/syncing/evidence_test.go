package syncing

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// outdated selects what a node has that left the network some layers ago, before the lost ATXs.
func outdated(hash wire.Hash32, o object) bool {
	return smallHistory().before(now-4)(hash, o) && without(lostATXs...)(hash, o)
}

func (n *node) hasEvidence() bool {
	return n.isListed() && n.Status().Evidence == contract.EvidenceFound
}

func (n *node) requireEvidenceAndLostATXs() {
	n.t.Helper()
	n.await("evidence", 3*layerTime, n.hasEvidence)
	for _, id := range lostATXs {
		require.True(n.t, n.holds(id))
	}
}

func TestEvidence_NoNumberOfPeersReplacesTheNetwork(t *testing.T) {
	for name, has := range map[string]func(wire.Hash32, object) bool{"stale peers": outdated, "new peers": nothing} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := restored(t)
				n.holdings = n.history.holdings(outdated)
				for range 5 {
					n.connect(has, nil).Unlimited = true
				}
				n.start()
				pass(8 * layerTime)
				status := n.Status()
				require.True(t, n.isListed(), "identities with intact records go on")
				require.Equal(t, contract.EvidenceAwaited, status.Evidence)
				require.True(t, status.Silent)
				require.NoError(t, n.MissedDuty(), "no other replica does better")

				n.connect(everything, nil)
				n.requireEvidenceAndLostATXs()
				require.False(t, n.Status().Silent)
			})
		})
	}
}

func TestEvidence_StalePeersDoNotOutvoteASlowWitness(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		for range 3 {
			n.connect(outdated, nil).Unlimited = true
		}
		n.connect(everything, busyFor(layerTime))
		n.start()
		n.requireListed(3 * layerTime)
	})
}

// The replica has the node's own database, with the ballots that it has received.
func TestEvidence_AReplicaIsNoWitness(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		n.replica = peertest.ID(0)
		n.connect(without(lostATXs...), nil)
		n.start()
		pass(4 * layerTime)
		require.False(t, n.Status().Listed)
		n.connect(everything, nil)
		n.requireEvidenceAndLostATXs()
	})
}

// The ballots arrive through another replica.
func TestEvidence_ALeaderWithOnlyStalePeersMissesItsDuty(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		n.connect(outdated, nil)
		n.start()
		n.await("a missed duty", layerTime, func() bool { return n.MissedDuty() != nil })
		require.Equal(t, contract.EvidenceAwaited, n.Status().Evidence)
		n.connect(everything, nil)
		n.requireEvidenceAndLostATXs()
		require.NoError(t, n.MissedDuty())
	})
}

func TestEvidence_APeerThatConnectsWhileIdentitiesListenIsAsked(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		n.connect(without(lostATXs...), nil)
		n.start()
		n.await("evidence", layerTime, n.hasEvidence)
		pass(layerTime)
		n.connect(everything, nil)
		n.await("the lost ATXs", layerTime/5, func() bool { return n.holds(lostATXs[2]) })
	})
}

// The peer relays no ATX that it fetches, so only another list shows it.
func TestEvidence_AWitnessThatWasStillFetchingIsAskedAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		witness := n.connect(without(lostATXs...), nil)
		n.start()
		n.await("evidence", layerTime, n.hasEvidence)
		witness.Store.(*holdings).putAll(everything)
		n.await("the lost ATXs", layerTime, func() bool { return n.holds(lostATXs[2]) })
	})
}

func TestEvidence_StalePeersThatReturnToTheNetworkGetTimeToCatchUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		n.holdings = n.history.holdings(outdated)
		var peers []*holdings
		for range 3 {
			p := n.connect(outdated, nil)
			p.Unlimited = true
			peers = append(peers, p.Store.(*holdings))
		}
		n.start()
		pass(4 * layerTime)
		for _, p := range peers {
			p.putAll(without(lostATXs...))
		}
		n.stop() // as when another replica takes over
		n.start()
		pass(layerTime / 2)
		for _, p := range peers {
			p.putAll(everything)
		}
		n.requireEvidenceAndLostATXs()
	})
}

// The ballots arrive through another replica, which also passes them on to the stale peer.
func TestEvidence_ALeaderMissesItsDutyBeforeAStalePeerCountsWithCopiedBallots(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		n.holdings = n.history.holdings(outdated)
		stale := n.connect(outdated, nil)
		stale.Unlimited = true
		n.start()
		pass(4 * layerTime)
		n.putAll(without(lostATXs...))
		stale.Store.(*holdings).putAll(without(lostATXs...))
		n.await("a missed duty", layerTime, func() bool { return n.MissedDuty() != nil })
		require.Equal(t, contract.EvidenceAwaited, n.Status().Evidence)
	})
}

func TestEvidence_ManyStalePeersDoNotEndTheAsking(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		witness := n.connect(without(lostATXs...), nil)
		for range maxAsked - 1 {
			n.connect(outdated, nil).Unlimited = true
		}
		n.start()
		n.await("evidence", 3*layerTime, n.hasEvidence)
		witness.Store.(*holdings).putAll(everything)
		n.await("the lost ATXs", layerTime, func() bool { return n.holds(lostATXs[2]) })
	})
}

// The node keeps its peer, so it notices no gap.
func TestEvidence_EndsWhenTheNodeIsCutOffWithItsPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		n.holdings = n.history.holdings(outdated)
		cutOff := n.connect(n.history.before(now), nil)
		cutOff.Unlimited = true
		n.start()
		n.await("evidence", layerTime, n.hasEvidence)
		pass(6 * layerTime)
		require.True(t, n.Status().Silent)
		require.Equal(t, contract.EvidenceAwaited, n.Status().Evidence)

		cutOff.Store.(*holdings).putAll(everything)
		n.await("evidence", 4*layerTime, n.hasEvidence)
	})
}
