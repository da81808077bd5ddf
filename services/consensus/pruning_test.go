package consensus_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Spec 08 §14.
func TestPruning_RetainsWhatNodesNeed(t *testing.T) {
	n := newLiveNet(t, liveParams(), 0)
	n.prune = settings.Pruning{PruneInterval: time.Second, PruneActiveSetsFrom: 5}
	n.exec(`INSERT INTO consensus.activesets SELECT sha256(int8send(e)), e, 0 FROM generate_series(2, 6) AS e`)
	n.exec(`INSERT INTO consensus.schedules SELECT e, sha256(''), sha256(''), 'abcd', ''
		FROM generate_series(2, 6) AS e`)
	end := n.params.FirstLayer(6)
	n.exec(`INSERT INTO consensus.certificates SELECT l, $1, $2, true FROM generate_series($3::bigint, $4) AS l`,
		make([]byte, 20), make([]byte, 21), int64(n.genesis+1), int64(end))
	pruned := func(current wire.LayerID, oldest wire.EpochID) {
		n.await("pruning", func() bool {
			return n.query(`SELECT WHERE (SELECT min(layer) FROM consensus.certificates WHERE blob IS NOT NULL) = $1
				AND (SELECT min(epoch) FROM consensus.activesets) = $2`,
				int64(current)-int64(n.params.Tortoise.Hdist), int64(oldest))
		})
	}

	n.clock.Set(n.start(end - 2))
	defer n.end(n.run("a"))
	pruned(end-2, 2)
	n.clock.Set(n.start(end - 1))
	pruned(end-1, 2)
	n.clock.Set(n.start(end))
	pruned(end, 5)
	require.True(t, n.query("SELECT FROM consensus.certificates WHERE layer = $1 AND valid", int64(n.genesis+1)),
		"hare's outputs stay")
	require.True(t, n.query("SELECT FROM consensus.schedules WHERE epoch = 2"), "eligibilities stay with the ballots")
}
