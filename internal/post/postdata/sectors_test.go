package postdata

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/diskwatch"
)

// drive replies to each read after the time that a function takes, with its error.
type drive func() error

func (d drive) ReadAt(data []byte, _ int64) (int, error) { return len(data), d() }

// readFrom reads a MiB of a file, as a task does.
func readFrom(t *testing.T, f *folder, d drive, mib uint64) error {
	_, err := diskwatch.Run(t.Context(), f.path, diskwatch.DefaultTimeout, func(context.Context) (int, error) {
		return f.readLabels("labels", d, mebibyte[:], mib<<20)
	})
	return err
}

var mebibyte [1 << 20]byte

func TestSlowRange_IsNotReadAgainInAGapOfMainnet(t *testing.T) {
	for name, c := range map[string]struct {
		takes              time.Duration
		reads              int
		reply, first, then error
	}{
		"fails late":        {3 * time.Minute, 1, syscall.EIO, errSlow, errSlow},
		"medium error":      {7 * time.Second, 1, syscall.ENODATA, errSlow, errSlow},
		"outlasts its task": {10 * time.Minute, 1, syscall.EIO, diskwatch.ErrHung, errSlow},
		"always late":       {time.Minute, 2, nil, errSlow, errSlow},
		"late once":         {time.Minute, 1, nil, nil, nil},
		"unplugged":         {0, 1, syscall.EIO, syscall.EIO, nil},
	} {
		synctest.Test(t, func(t *testing.T) {
			f, sound := &folder{path: t.TempDir()}, func() error { return nil }
			require.ErrorIs(t, readFrom(t, f, func() error {
				c.reads--
				if c.reads >= 0 {
					time.Sleep(c.takes)
				}
				return c.reply
			}, 5), c.first, name)
			time.Sleep(24 * time.Hour)
			require.ErrorIs(t, readFrom(t, f, sound, 5), c.then, name)
			require.NoError(t, errors.Join(readFrom(t, f, sound, 4), readFrom(t, f, sound, 6)), name)
			time.Sleep(slowTTL)
			require.NoError(t, readFrom(t, f, sound, 5), name)
		})
	}
}

func TestSlowRange_AScratchCostsFewReads(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, began := &folder{path: t.TempDir()}, time.Now()
		for mib := range uint64(4096) {
			require.Error(t, readFrom(t, f, func() error { time.Sleep(time.Minute); return syscall.EIO }, mib))
		}
		require.Equal(t, 7*time.Minute, time.Since(began))
	})
}

func TestSlowRange_SparesReadsBehindIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, late := &folder{path: t.TempDir()}, func() error { time.Sleep(time.Minute); return nil }
		go func() { _ = readFrom(t, f, late, 5) }()
		time.Sleep(time.Second)
		require.NoError(t, readFrom(t, f, late, 6))
		require.ErrorIs(t, readFrom(t, f, late, 5), errSlow)
	})
}

func TestSlowRange_SaysNothingOfTheOtherLabels(t *testing.T) {
	dir, opts := initialized(t)
	m, err := LoadMetadata(opts.Dir)
	require.NoError(t, err)
	for k := range uint64(4) {
		if k != *m.Nonce*16/opts.MaxFileSize {
			slow.add(filepath.Join(dir, FileName(k)), 0, 1<<20)
		}
	}
	right, err := MostlyRight(opts.Dir, m, opts.Params.Scrypt)
	require.NoError(t, err)
	require.True(t, right)
	found, err := SearchNonce(t.Context(), opts.Dir, nil, nil)
	require.NoError(t, err)
	require.Equal(t, m.Nonce, found.Nonce)
}

func TestSlowRange_IsSkippedWithoutProbesUntilAnOutage(t *testing.T) {
	dir, opts := initialized(t)
	p, err := newProver(opts.Dir, [32]byte{}, ProveConfig{Params: opts.Params})
	require.NoError(t, err)
	p.unreadable.Store(maxUnreadable)
	s, dead := &scan{folder: &folder{path: dir}, prover: p}, deadDrive{}
	slow.add(filepath.Join(dir, FileName(1)), 0, 1)
	require.NoError(t, os.RemoveAll(dir)) // probes fail
	require.NoError(t, s.fill(t.Context(), dead, &batch{file: 1, data: mebibyte[:]}))
	require.ErrorIs(t, s.fill(t.Context(), dead, &batch{file: 2, data: mebibyte[:]}), syscall.EIO)
	require.False(t, s.folder.overlapsSlowRange(FileName(1), 0, 1))
}

type deadDrive struct{}

func (deadDrive) ReadAt([]byte, int64) (int, error) { return 0, syscall.EIO }
