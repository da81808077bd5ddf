package postdata

import (
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// slowHasher computes 500 hashes a second on each thread.
type slowHasher struct{}

func (slowHasher) Hash([]byte) ([32]byte, error) {
	time.Sleep(2 * time.Millisecond)
	return [32]byte{}, nil
}

func TestRehearse_MeasuresAndWritesNothing(t *testing.T) {
	dir, opts := initialized(t)
	before, err := os.ReadDir(dir)
	require.NoError(t, err)
	synctest.Test(t, func(t *testing.T) {
		cfg := ProveConfig{
			Params: opts.Params, Solver: slowSolver{}, Pow: slowHasher{}, Scheduler: NewScheduler(2),
			SaveEvery: time.Nanosecond,
		}
		of := Rehearsal{[]Dir{At(dir), At(dir)}, time.Second, time.Second, time.Hour}
		rates, err := Rehearse(t.Context(), of, cfg)
		require.NoError(t, err)
		require.Equal(t, 2, rates.CPU.Cores)
		require.InEpsilon(t, 500, rates.CPU.HashRate, 0.01, "the minute for the dataset does not count")
		require.Positive(t, rates.CPU.ScanRate)
		require.Positive(t, rates.Read)
		require.Equal(t, rates.CPU, cfg.Scheduler.cpu(&job{Job: Job{Local: true}}))
		require.False(t, cfg.Scheduler.Proving())

		began := time.Now()
		again, err := Rehearse(t.Context(), of, cfg)
		require.NoError(t, err)
		require.Equal(t, rates.CPU.HashRate, again.CPU.HashRate)
		require.Less(t, time.Since(began), time.Second, "no dataset is built")

		cfg.Solver, cfg.Pow = nil, nil
		rates, err = Rehearse(t.Context(), of, cfg)
		require.NoError(t, err)
		require.Zero(t, rates.CPU.HashRate)

		_, err = Rehearse(t.Context(), Rehearsal{Dirs: []Dir{At(t.TempDir())}}, cfg)
		require.ErrorIs(t, err, ErrMetadataMissing)
	})
	after, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, after, len(before))
}
