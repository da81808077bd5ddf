package syncing

import (
	"context"
	"io"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/peer/fetch"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/gossip/peertest"
)

// An identity has published its last ATX in an old epoch, so no ATX of the last two epochs leads to it.
const silentIdentity, lastPublished = 39, 7

var oldLostATX = hashOf(wire.HintATX, lastPublished, silentIdentity)

// published selects what the network has.
func published(hash wire.Hash32, o object) bool {
	return o.place <= lastPublished || hash != hashOf(wire.HintATX, o.place, silentIdentity)
}

func oldBackup(hash wire.Hash32, o object) bool {
	return outdated(hash, o) && published(hash, o) && hash != oldLostATX
}

// restoredAmongStalePeers returns a running node whose stale peers have completed the epoch of oldLostATX.
func restoredAmongStalePeers(t *testing.T) *node {
	n := restored(t)
	n.holdings = n.history.holdings(oldBackup)
	require.NoError(t, n.witnesses.RecordEpochs(t.Context(), 0, lastPublished-2))
	delete(n.recorded, lastPublished)
	for range 3 {
		n.connect(oldBackup, nil).Unlimited = true
	}
	n.start()
	pass(4 * layerTime)
	return n
}

// prunedStore refuses the epoch of oldLostATX, and those before it.
type prunedStore struct{ *holdings }

func (s prunedStore) EpochATXs(publish wire.EpochID) (fetch.IDs, error) {
	if publish <= lastPublished {
		return fetch.IDs{}, fetch.ErrPruned
	}
	return s.holdings.EpochATXs(publish)
}

func TestRelist_AWitnessListsTheEpochsThatStalePeersHaveCompleted(t *testing.T) {
	for name, witnessComes := range map[string]func(*node){
		"it connects": func(n *node) { n.connect(published, nil) },
		"the node restarts before": func(n *node) {
			n.stop()
			n.start()
			n.connect(published, nil)
		},
		"it is one of the stale peers": func(n *node) { n.peers[0].Store.(*holdings).putAll(published) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				n := restoredAmongStalePeers(t)
				witnessComes(n)
				n.await("evidence", 4*layerTime, n.hasEvidence)
				require.True(t, n.holds(oldLostATX))
			})
		})
	}
}

func TestRelist_APrunedEpochIsNoEvidence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restoredAmongStalePeers(t)
		n.network.Connect(peertest.ID(99), &peertest.Peer{Store: prunedStore{n.history.holdings(published)}})
		pass(6 * layerTime)
		require.Equal(t, contract.EvidenceImpossible, n.Status().Evidence)

		n.connect(published, nil)
		n.await("evidence", 6*layerTime, n.hasEvidence)
		require.True(t, n.holds(oldLostATX))
	})
}

func TestRelist_AnEmptyListOfAKnownEpochIsNoEvidence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restoredAmongStalePeers(t)
		n.connect(func(hash wire.Hash32, o object) bool {
			isOfLostEpoch := o.kind == wire.HintATX && o.place == lastPublished
			return published(hash, o) && !isOfLostEpoch
		}, nil)
		pass(6 * layerTime)
		require.Equal(t, contract.EvidenceImpossible, n.Status().Evidence)
	})
}

// The peer delivers the pruned epoch, and then stalls at the one before.
func TestRelist_ADeliveredEpochNoLongerCountsAsPruned(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restoredAmongStalePeers(t)
		n.network.Connect(peertest.ID(99), &peertest.Peer{Store: prunedStore{n.history.holdings(published)}})
		pass(6 * layerTime)
		n.network.Disconnect(peertest.ID(99))
		n.connect(published, &peertest.Lie{Tell: func(ctx context.Context, e peertest.Exchange, w io.Writer) error {
			if e.Protocol == fetch.EpochInfo && n.holds(oldLostATX) {
				<-ctx.Done()
				return ctx.Err()
			}
			_, err := w.Write(e.Truth)
			return err
		}})
		n.await("the wait for the next epoch", 6*layerTime, func() bool {
			return n.holds(oldLostATX) && n.Status().Evidence == contract.EvidenceAwaited
		})
	})
}

func TestRelist_AWitnessThatLeavesHasPrunedNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restoredAmongStalePeers(t)
		n.network.Connect(peertest.ID(99), &peertest.Peer{Store: prunedStore{n.history.holdings(published)}})
		n.await("a witness", 2*layerTime, func() bool {
			witnessed, _ := n.witnesses.Epochs(t.Context())
			return slices.Contains(witnessed, lastPublished+1)
		})
		n.network.Disconnect(peertest.ID(99))
		pass(6 * layerTime)
		require.Equal(t, contract.EvidenceAwaited, n.Status().Evidence)
	})
}

// A database from a snapshot has processed layers before its first sync.
func TestRelist_NeedsNoEpochThatTheDatabaseCameWith(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restored(t)
		n.network.Connect(peertest.ID(0), &peertest.Peer{Store: prunedStore{n.history.holdings(everything)}})
		n.start()
		n.requireEvidenceAndLostATXs()
	})
}

func TestRelist_IsNotRepeatedAfterARestart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := restoredAmongStalePeers(t)
		n.network.Connect(peertest.ID(98), &peertest.Peer{Store: n.history.holdings(published)})
		n.await("evidence", 4*layerTime, n.hasEvidence)
		pass(layerTime)
		n.stop()
		n.network.Disconnect(peertest.ID(98))
		n.network.Connect(peertest.ID(99), &peertest.Peer{Store: prunedStore{n.history.holdings(published)}})
		n.start()
		n.await("evidence", 4*layerTime, n.hasEvidence)
	})
}
