package postdata

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/post/cpu"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestRoots_Dir(t *testing.T) {
	roots := Roots{"/data/post", "/mnt/disk1", "/data/post/other/disk"}
	for path, want := range map[string]Dir{
		"/data/post":                 {root: "/data/post", owned: true},
		"/data/post/a/b":             {root: "/data/post", below: "a/b", owned: true},
		"/data/post/../post/a":       {root: "/data/post", below: "a", owned: true},
		"/data/post/.hidden":         {root: "/data/post", below: ".hidden", owned: true},
		"/mnt/disk1/":                {root: "/mnt/disk1", owned: true},
		"/data/post/other/disk/mine": {root: "/data/post/other/disk", below: "mine", owned: true},
	} {
		got, err := roots.Dir(path)
		require.NoError(t, err, path)
		require.Equal(t, want, got, path)
	}
	for _, path := range []string{
		"", ".", "/", "/data", "/data/postal", "/data/post/../../etc", "data/post", "../data/post",
		"/mnt/disk10", "/etc",
	} {
		_, err := roots.Dir(path)
		require.ErrorIs(t, err, ErrRefused, path)
		require.ErrorContains(t, err, "--disk")
	}
}

// swap exchanges two names in a directory until the test is done, so that a check before
// the use of a path is not enough.
func swap(t *testing.T, one, two string) (stop func()) {
	done, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		for {
			select {
			case <-done:
				return
			default:
				_ = unix.Renameat2(unix.AT_FDCWD, one, unix.AT_FDCWD, two, unix.RENAME_EXCHANGE)
			}
		}
	}()
	stop = sync.OnceFunc(func() { close(done); <-ended })
	t.Cleanup(stop)
	return stop
}

// attackUntilServed runs rounds of an attack until the victim has done its work in one, since refusals alone show
// nothing. They are so quick that a whole round fits into a time in which the attacker has no CPU.
func attackUntilServed(t *testing.T, round func() (served int)) {
	deadline := time.Now().Add(time.Minute)
	for round() == 0 {
		require.True(t, time.Now().Before(deadline), "every attempt was refused")
	}
}

func TestAttack_ReplacedLinks(t *testing.T) {
	root, others := t.TempDir(), t.TempDir()
	secrets := map[string]string{FileName(0): "a label file of another node", post.MetadataFile: "other metadata"}
	for name, secret := range secrets {
		require.NoError(t, os.WriteFile(filepath.Join(others, name), []byte(secret), 0o600))
	}
	work := func(t *testing.T, times int) (worked int) {
		dir, err := Roots{root}.Dir(filepath.Join(root, "mine"))
		require.NoError(t, err)
		for range times {
			opts := smallOptions("")
			opts.Dir, opts.NumUnits, opts.Params.LabelsPerUnit, opts.Engine = dir, 1, 64, cpu.New(1)
			if s, err := Open(opts); err == nil && s.Run(t.Context()) == nil {
				worked++
			}
			_ = Reset(dir, anyBytes)
		}
		for name, secret := range secrets {
			raw, err := os.ReadFile(filepath.Join(others, name))
			require.NoError(t, err)
			require.Equal(t, secret, string(raw))
		}
		entries, err := os.ReadDir(others)
		require.NoError(t, err)
		require.Len(t, entries, len(secrets), "nothing is written there")
		return worked
	}
	t.Run("directory", func(t *testing.T) {
		require.NoError(t, os.Mkdir(filepath.Join(root, "mine"), 0o700))
		require.NoError(t, os.Symlink(others, filepath.Join(root, "link")))
		stop := swap(t, filepath.Join(root, "mine"), filepath.Join(root, "link"))
		attackUntilServed(t, func() int { return work(t, 1000) })
		stop()
		require.NoError(t, os.RemoveAll(filepath.Join(root, "mine")))
		require.NoError(t, os.RemoveAll(filepath.Join(root, "link")))
	})
	t.Run("files", func(t *testing.T) {
		dir := filepath.Join(root, "mine")
		require.NoError(t, os.Mkdir(dir, 0o700))
		require.NoError(t, os.WriteFile(filepath.Join(dir, "beside"), []byte("own"), 0o600))
		for name, to := range map[string]string{
			FileName(0): "beside", post.MetadataFile: filepath.Join(others, post.MetadataFile),
		} {
			require.NoError(t, os.Symlink(to, filepath.Join(dir, name+"-link")))
			swap(t, filepath.Join(dir, name), filepath.Join(dir, name+"-link"))
		}
		work(t, 100)
		raw, err := os.ReadFile(filepath.Join(dir, "beside"))
		require.NoError(t, err)
		require.Equal(t, "own", string(raw))
	})
}

// Root follows links within a directory, so that a file may be replaced by one between
// the check and the use.
func TestAttack_LinkToAFileBeside(t *testing.T) {
	needs.Time(t)
	dir := t.TempDir()
	at := func(name string) string { return filepath.Join(dir, name) }
	require.NoError(t, os.WriteFile(at(FileName(0)), []byte("labels"), 0o600))
	require.NoError(t, os.WriteFile(at("identity.key"), []byte("secret"), 0o600))
	require.NoError(t, os.Symlink("identity.key", at("link")))
	f, err := At(dir).open()
	require.NoError(t, err)
	defer f.close()
	swap(t, at(FileName(0)), at("link"))
	attackUntilServed(t, func() (opened int) {
		for range 50_000 {
			file, err := f.openLabels(FileName(0))
			if err != nil {
				continue
			}
			raw, err := io.ReadAll(file)
			require.NoError(t, errors.Join(err, file.Close()))
			require.Equal(t, "labels", string(raw))
			opened++
		}
		return opened
	})
}

func TestHome_PointsElsewhere(t *testing.T) {
	home, there := t.TempDir(), t.TempDir()
	id := wire.NodeID{7}
	found, err := Find(home, id)
	require.NoError(t, err)
	require.Equal(t, filepath.Join(home, id.String()), found.String())
	require.NoError(t, Point(home, id, there))
	found, err = Find(home, id)
	require.NoError(t, err)
	require.Equal(t, there, found.String())
	for _, bad := range []string{"", "relative", "\n"} {
		require.NoError(t, os.WriteFile(filepath.Join(home, id.String()), []byte(bad), 0o600))
		_, err = Find(home, id)
		require.ErrorIs(t, err, ErrRefused)
	}
}

func TestHome_PointerOfAnotherUser(t *testing.T) {
	needs.Root(t)
	home, id := t.TempDir(), wire.NodeID{7}
	require.NoError(t, Point(home, id, t.TempDir()))
	require.NoError(t, os.Chown(filepath.Join(home, id.String()), 4321, -1))
	_, err := Find(home, id)
	require.ErrorIs(t, err, ErrRefused, "others send the node nowhere")
}
