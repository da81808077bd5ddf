package postdata

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// counter counts how often the proof of work of a group was solved.
type counter struct {
	trivialSolver
	solved map[uint8]int
}

func (c *counter) Solve(_ context.Context, t post.PowTask) (uint64, error) {
	c.solved[t.Group]++
	return 7, nil
}

// restarts is a prover that saves its work after each step.
type restarts struct {
	dir    string
	cfg    ProveConfig
	solver *counter
	read   uint64
}

func newRestarts(t *testing.T) *restarts {
	dir, opts := initialized(t)
	r := &restarts{dir: dir, solver: &counter{solved: make(map[uint8]int)}}
	opts.Params.K2 = 20 // some passes are needed
	r.cfg = ProveConfig{
		Params: opts.Params, Nonces: 16, Threads: 1, Solver: r.solver, SaveEvery: time.Nanosecond,
		SaveFailed: func(err error) { t.Error(err) },
	}
	return r
}

// prove cancels the work after a number of steps.
func (r *restarts) prove(t *testing.T, challenge byte, steps int) (*post.Proof, error) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	cfg := r.cfg
	cfg.Progress = func(_ Pass, read uint64) {
		r.read += read
		steps--
		if steps == 0 {
			cancel()
		}
	}
	proof, _, err := Prove(ctx, At(r.dir), wire.Hash32{challenge}, cfg)
	return proof, err
}

func TestProve_ResumesAfterEachStep(t *testing.T) {
	for challenge := range byte(3) {
		r := newRestarts(t)
		proof, err := r.prove(t, challenge, 1)
		runs := 1
		for ; errors.Is(err, ErrCanceled); runs++ {
			proof, err = r.prove(t, challenge, 3)
		}
		require.NoError(t, err)
		require.Greater(t, runs, 2)
		for group, times := range r.solver.solved {
			require.Equal(t, 1, times, "group %d was solved again", group)
		}
		indices := make([]uint64, 20)
		for i := range indices {
			index, ok := post.UnpackIndex(proof.Indices, post.IndexBits(1024), i)
			require.True(t, ok)
			indices[i] = index
		}
		slices.Sort(indices)
		require.Len(t, slices.Compact(indices), 20, "a label was counted again")

		r.read = 0
		again, err := r.prove(t, challenge, 0)
		require.NoError(t, err)
		require.Equal(t, proof, again)
		require.Zero(t, r.read, "a saved proof needs no work")
	}
}

func TestProve_IgnoresOtherWork(t *testing.T) {
	r := newRestarts(t)
	saved := filepath.Join(r.dir, provingFile)
	_, err := r.prove(t, 1, 4)
	require.ErrorIs(t, err, ErrCanceled)
	_, err = r.prove(t, 2, 4)
	require.ErrorIs(t, err, ErrCanceled)
	require.Equal(t, 2, r.solver.solved[0], "the work was for another challenge")
	raw, err := os.ReadFile(saved)
	require.NoError(t, err)
	raw[len(raw)/2] ^= 1
	require.NoError(t, os.WriteFile(saved, raw, 0o600))
	_, err = r.prove(t, 2, 0)
	require.NoError(t, err)
	require.Equal(t, 3, r.solver.solved[0], "the work was damaged")
}

func TestProve_ReturnsNoInvalidProof(t *testing.T) {
	r := newRestarts(t)
	for k := range uint64(4) {
		path := filepath.Join(r.dir, FileName(k))
		info, err := os.Stat(path)
		require.NoError(t, err)
		require.NoError(t, os.WriteFile(path, make([]byte, info.Size()), 0o600))
	}
	r.cfg.Params.K2 = 8
	_, err := r.prove(t, 1, 0)
	for challenge := byte(2); errors.Is(err, ErrNoProof); challenge++ { // equal labels are all good or none
		_, err = r.prove(t, challenge, 0)
	}
	require.ErrorIs(t, err, ErrInvalidProof)
	require.NoFileExists(t, filepath.Join(r.dir, provingFile))
}

func TestProve_LeavesOutRottenLabels(t *testing.T) {
	r := newRestarts(t)
	path := filepath.Join(r.dir, FileName(0))
	labels, err := os.ReadFile(path)
	require.NoError(t, err)
	for at := 0; at < len(labels); at += 8 * post.LabelSize {
		labels[at] ^= 1
	}
	clear(labels[:64*post.LabelSize])
	require.NoError(t, os.WriteFile(path, labels, fileMode))
	var damaged error
	r.cfg.Damaged, r.cfg.SaveEvery = func(_ uint64, err error) { damaged = err }, time.Hour
	for challenge := range byte(10) {
		_, err := r.prove(t, challenge, 0)
		require.NoError(t, err)
	}
	require.ErrorContains(t, damaged, FileName(0))
}

// wrongPow has no solutions.
type wrongPow struct{}

func (wrongPow) Hash([]byte) ([32]byte, error) { return [32]byte{0: 0xff, 31: 0xff}, nil }

func TestProve_VerifiesPowsOfOthers(t *testing.T) {
	r := newRestarts(t)
	r.cfg.Params.PowDifficulty = [32]byte{0x80}
	r.cfg.Pow = wrongPow{}
	_, err := r.prove(t, 1, 0)
	require.ErrorContains(t, err, "7 is no solution")
	require.Zero(t, r.read)
}

func TestProve_OnAFullDisk(t *testing.T) {
	needs.Root(t)
	r := newRestarts(t)
	disk := smalldisk.New(t, 1)
	require.NoError(t, os.CopyFS(disk.Dir, os.DirFS(r.dir)))
	disk.Fill()
	failed := 0
	r.dir, r.cfg.SaveFailed = disk.Dir, func(err error) {
		require.ErrorIs(t, err, ErrDiskFull)
		failed++
	}
	_, err := r.prove(t, 1, 0)
	require.NoError(t, err)
	require.Positive(t, failed)
}

func TestBuffers_LimitMemory(t *testing.T) {
	for threads := 1; threads < 1000; threads++ {
		count, size := buffers(threads)
		require.LessOrEqual(t, count*size, maxBuffers)
		require.Greater(t, count, threads)
		require.Zero(t, size%post.ScanChunk)
	}
}

// topByteSolver returns the solution of trivialSolver, with bits that RandomX does not hash.
type topByteSolver struct{ trivialSolver }

func (topByteSolver) Solve(context.Context, post.PowTask) (uint64, error) { return 0xff<<56 | 7, nil }

func TestProve_DropsTheTopByteOfASolution(t *testing.T) {
	dir, opts := initialized(t)
	cfg := ProveConfig{Params: opts.Params, Nonces: 16, Threads: 1, Solver: topByteSolver{}}
	proof, _, err := Prove(t.Context(), At(dir), wire.Hash32{1}, cfg)
	require.NoError(t, err)
	require.EqualValues(t, 7, proof.Pow)
}
