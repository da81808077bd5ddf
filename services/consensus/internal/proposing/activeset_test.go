package proposing

import (
	"encoding/binary"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/settest"
	"github.com/smeshery/smeshery/pkg/atx/atxcache"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// prepared returns the set that a builder chooses in the middle of epoch 2.
func (w *world) prepared() *db.PreparedSet {
	w.tb.Helper()
	set, err := w.builder(false).activeSet(w.tb.Context(), 2, w.params.FirstLayer(2)+1)
	require.NoError(w.tb, err)
	return set
}

func TestActiveSet_FirstBlockIsTheLastResort(t *testing.T) {
	w := newWorld(t, network.Standalone(), 2)
	require.EqualValues(t, 200, w.prepared().Weight)
	require.Zero(t, w.firstBlocks)

	w = newWorld(t, network.Standalone(), 2)
	w.activate(wire.NodeID{1}, 2, time.Hour)
	w.firstBlock = new(atxcache.Set)
	w.firstBlock.Add(2)
	hash := wire.HashATXList([]wire.ATXID{atxOf(wire.NodeID{1}, 2)})
	require.Equal(t, &db.PreparedSet{Epoch: 2, Hash: hash, Weight: 100, Size: 1}, w.prepared())
}

func TestActiveSet_OfTheBootstrapDocument(t *testing.T) {
	w := newWorld(t, network.Standalone(), 2)
	ids := []wire.ATXID{atxOf(w.ids[0], 2)}
	tables, hash := db.Postgres(w.db, nil, nil), wire.HashATXList(ids)
	require.NoError(t, tables.InsertActiveSet(t.Context(), db.ActiveSet{ID: hash, Epoch: 2, Size: 1}, "",
		settest.Stream(ids)))
	require.NoError(t, tables.InsertDocument(t.Context(), &db.Document{Name: "as", Epoch: 2, ActiveSet: &hash}))
	require.Equal(t, &db.PreparedSet{Epoch: 2, Hash: hash, Weight: 777, Size: 1}, w.prepared())
}

// crowded returns a world with n ATXs that arrived in time.
func crowded(tb testing.TB, n uint32) *world {
	w := newWorld(tb, network.Standalone(), 0)
	for i := range n {
		var id wire.NodeID
		binary.BigEndian.PutUint32(id[:], i*2654435761) // in no order
		w.atxs.Add(&atxcache.Entry{ID: wire.ATXID(id), NodeID: id, Weight: 1})
	}
	return w
}

func TestActiveSet_Largest(t *testing.T) {
	needs.Suite(t)
	set := crowded(t, wire.MaxActiveSet).prepared() // storing verifies the hash
	require.EqualValues(t, wire.MaxActiveSet, set.Size)
	require.EqualValues(t, wire.MaxActiveSet, set.Weight)
}

// BenchmarkActiveSet_Mainnet chooses and stores the set of mainnet's largest epoch.
func BenchmarkActiveSet_Mainnet(b *testing.B) {
	b.ReportAllocs()
	for b.Loop() {
		b.StopTimer()
		w := crowded(b, 5_400_000)
		b.StartTimer()
		w.prepared()
	}
}

// Whoever is rewarded in the first block can add the ATXs of a cancelled identity to its set. With that much weight,
// the slots of local identities would be concentrated.
func TestActiveSet_StrictRulesIgnoreTheFirstBlock(t *testing.T) {
	params := network.Standalone()
	params.RuleVersions = network.RuleSchedule{{Epoch: 1, Version: network.StrictRules}}
	w := newWorld(t, params, 0)
	w.activate(wire.NodeID{1}, 2, time.Hour)
	w.activate(wire.NodeID{2}, 2, time.Hour)
	w.firstBlock = new(atxcache.Set)
	w.firstBlock.Add(0)
	require.EqualValues(t, 200, w.prepared().Weight)
}
