package poet

import (
	"net/http"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestRound_WithEnoughLeavesWaitsForItsEnd(t *testing.T) {
	const enough = 1024
	var polls atomic.Int64
	w := newWorld(t)
	w.cfg.EnoughLeaves = enough
	w.paused = func() bool { polls.Add(1); return false }
	s, _ := w.start(nil)
	w.register(s, request(key(1), 7, w.pow(s)))
	w.clock.Set(s.schedule.RoundStart(0))
	require.Eventually(t, func() bool {
		_, err := os.Stat(filepath.Join(w.dir, "rounds", "0", "work.bin"))
		_, leaves := s.worker.Load().Leaves()
		return err == nil && leaves == 0
	}, time.Minute, time.Millisecond, "leaves that stand still would raise PoetStopped")

	// The worker looks at the calendar once in a second, which is ample time for a premature proof.
	before := polls.Load()
	require.Eventually(t, func() bool { return polls.Load() > before }, time.Minute, time.Millisecond)
	code, _ := w.call(s, http.MethodGet, "/v1/proofs/0", nil)
	require.Equal(t, http.StatusNotFound, code)

	w.clock.Set(s.schedule.RoundEnd(0))
	proof := w.proof(s, "0")
	w.check("0", proof, 7)
	require.EqualValues(t, enough, proof.Proof.LeafCount)
}
