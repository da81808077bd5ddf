package poet

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
)

// roundsIn returns the rounds that have rows in a table.
func (w *world) roundsIn(s *Service, table string) []int {
	query := "SELECT DISTINCT round FROM " + table + " ORDER BY round"
	rounds, err := store.Query[int](w.t.Context(), s.deps.DB, query).All()
	require.NoError(w.t, err)
	return rounds
}

func TestPrune_KeepsWhatClientsNeedWithMainnetsTimes(t *testing.T) {
	w := newWorld(t)
	w.cfg.Network = network.Mainnet()
	w.cfg.StoredLayer = 1
	w.clock.Set(w.cfg.Network.Genesis.Time)
	s, stop := w.start(nil)
	for round := range uint32(4) {
		w.register(s, request(key(1), 7, w.pow(s)))
		w.pass(s, round)
	}
	require.NoError(t, s.worker.Load().Prune(t.Context()))
	w.check("0", w.proof(s, "0"), 7)
	publishEpochEnds := s.schedule.Genesis.Add(2 * s.schedule.EpochDuration)
	require.Greater(t, w.clock.Now().Sub(publishEpochEnds), 2*s.schedule.EpochDuration)

	w.register(s, request(key(1), 7, w.pow(s)))
	w.pass(s, 4)
	stop()
	dir := func(name string) string { return filepath.Join(w.dir, "rounds", name) }
	for _, name := range []string{"0", "1", "lost+found"} {
		require.NoError(t, os.MkdirAll(dir(name), 0o700))
	}

	// With the clock set back, the newest proof is one of the future.
	w.clock.Set(s.schedule.RoundEnd(3))
	require.NoError(t, s.worker.Load().Prune(t.Context()))
	require.Equal(t, []int{0, 1, 2, 3, 4}, w.roundsIn(s, "proofs"))

	// A clock that is years ahead deletes only what the right clock would.
	w.clock.Set(s.schedule.RoundEnd(100))
	s, _ = w.start(nil)
	require.Eventually(t, func() bool {
		_, err := os.Stat(dir("0"))
		return os.IsNotExist(err)
	}, time.Minute, time.Millisecond)
	for _, table := range []string{"registrations", "newcomers", "proofs", "proof_pieces"} {
		require.Equal(t, []int{1, 2, 3, 4}, w.roundsIn(s, table), table)
	}
	require.NotContains(t, w.roundsIn(s, "rounds"), 0)
	require.DirExists(t, dir("1"))
	require.DirExists(t, dir("lost+found"))
	w.check("1", w.proof(s, "1"), 7)
	code, _ := w.call(s, http.MethodGet, "/v1/proofs/0", nil)
	require.Equal(t, http.StatusNotFound, code)
}
