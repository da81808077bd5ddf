package keyfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestScanner_FindsWhatLoadWouldAndRescueRepairsIt(t *testing.T) {
	own := Identity{Name: "a.key", Key: signing.NewKey([32]byte{1})}
	other := signing.NewKey([32]byte{2})
	replace := func(create func(path string) error) func(string) error {
		return func(path string) error { return errors.Join(os.Remove(path), create(path)) }
	}
	for name, damage := range map[string]func(path string) error{
		"deleted":        os.Remove,
		"directory gone": func(path string) error { return os.RemoveAll(filepath.Dir(path)) },
		"renamed":        func(path string) error { return os.Rename(path, path+".bak") },
		"truncated":      func(path string) error { return os.Truncate(path, 64) },
		"open to others": func(path string) error { return os.Chmod(path, 0o644) },
		"another key":    func(path string) error { return os.WriteFile(path, Format(other), fileMode) },
		"dangling link":  replace(func(path string) error { return os.Symlink("nothing", path) }),
		"directory":      replace(func(path string) error { return os.Mkdir(path, dirMode) }),
	} {
		t.Run(name, func(t *testing.T) {
			dir := filepath.Join(t.TempDir(), Dir)
			path := filepath.Join(dir, own.Name)
			require.NoError(t, Store(dir, own))
			scanner := Scanner{Dir: dir}
			names, faults := scanner.Scan(time.Now())
			require.Equal(t, map[wire.NodeID]string{own.Key.NodeID(): own.Name}, names)
			require.Empty(t, faults)

			require.NoError(t, damage(path))
			names, faults = scanner.Scan(time.Now())
			require.NotContains(t, names, own.Key.NodeID())
			before, err := Load(dir)
			require.Equal(t, err != nil && !errors.Is(err, ErrNoKeys), len(faults) > 0)

			saved, err := Rescue(dir, own, time.Now())
			require.NoError(t, err)
			after, err := Load(dir)
			require.NoError(t, err)
			require.ElementsMatch(t, append(before, Identity{Name: saved, Key: own.Key}), after)
		})
	}
}

func TestScanner_NoticesAChangeOfAFileThatItDoesNotReadAgain(t *testing.T) {
	dir := t.TempDir()
	own := Identity{Name: "a.key", Key: signing.NewKey([32]byte{1})}
	require.NoError(t, Store(dir, own))
	scanner := Scanner{Dir: dir}
	later := time.Now().Add(time.Minute)
	scanner.Scan(later)
	require.Len(t, scanner.valid, 1)

	require.NoError(t, Store(dir, Identity{Name: "b.key", Key: own.Key}))
	_, faults := scanner.Scan(later)
	require.ErrorIs(t, errors.Join(faults...), ErrDuplicate)
	require.NoError(t, os.Truncate(filepath.Join(dir, "a.key"), 1))
	_, faults = scanner.Scan(later)
	require.ErrorIs(t, errors.Join(faults...), ErrLength)
}

func BenchmarkScanner_10000UnchangedKeys(b *testing.B) {
	scanner := Scanner{Dir: b.TempDir()}
	for i := range 10_000 {
		content := Format(signing.NewKey([32]byte{byte(i), byte(i >> 8)}))
		require.NoError(b, os.WriteFile(filepath.Join(scanner.Dir, fmt.Sprint(i, extension)), content, fileMode))
	}
	later := time.Now().Add(time.Minute)
	scanner.Scan(later)
	for b.Loop() {
		scanner.Scan(later)
	}
}
