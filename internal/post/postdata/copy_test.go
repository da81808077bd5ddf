package postdata

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func quietCopy(t *testing.T) CopyConfig {
	return CopyConfig{
		Yield: func(context.Context) {}, Progress: func(uint64) {}, Skipped: func(err error) { t.Error(err) },
	}
}

func copyDir(ctx context.Context, from, to Dir, cfg CopyConfig) error {
	m, err := LoadMetadata(from)
	if err != nil {
		return err
	}
	return Copy(ctx, Local{Dir: from}, m, to, cfg)
}

// faultySupplier fails to read label file 1.
type faultySupplier struct {
	Local
	err error
}

func (s faultySupplier) ReadLabels(ctx context.Context, k, offset uint64, part []byte) error {
	if k == 1 {
		return s.err
	}
	return s.Local.ReadLabels(ctx, k, offset, part)
}

func TestCopy_WaitsForAnUnreachableSourceAndComputesBadSectors(t *testing.T) {
	from, opts := initialized(t)
	m, to, cfg := usable(t, opts, 4), t.TempDir(), quietCopy(t)
	cfg.Scrypt = opts.Params.Scrypt
	source := faultySupplier{Local{Dir: opts.Dir}, ErrUnreachable}
	require.ErrorIs(t, Copy(t.Context(), source, m, At(to), cfg), ErrUnreachable)
	require.Len(t, labelsIn(t, to), 1)

	source.err = ErrBadSectors
	require.NoError(t, Copy(t.Context(), source, m, At(to), cfg))
	require.Equal(t, labelsIn(t, from), labelsIn(t, to))
}

func TestCopy_ResumesAndLeavesDamageToASession(t *testing.T) {
	from, opts := initialized(t)
	whole, to := labelsIn(t, from), t.TempDir()
	require.NoError(t, os.Truncate(filepath.Join(from, FileName(2)), 100))

	ctx, cancel := context.WithCancel(t.Context())
	cfg, skipped := quietCopy(t), 0
	cfg.Skipped = func(error) { skipped++ }
	cfg.Progress = func(labels uint64) {
		if labels > 300 {
			cancel()
		}
	}
	require.ErrorIs(t, copyDir(ctx, At(from), At(to), cfg), ErrCanceled)
	require.Equal(t, map[string]string{FileName(0): whole[FileName(0)]}, labelsIn(t, to))
	require.NoError(t, os.Remove(filepath.Join(from, FileName(0))))
	require.NoError(t, copyDir(t.Context(), At(from), At(to), cfg))
	require.Equal(t, 1, skipped)

	opts.Dir = At(to)
	s, err := Open(opts)
	require.NoError(t, err)
	require.NoError(t, s.Run(t.Context()))
	require.Equal(t, whole, labelsIn(t, to))
	usable(t, opts, 4)
}

func TestCopy_ReadsTheTargetBack(t *testing.T) {
	from, _ := initialized(t)
	to, cfg := t.TempDir(), quietCopy(t)
	reads := 0
	cfg.Yield = func(context.Context) {
		reads++
		if reads == 2 { // the first file is written
			f, err := os.OpenFile(filepath.Join(to, copyFile), os.O_WRONLY, 0)
			require.NoError(t, err)
			_, err = f.WriteAt(make([]byte, 16), 32)
			require.NoError(t, err)
			require.NoError(t, f.Close())
		}
	}
	require.ErrorIs(t, copyDir(t.Context(), At(from), At(to), cfg), ErrCopy)
	require.Empty(t, labelsIn(t, to))
}

func TestCopy_OverwritesNoOtherData(t *testing.T) {
	from, other := initializedWith(t, 1, 2), initializedWith(t, 2, 1)
	var mismatch *MismatchError
	require.ErrorAs(t, copyDir(t.Context(), from.Dir, other.Dir, quietCopy(t)), &mismatch)
	usable(t, other, 1)
}
