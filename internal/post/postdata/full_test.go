package postdata

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/smalldisk"
	"github.com/smeshery/smeshery/pkg/post"
)

// filling is an engine under which the disk becomes full.
type filling struct {
	post.Engine
	disk  *smalldisk.Disk
	calls int
}

func (f *filling) Labels(job post.LabelJob, out []byte) (post.NonceSearch, error) {
	f.calls++
	if f.calls == 3 {
		f.disk.Fill()
	}
	return f.Engine.Labels(job, out)
}

func TestSession_OnAFullDisk(t *testing.T) {
	needs.Root(t)
	whole, opts := initialized(t)
	disk := smalldisk.New(t, 1)
	opts.Dir = At(disk.Dir)
	s, err := Open(opts)
	require.NoError(t, err)
	engine := opts.Engine
	s.opts.Engine = &filling{Engine: engine, disk: disk}
	require.ErrorIs(t, s.Run(t.Context()), ErrDiskFull)
	require.ErrorIs(t, s.Run(t.Context()), ErrDiskFull)
	disk.Free()
	require.NoError(t, s.Run(t.Context()))
	files, err := os.ReadDir(whole)
	require.NoError(t, err)
	for _, f := range files {
		want, err := os.ReadFile(filepath.Join(whole, f.Name()))
		require.NoError(t, err)
		got, err := os.ReadFile(filepath.Join(disk.Dir, f.Name()))
		require.NoError(t, err)
		require.Equal(t, want, got, f.Name())
	}
}
