package consensus_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/wire"
)

// follow starts a service and sends it a recording up to a layer.
func follow(t *testing.T, to wire.LayerID) (*world, *recorded) {
	t.Helper()
	r := readRecording(t, vectors.Recordings(t)[0])
	w := newWorld(t, r.params)
	w.at(w.genesis)
	w.start()
	r.feedBase(w)
	r.feedBetween(w, w.genesis, to)
	return w, r
}

// feedBetween sends the layers after one, up to another.
func (r *recorded) feedBetween(w *world, after, to wire.LayerID) {
	w.t.Helper()
	for _, l := range r.layers {
		if l.Layer > after && l.Layer <= to {
			r.feed(w, l)
		}
	}
}

// An older backup of state lacks blocks, too, and the positions of its feed of blocks
// start at the lower number.
func TestState_OlderBackupFetchesLostBlocks(t *testing.T) {
	needs.Time(t)
	const backup, reached = 20, 40
	w, r := follow(t, reached)
	defer w.stopService()
	w.exec("DELETE FROM state.layers WHERE layer > $1", backup)
	w.exec("DELETE FROM state.blocks WHERE layer > $1", backup)
	require.NoError(t, w.rows.QueryRow(t.Context(), "SELECT max(seq) FROM state.blocks").Scan(&w.seq))
	w.executed = nil

	missing := w.process(reached).Missing
	require.Len(t, missing, reached-backup)
	require.Empty(t, w.executed)
	for layer := wire.LayerID(backup + 1); layer <= reached; layer++ {
		for _, b := range r.blocks[layer] {
			require.Contains(t, missing, wire.BlockID(b.ID))
			w.addBlock(b.Blob)
		}
	}
	require.Empty(t, w.process(reached).Missing)
	require.Len(t, w.executed, reached-backup)
	r.feedBetween(w, reached, r.layers[len(r.layers)-1].Layer)
	require.Empty(t, w.reverted)
	r.compare(w)
}

// After a restore of an older backup of consensus, the blocks that the state applied
// since stay until votes decide otherwise.
func TestConsensus_OlderBackupRevertsNothing(t *testing.T) {
	needs.Time(t)
	const backup, reached = 20, 40
	w, r := follow(t, reached)
	w.stopService()
	for _, table := range []string{"ballots", "digests", "certificates", "layers", "block_validity"} {
		w.exec("DELETE FROM consensus."+table+" WHERE layer > $1", backup)
	}
	w.start()
	defer w.stopService()
	for layer := wire.LayerID(backup + 1); layer <= reached; layer++ {
		w.process(layer)
	}
	require.Empty(t, w.reverted)
	r.feedBetween(w, backup, r.layers[len(r.layers)-1].Layer)
	require.Empty(t, w.reverted)
	r.compare(w)
}
