package postdata

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestFindCost(t *testing.T) {
	opts := smallOptions(t.TempDir())
	opts.Params.Scrypt.N = 16
	s, err := Open(opts)
	require.NoError(t, err)
	require.NoError(t, s.Run(t.Context()))
	meta, err := LoadMetadata(opts.Dir)
	require.NoError(t, err)

	file := filepath.Join(opts.Dir.String(), FileName(0))
	labels, err := os.ReadFile(file)
	require.NoError(t, err)
	labels[0]++ // one wrong label does not matter
	require.NoError(t, os.WriteFile(file, labels, fileMode))
	cost, err := FindCost(opts.Dir, meta)
	require.NoError(t, err)
	require.Equal(t, post.Scrypt{N: 16, R: 1, P: 1}, cost)

	meta.NodeID = wire.NodeID{9}
	_, err = FindCost(opts.Dir, meta)
	var altered *AlteredError
	require.ErrorAs(t, err, &altered)
}
