package importer_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

func TestRenameKey_UnreadableFileReplacesNoKey(t *testing.T) {
	i := newOld(t).plan(0, false)
	require.NoError(t, i.RenameKey())
	other := filepath.Join(i.Dir, keyfile.Dir, i.Name)
	require.NoError(t, os.WriteFile(other, nil, 0o600))
	require.Error(t, i.RenameKey())
	require.FileExists(t, other)
}

func TestUse_KeepsThePathOfUnreadableData(t *testing.T) {
	home, d := t.TempDir(), importer.Data{Dir: t.TempDir(), Metadata: new(post.Metadata)}
	loop := filepath.Join(t.TempDir(), "loop")
	require.NoError(t, os.Symlink(loop, loop))
	require.NoError(t, postdata.Point(home, d.Metadata.NodeID, loop))
	require.ErrorContains(t, d.Use(home, false), loop)
}
