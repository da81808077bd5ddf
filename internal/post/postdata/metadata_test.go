package postdata

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
)

func TestReset_DeletesNothingIfAFileIsALink(t *testing.T) {
	for _, name := range []string{FileName(1), post.MetadataFile, provingFile, resizeFile} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(filepath.Join(dir, FileName(0)), make([]byte, post.LabelSize), 0o600))
		require.NoError(t, os.Symlink("elsewhere", filepath.Join(dir, name)))
		require.ErrorIs(t, Reset(At(dir), anyBytes), ErrRefused, name)
		require.FileExists(t, filepath.Join(dir, FileName(0)), name)
	}
}
