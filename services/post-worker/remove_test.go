package postworker

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestDelete_RefusalDeletesNothing(t *testing.T) {
	w := start(t, t.TempDir(), nil)
	w.mustEnd(t, initTask(1, 1, 2), contract.TaskDone)
	dir := filepath.Join(w.dir, node(1).String())
	refused := func(id uint64, outcome contract.TaskOutcome, why error) {
		before := snapshot(t, dir)
		end := w.mustEnd(t, contract.Task{ID: id, Kind: contract.PostDelete, Node: node(1)}, outcome)
		require.Contains(t, end.Text, why.Error())
		require.Equal(t, before, snapshot(t, dir))
	}

	proving, err := os.Open(dir)
	require.NoError(t, err)
	require.NoError(t, hostos.LockShared(proving))
	refused(2, contract.TaskRetry, postdata.ErrLocked)
	require.NoError(t, proving.Close())

	link := filepath.Join(dir, postdata.FileName(99))
	require.NoError(t, os.Symlink(postdata.FileName(0), link))
	refused(3, contract.TaskFailed, postdata.ErrRefused)
	require.NoError(t, os.Remove(link))

	// The metadata that names the owner of the labels is not read through a link.
	metadata, moved := filepath.Join(dir, post.MetadataFile), filepath.Join(dir, "moved")
	require.NoError(t, os.Rename(metadata, moved))
	require.NoError(t, os.Symlink(moved, metadata))
	refused(4, contract.TaskFailed, postdata.ErrRefused)
	require.NoError(t, os.Remove(metadata))
	require.NoError(t, os.WriteFile(metadata, []byte("{"), 0o600))
	refused(5, contract.TaskFailed, post.ErrMetadata)
	require.NoError(t, os.Rename(moved, metadata))

	w.mustEnd(t, contract.Task{ID: 6, Kind: contract.PostDelete, Node: node(1)}, contract.TaskDone)
	require.NoDirExists(t, dir)
}

// An import leaves a file with the identity's name, which has the path of its data.
func TestMove_AvoidsTheFileOfAnImport(t *testing.T) {
	w, old := start(t, t.TempDir(), nil), t.TempDir()
	require.NoError(t, postdata.Point(w.dir, node(1), old))
	move := initTask(1, 1, 2)
	move.Input = protobuf.MustMarshal(&contract.PostInitInput{Commitment: wire.ATXID{1}, Units: 2, IsMove: true})
	w.mustEnd(t, move, contract.TaskDone)
	require.FileExists(t, filepath.Join(w.dir, node(1).String()+"-2", postdata.FileName(0)))
}
