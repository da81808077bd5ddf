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
		rates, err := Rehearse(t.Context(), []Dir{At(dir), At(dir)}, 3*time.Second, cfg)
		require.NoError(t, err)
		require.Equal(t, 2, rates.CPU.Cores)
		require.InEpsilon(t, 500, rates.CPU.HashRate, 0.01, "the minute for the dataset does not count")
		require.Positive(t, rates.CPU.ScanRate)
		require.Positive(t, rates.Read)
		require.Equal(t, rates.CPU, cfg.Scheduler.cpu(&job{Job: Job{Local: true}}))
		require.False(t, cfg.Scheduler.Proving())

		_, err = Rehearse(t.Context(), []Dir{At(t.TempDir())}, RehearsalTime, cfg)
		require.ErrorIs(t, err, ErrMetadataMissing)
	})
	after, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Len(t, after, len(before))
}
