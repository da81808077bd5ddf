package apigateway_test

import (
	"errors"
	"io"
	"testing"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/testutil/checkpointtest"
	"github.com/smeshery/smeshery/pkg/wire"
)

// A checkpoint is never replaced, since the operator may have published it.
func TestCheckpointStream_NeverReplacesACheckpoint(t *testing.T) {
	t.Parallel()
	g := start(t)
	layer := g.Seed.LatestLayer
	download := func(layer uint32) (file []byte, err error) {
		stream, err := v1.NewAdminServiceClient(g.conn).CheckpointStream(within(t),
			&v1.CheckpointStreamRequest{SnapshotLayer: layer})
		require.NoError(t, err)
		for {
			chunk, err := stream.Recv()
			if errors.Is(err, io.EOF) {
				return file, nil
			}
			if err != nil {
				return file, err
			}
			require.LessOrEqual(t, len(chunk.Data), 1024)
			file = append(file, chunk.Data...)
		}
	}
	file, err := download(layer)
	require.NoError(t, err)
	_, err = checkpointtest.Read(file, wire.LayerID(layer+1))
	require.NoError(t, err)
	file, err = download(layer)
	require.Empty(t, file)
	require.Equal(t, codes.Internal, status.Code(err))
	require.ErrorContains(t, err, "remove it")
	_, err = download(layer - 1)
	require.NoError(t, err)
}
