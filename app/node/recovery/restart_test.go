package recovery

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/wire"
)

const yearOfLayers = 5_256_000

// restartAt does what the start of a standalone node does in a layer, and reports whether the network has restarted.
func (w *world) restartAt(current wire.LayerID) bool {
	w.Helper()
	n := &w.deps.Network
	restart, needed, err := PlanRestart(w.Context(), w.admin, n, n.Clock().Start(current))
	require.NoError(w, err)
	if !needed {
		return false
	}
	require.NoError(w, restart.Apply(w.Context(), w.deps.Database, n))
	genesis, _, err := state.ReadGenesis(w.Context(), w.admin)
	require.NoError(w, err)
	n.Restored = genesis.Restored
	require.Equal(w, n.FirstLayer(n.Epoch(current)+2), n.Restored)
	require.Equal(w, n.EffectiveGenesis(), w.tip())
	return true
}

func (w *world) tip() wire.LayerID {
	w.Helper()
	tip, _, err := state.LastApplied(w.Context(), w.admin)
	require.NoError(w, err)
	return tip
}

// history returns the rows that no restart may change.
func (w *world) history() (rows []string) {
	w.Helper()
	for _, table := range []string{
		"state.accounts", "state.rewards", "state.results", "state.blocks", "consensus.ballots", "consensus.built",
		"activation.atxs", "activation.signing_records", "(SELECT * FROM state.layers WHERE state_root IS NOT NULL)",
	} {
		var all string
		query := "SELECT string_agg(t::text, '' ORDER BY t::text) FROM " + table + " AS t"
		require.NoError(w, w.admin.QueryRow(w.Context(), query).Scan(&all), table)
		rows = append(rows, all)
	}
	return rows
}

func TestRestart_SkipsOnlyALongPause(t *testing.T) {
	w := newWorld(t)
	before := w.history()
	limit := w.tip() + maxPause
	require.False(t, w.restartAt(limit))
	require.True(t, w.restartAt(limit+1))
	require.False(t, w.restartAt(limit+1))
	require.Equal(t, before, w.history())
}

func TestRestart_AddsUpPausesWithoutAVoteBetweenThem(t *testing.T) {
	w := newWorld(t)
	w.exec(`INSERT INTO state.layers (layer, applied_block, state_root)
		VALUES ($1, decode(repeat('00', 20), 'hex'), sha256(''))`, w.tip()+maxPause)
	require.True(t, w.restartAt(w.tip()+maxPause))
}

func TestRestart_ReturnsFromAClockThatWasAhead(t *testing.T) {
	w := newWorld(t)
	before := w.history()
	current := wire.LayerID(w.seed.LatestLayer) + 1
	require.True(t, w.restartAt(yearOfLayers))
	require.True(t, w.restartAt(2*yearOfLayers))
	w.exec("INSERT INTO consensus.layers (layer, processed) VALUES ($1, true)", w.tip()+1)
	require.False(t, w.restartAt(0), "the clock is behind the history")
	require.True(t, w.restartAt(current))
	require.Zero(t, w.count("consensus.layers WHERE layer > (SELECT max(layer) FROM state.layers)"))
	require.Equal(t, before, w.history())
}

func TestRestart_NeverGoesBackOverUsedLayers(t *testing.T) {
	for name, use := range map[string]string{
		"voted": "UPDATE consensus.ballots SET layer = $1",
		"executed": `INSERT INTO state.layers (layer, applied_block, state_root)
			VALUES ($1, substr(sha256(''), 1, 20), sha256(''))`,
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			require.True(t, w.restartAt(yearOfLayers))
			w.exec(use, w.tip()+1)
			require.False(t, w.restartAt(yearOfLayers/2))
		})
	}
}

func TestRestart_WaitsForTheLayerOfACheckpoint(t *testing.T) {
	w := newWorld(t)
	w.cfg.Layer = yearOfLayers
	restored, err := Recover(t.Context(), w.cfg, w.deps)
	require.NoError(t, err)
	w.deps.Network.Restored = restored
	require.False(t, w.restartAt(yearOfLayers/2))
	require.True(t, w.restartAt(2*yearOfLayers))
}

func TestRestart_ChangesNothingIfItsLastStepFails(t *testing.T) {
	w := newWorld(t)
	w.exec("INSERT INTO consensus.network (genesis_id) SELECT genesis_id FROM state.genesis ON CONFLICT DO NOTHING")
	w.exec("ALTER TABLE state.layers ADD CONSTRAINT crash CHECK (false) NOT VALID")
	restart := Restart{First: yearOfLayers, lastUsed: w.tip()}
	require.ErrorContains(t, restart.Apply(t.Context(), w.deps.Database, &w.deps.Network), "crash")
	w.checkOld()
	require.Equal(t, 1, w.count("consensus.network WHERE restored = 0"))
}
