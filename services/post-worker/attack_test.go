package postworker

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/posttest"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Write access to a data directory, or to the queue, must not give access to other files of the
// node's user. Every task that uses files is run with each trap.
func TestAttack_TasksReachNoOtherFiles(t *testing.T) {
	needs.Root(t)
	first := postdata.FileName(0)
	link := func(name string) func(t *testing.T, dir, secret string) {
		return func(t *testing.T, dir, secret string) {
			require.NoError(t, os.Symlink(secret, filepath.Join(dir, name)))
		}
	}
	replace := func(name string, by func(path, secret string) error) func(t *testing.T, dir, secret string) {
		return func(t *testing.T, dir, secret string) {
			initializeData(t, dir, node(1), wire.ATXID{1}, 2)
			path := filepath.Join(dir, name)
			require.NoError(t, os.Remove(path))
			require.NoError(t, by(path, secret))
		}
	}
	fifo := func(path, _ string) error { return unix.Mkfifo(path, 0o600) }
	symlink := func(path, secret string) error { return os.Symlink(secret, path) }
	for name, c := range map[string]struct {
		set  func(t *testing.T, dir, secret string)
		says string
	}{
		"label file is a link":              {link(first), "is a link"},
		"label file among others is a link": {replace(first, symlink), "is a link"},
		"metadata is a link":                {link(post.MetadataFile), "is a link"},
		"metadata of labels is a link":      {replace(post.MetadataFile, symlink), "is a link"},
		"label file is a pipe":              {replace(first, fifo), "not a regular file"},
		"metadata is a pipe":                {replace(post.MetadataFile, fifo), "not a regular file"},
		"label file is a directory": {
			replace(first, func(path, _ string) error { return os.Mkdir(path, 0o700) }), "not a regular file",
		},
		"link to a file beside": {func(t *testing.T, dir, _ string) {
			require.NoError(t, os.WriteFile(filepath.Join(dir, "identity.key"), []byte("secret"), 0o600))
			require.NoError(t, os.Symlink("identity.key", filepath.Join(dir, first)))
		}, "is a link"},
		"label file of another user": {func(t *testing.T, dir, _ string) {
			initializeData(t, dir, node(1), wire.ATXID{1}, 2)
			require.NoError(t, os.Chown(filepath.Join(dir, first), 4321, -1))
		}, "belongs to user 4321"},
		"directory of another user": {func(t *testing.T, dir, _ string) {
			require.NoError(t, os.Chown(dir, 4321, -1))
		}, "belongs to user 4321"},
		"directory is a link": {func(t *testing.T, dir, secret string) {
			require.NoError(t, os.Remove(dir))
			require.NoError(t, os.Symlink(filepath.Dir(secret), dir))
		}, "--disk"},
		"directory is a relative link": {func(t *testing.T, dir, secret string) {
			require.NoError(t, os.Remove(dir))
			require.NoError(t, os.Symlink("../"+filepath.Base(filepath.Dir(secret)), dir))
		}, "--disk"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			root, others := t.TempDir(), t.TempDir()
			secret, dir := filepath.Join(others, first), filepath.Join(root, node(1).String())
			require.NoError(t, os.WriteFile(secret, []byte("a secret of the node's user"), 0o600))
			require.NoError(t, os.Mkdir(dir, 0o700))
			require.NoError(t, os.WriteFile(filepath.Join(root, secretFile), []byte(knownDisk), 0o600))
			c.set(t, dir, secret)
			before, beside := snapshot(t, others), filepath.Join(dir, "identity.key")
			w := start(t, root, nil)
			for id, task := range []contract.Task{
				initTask(0, 1, 3), proveTask(0, 1), {Attempt: 1, Kind: contract.PostDelete, Node: node(1)},
				initTask(0, 1, 3),
			} {
				task.ID = uint64(id + 1)
				w.give(task)
				end := <-w.queue.finished
				if id != 1 { // a proof has no data, or reads the data of another user
					require.Equal(t, contract.TaskFailed, end.Outcome, "task %d: %s", id, end.Text)
					require.Contains(t, end.Text, c.says)
				}
				require.Equal(t, before, snapshot(t, others))
			}
			if raw, err := os.ReadFile(beside); err == nil {
				require.Equal(t, "secret", string(raw))
			}
		})
	}
}

// Writing to a file changes all its names; deleting it does not.
func TestAttack_HardLinks(t *testing.T) {
	root := t.TempDir()
	secret, dir := filepath.Join(root, "secret"), filepath.Join(root, "post", node(1).String())
	require.NoError(t, os.WriteFile(secret, []byte("a secret of the node's user"), 0o600))
	require.NoError(t, os.MkdirAll(dir, 0o700))
	w := start(t, filepath.Join(root, "post"), nil)
	require.NoError(t, os.Link(secret, filepath.Join(dir, postdata.FileName(0))))
	require.NoError(t, posttest.SaveMetadata(dir, &post.Metadata{
		NodeID: node(1), CommitmentATX: wire.ATXID{1}, LabelsPerUnit: 256, NumUnits: 2, MaxFileSize: 1024,
	}))
	w.give(initTask(1, 1, 2))
	require.NotEqual(t, contract.TaskDone, (<-w.queue.finished).Outcome)
	w.give(contract.Task{ID: 2, Attempt: 1, Kind: contract.PostDelete, Node: node(1)})
	end := <-w.queue.finished
	require.Equal(t, contract.TaskDone, end.Outcome, end.Text)
	raw, err := os.ReadFile(secret)
	require.NoError(t, err)
	require.Equal(t, "a secret of the node's user", string(raw))
}
