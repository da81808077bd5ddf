package postdata

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func smallParams() post.Params {
	return post.Params{
		MinNumUnits: 1, MaxNumUnits: 10, LabelsPerUnit: 256, K1: 12, K2: 8,
		PowDifficulty: [32]byte(bytes.Repeat([]byte{0xff}, 32)), Scrypt: post.Scrypt{N: 2, R: 1, P: 1},
	}
}

func smallOptions(dir string) Options {
	return Options{
		Dir: At(dir), NodeID: wire.NodeID{1}, CommitmentATX: wire.ATXID{2}, NumUnits: 4,
		MaxFileSize: 4096 + 128, BatchSize: 100, Params: smallParams(), Engine: cpu.New(2), RetryDelay: 1,
	}
}

func initialized(t *testing.T) (string, Options) {
	t.Helper()
	opts := smallOptions(t.TempDir())
	s, err := Open(opts)
	require.NoError(t, err)
	require.NoError(t, s.Run(t.Context()))
	require.Equal(t, StatusCompleted, s.Status())
	return opts.Dir.String(), opts
}

// trivialSolver is for a PowHasher that accepts every solution.
type trivialSolver struct{}

func (trivialSolver) Solve(context.Context, post.PowTask) (uint64, error) { return 7, nil }
func (trivialSolver) Hash([]byte) ([32]byte, error)                       { return [32]byte{}, nil }

func TestProve_ProofIsValid(t *testing.T) {
	dir, opts := initialized(t)
	v, err := post.NewVerifier(opts.Params, trivialSolver{}, 2)
	require.NoError(t, err)
	for _, threads := range []int{1, 3} {
		for challenge := range byte(20) {
			proof, meta, err := Prove(t.Context(), At(dir), wire.Hash32{challenge}, ProveConfig{
				Params: opts.Params, Nonces: 32, Threads: threads, Solver: trivialSolver{},
			})
			require.NoError(t, err)
			require.NoError(t, v.Verify(&post.Task{Proof: *proof, Statement: post.Statement{
				NodeID: meta.NodeID, CommitmentATX: meta.CommitmentATX,
				Challenge: wire.Hash32{challenge}, NumUnits: meta.NumUnits,
			}}))
		}
	}
}

func TestProve_EndsAfterAllNonces(t *testing.T) {
	dir, opts := initialized(t)
	opts.Params.K2 = 1000
	_, _, err := Prove(t.Context(), At(dir), wire.Hash32{}, ProveConfig{
		Params: opts.Params, Nonces: 288, Threads: 2, Solver: trivialSolver{},
	})
	require.ErrorIs(t, err, ErrNoProof)
}

func TestProve_StopsWithContext(t *testing.T) {
	dir, opts := initialized(t)
	opts.Params.K2 = 1000
	ctx, cancel := context.WithCancel(t.Context())
	_, _, err := Prove(ctx, At(dir), wire.Hash32{}, ProveConfig{
		Params: opts.Params, Nonces: 16, Threads: 2, Solver: trivialSolver{},
		Progress: func(_ Pass, read uint64) {
			if read > 0 {
				cancel()
			}
		},
	})
	require.ErrorIs(t, err, ErrCanceled)
}

func TestProve_RejectsAlteredFiles(t *testing.T) {
	for name, alter := range map[string]func(dir string) error{
		"missing": func(dir string) error { return os.Remove(filepath.Join(dir, FileName(1))) },
		"short":   func(dir string) error { return os.Truncate(filepath.Join(dir, FileName(1)), 16) },
		"long":    func(dir string) error { return os.Truncate(filepath.Join(dir, FileName(1)), 1<<20) },
	} {
		t.Run(name, func(t *testing.T) {
			dir, opts := initialized(t)
			require.NoError(t, alter(dir))
			_, _, err := Prove(t.Context(), At(dir), wire.Hash32{}, ProveConfig{
				Params: opts.Params, Nonces: 16, Threads: 1, Solver: trivialSolver{},
			})
			var altered *AlteredError
			require.ErrorAs(t, err, &altered)
			require.Equal(t, FileName(1), altered.File)
		})
	}
}

func TestCheck_FindsAlteredLabel(t *testing.T) {
	dir, opts := initialized(t)
	cfg := CheckConfig{Scrypt: opts.Params.Scrypt, Percent: 100, Threads: 3}
	require.NoError(t, Check(t.Context(), At(dir), cfg))
	path := filepath.Join(dir, FileName(2))
	raw, err := os.ReadFile(path)
	require.NoError(t, err)
	raw[16*40+3] ^= 1
	require.NoError(t, os.WriteFile(path, raw, fileMode))
	var altered *AlteredError
	require.ErrorAs(t, Check(t.Context(), At(dir), cfg), &altered)
	require.Equal(t, AlteredError{File: FileName(2), Offset: 16 * 40, Reason: altered.Reason}, *altered)
	file := uint64(1)
	cfg.To = &file
	require.NoError(t, Check(t.Context(), At(dir), cfg))

	cfg.To = nil
	require.NoError(t, os.Truncate(path, 16*40))
	require.ErrorAs(t, Check(t.Context(), At(dir), cfg), &altered)
	require.True(t, altered.Missing)
	require.NoError(t, os.Remove(path))
	cfg.Percent = 0
	require.ErrorIs(t, Check(t.Context(), At(dir), cfg), os.ErrNotExist)
}

func TestSample_IsDistinctAndSorted(t *testing.T) {
	const labels = 2*sampleBatch + 1000
	r := rand.New(rand.NewPCG(1, 2))
	for percent, batches := range map[float64]int{0: 1, 0.5: 1, 20: 1, 75: 2, 100: 3} {
		var got []uint64
		for batch := range sample(r, labels, percent) {
			require.LessOrEqual(t, len(batch), sampleBatch)
			got = append(got, batch...)
			batches--
		}
		require.Zero(t, batches, percent)
		require.Len(t, got, int(labels*percent/100))
		for i := 1; i < len(got); i++ {
			if got[i-1] >= got[i] {
				t.Fatalf("%d comes before %d", got[i-1], got[i])
			}
		}
		if len(got) > 0 {
			require.Less(t, got[len(got)-1], uint64(labels))
			require.Greater(t, got[len(got)-1], uint64(labels*9/10), "positions are everywhere")
		}
	}
}

func TestSession_LocksDirectory(t *testing.T) {
	dir, opts := initialized(t)
	f, err := opts.Dir.open()
	require.NoError(t, err)
	defer f.close()
	unlock, err := f.lock()
	require.NoError(t, err)
	_, err = Open(opts)
	require.ErrorIs(t, err, ErrLocked)
	require.ErrorIs(t, Reset(At(dir), anyBytes), ErrLocked)
	_, err = SearchNonce(t.Context(), At(dir), nil, nil)
	require.ErrorIs(t, err, ErrLocked)
	unlock()
	require.NoError(t, Reset(At(dir), anyBytes))
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
}

// flaky fails a number of times, or returns a wrong last label.
type flaky struct {
	post.Engine
	failures int
	wrong    bool
}

func (f *flaky) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	f.failures--
	if f.failures >= 0 {
		return post.NonceSearch{}, errors.New("device is gone")
	}
	found, err := f.Engine.Labels(job, out)
	if f.wrong {
		out[len(out)-1] ^= 1
	}
	return found, err
}

func TestSession_RetriesEngine(t *testing.T) {
	opts := smallOptions(t.TempDir())
	opts.Engine = &flaky{Engine: cpu.New(1), failures: engineTries}
	s, err := Open(opts)
	require.NoError(t, err)
	require.NoError(t, s.Run(t.Context()))

	opts = smallOptions(t.TempDir())
	opts.Engine = &flaky{Engine: cpu.New(1), failures: engineTries + 1}
	s, err = Open(opts)
	require.NoError(t, err)
	require.ErrorContains(t, s.Run(t.Context()), "device is gone")
}

func TestSession_DetectsWrongLabels(t *testing.T) {
	opts := smallOptions(t.TempDir())
	opts.Engine = &flaky{Engine: cpu.New(1), wrong: true}
	s, err := Open(opts)
	require.NoError(t, err)
	require.ErrorIs(t, s.Run(t.Context()), ErrReferenceLabel)
	labels, err := HasLabels(opts.Dir)
	require.NoError(t, err)
	require.False(t, labels)
}

func TestDiskError_ReportsFullDisk(t *testing.T) {
	require.ErrorIs(t, diskError(&os.PathError{Op: "write", Err: syscall.ENOSPC}), ErrDiskFull)
	other := errors.New("other")
	require.Equal(t, other, diskError(other))
}

func TestSession_ChecksDiskSpace(t *testing.T) {
	opts := smallOptions(t.TempDir())
	opts.Params.LabelsPerUnit, opts.MaxFileSize = 1<<50, 1<<56
	s, err := Open(opts)
	require.NoError(t, err)
	require.ErrorIs(t, s.Run(t.Context()), ErrDiskFull)
	require.Equal(t, StatusNotStarted, s.Status())
}

// TestSession_ResumesAfterTruncation truncates the files at different positions and expects the
// same bytes after the next run.
func TestSession_ResumesAfterTruncation(t *testing.T) {
	dir, opts := initialized(t)
	var want [][]byte
	for k := range uint64(4) {
		raw, err := os.ReadFile(filepath.Join(dir, FileName(k)))
		require.NoError(t, err)
		want = append(want, raw)
	}
	r := rand.New(rand.NewPCG(3, 4))
	for range 50 {
		k := r.Uint64N(4)
		require.NoError(t, os.Truncate(filepath.Join(dir, FileName(k)), r.Int64N(int64(len(want[k])+1))))
		s, err := Open(opts)
		require.NoError(t, err)
		require.NoError(t, s.Run(t.Context()))
		raw, err := os.ReadFile(filepath.Join(dir, FileName(k)))
		require.NoError(t, err)
		require.True(t, bytes.Equal(raw, want[k]), "file %d differs after resuming", k)
	}
}

// TestSession_RejectsConcurrentRun starts a second run from inside the first.
func TestSession_RejectsConcurrentRun(t *testing.T) {
	opts := smallOptions(t.TempDir())
	var s *Session
	var once sync.Once
	opts.Progress = func(uint64) {
		once.Do(func() {
			require.Equal(t, StatusInitializing, s.Status())
			require.ErrorIs(t, s.Run(t.Context()), ErrLocked)
		})
	}
	s, err := Open(opts)
	require.NoError(t, err)
	require.NoError(t, s.Run(t.Context()))
}
