package consensus_test

import (
	"math"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	consensusrows "github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus"
)

// After a restore from a checkpoint layers continue from the restored one, in the middle
// of an epoch. A process that was configured before refuses the database.
func TestRestore_HistoryStartsAtTheRestoredLayer(t *testing.T) {
	w := newWorld(t, network.Fastnet())
	w.at(w.genesis + 3)
	w.start()
	w.stopService()
	old := w.params
	w.params.Restored = w.genesis + 11
	require.False(t, w.params.Restored.FirstInEpoch(w.params.LayersPerEpoch))
	w.exec("INSERT INTO consensus.built (node_id, layer) VALUES ($1, 9)", make([]byte, 32))
	w.exec("INSERT INTO consensus.outbox (subject, body) VALUES ('events.consensus.beacon', '')")
	require.NoError(t, store.InTx(t.Context(), w.rows, func(tx pgx.Tx) error {
		require.NoError(t, consensus.ClearTx(t.Context(), tx, "aside"))
		return consensus.BeginTx(t.Context(), tx, &w.params)
	}))
	var built, waiting int
	require.NoError(t,
		w.rows.QueryRow(t.Context(),
			"SELECT (SELECT count(*) FROM consensus.built), (SELECT count(*) FROM consensus.outbox)").Scan(&built,
			&waiting))
	require.Equal(t, 1, built)
	require.Zero(t, waiting)

	restored := w.params
	w.params = old
	require.ErrorContains(t, w.service().Run(t.Context()), "another checkpoint")
	w.params = restored
	w.exec("DELETE FROM state.layers")
	w.exec("INSERT INTO state.layers VALUES ($1, $2, NULL)", int64(restored.Restored-1), make([]byte, 20))
	w.at(restored.Restored + 1)
	w.start()
	reply, err := bus.Request(t.Context(), w.node, contract.ProcessLayer(),
		contract.ProcessRequest{Layer: restored.Restored})
	require.NoError(t, err)
	require.Equal(t, restored.Restored, reply.Processed)
	w.stopService()
}

// Before the first layer users see the genesis layer: processed and empty.
func TestGenesisLayer_StoredAtFirstStart(t *testing.T) {
	w := newWorld(t, network.Fastnet())
	w.at(1)
	w.start()
	w.stopService()
	w.start()
	defer w.stopService()
	layers, err := consensusrows.Layers(t.Context(), w.rows, 0, w.genesis, consensusrows.Page{Limit: 10})
	require.NoError(t, err)
	require.Equal(t, []consensusrows.Layer{{ID: w.genesis, Processed: true, Aggregated: wire.HashATXList(nil)}}, layers)
	progress, err := consensusrows.Progress(t.Context(), w.rows, math.MaxUint32)
	require.NoError(t, err)
	require.Equal(t, consensusrows.Tip{Processed: w.genesis, Latest: w.genesis}, progress)
}
