package postdata

import (
	"os/exec"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/wire"
)

func initialize(t *testing.T, opts Options) error {
	s, err := Open(opts)
	if err != nil {
		return err
	}
	return s.Run(t.Context())
}

// assertInUse tries everything that deletes or overwrites labels.
func assertInUse(t *testing.T, opts Options) {
	opts.Progress, opts.NumUnits = nil, 1
	for _, to := range []*uint64{nil, new(uint64)} {
		opts.FromFile, opts.ToFile = 0, to
		assert.ErrorIs(t, initialize(t, opts), ErrLocked)
	}
	assert.ErrorIs(t, Reset(opts.Dir, anyBytes), ErrLocked)
	assert.ErrorIs(t, Repair(t.Context(), opts.Dir, RepairConfig{Scrypt: opts.Params.Scrypt, Block: 1}), ErrLocked)
}

func TestLock_ProofProtectsTheLabelsThatItReads(t *testing.T) {
	_, opts := initialized(t)
	var once sync.Once
	_, _, err := Prove(t.Context(), opts.Dir, wire.Hash32{}, ProveConfig{
		Params: opts.Params, Nonces: 32, Solver: trivialSolver{},
		Progress: func(_ Pass, read uint64) {
			if read > 0 {
				once.Do(func() { assertInUse(t, opts) })
			}
		},
	})
	require.NoError(t, err)
	once.Do(func() { t.Error("no progress was reported") })
	require.NoError(t, Reset(opts.Dir, anyBytes))
}

// A child has copies of all open files from its fork until its exec.
func TestLock_EndsWhileTheProcessStartsAChild(t *testing.T) {
	const children = 200
	_, opts := initialized(t)
	var hasStartedAll atomic.Bool
	var starter sync.WaitGroup
	defer starter.Wait()
	starter.Go(func() {
		defer hasStartedAll.Store(true)
		for range children {
			assert.NoError(t, exec.CommandContext(t.Context(), "true").Run())
		}
	})
	for !hasStartedAll.Load() {
		_, err := Open(opts)
		require.NoError(t, err)
	}
}

// Other runs begin and end inside the first, which then stores its nonces.
func TestLock_RunsOnPartsShareADirectory(t *testing.T) {
	_, whole := initialized(t)
	opts := smallOptions(t.TempDir())
	first, rest, foreign := opts, opts, opts
	first.ToFile, rest.FromFile = new(uint64(1)), 2
	foreign.FromFile, foreign.CommitmentATX = 2, wire.ATXID{9}
	var once sync.Once
	first.Progress = func(uint64) {
		once.Do(func() {
			overlapping := first
			overlapping.Progress = nil
			require.ErrorIs(t, initialize(t, overlapping), ErrLocked)
			require.ErrorIs(t, initialize(t, foreign), ErrLocked)
			assertInUse(t, opts)
			require.NoError(t, initialize(t, rest))
		})
	}
	require.NoError(t, initialize(t, first))
	want, err := LoadMetadata(whole.Dir)
	require.NoError(t, err)
	got, err := LoadMetadata(opts.Dir)
	require.NoError(t, err)
	require.Equal(t, want, got)
	require.NoError(t, Check(t.Context(), opts.Dir, CheckConfig{Scrypt: opts.Params.Scrypt, Percent: 100}))
}
