package logfile_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/logfile"
)

func TestOpen_RotatesWhileWritingAndBoundsTheTotal(t *testing.T) {
	dir, link := t.TempDir(), filepath.Join(t.TempDir(), "link.log")
	require.NoError(t, os.Symlink(filepath.Join(dir, "node.log"), link))
	log, err := logfile.Open(link, 1)
	require.NoError(t, err)
	defer log.Close()
	for i := range byte(12) {
		_, err := log.Write(bytes.Repeat([]byte{i}, 1<<19))
		require.NoError(t, err)
	}
	last, err := os.ReadFile(link)
	require.NoError(t, err)
	require.LessOrEqual(t, len(last), 1<<20)
	require.EqualValues(t, 11, last[len(last)-1])
	require.Eventually(t, func() bool { // old files are deleted in the background
		files, err := os.ReadDir(dir)
		return err == nil && len(files) > 1 && len(files) <= 4
	}, time.Minute, time.Millisecond)
}
