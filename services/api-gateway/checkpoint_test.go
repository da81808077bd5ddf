package apigateway_test

import (
	"errors"
	"io"
	"testing"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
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

// The ATXs are sent while the accounts cannot be read yet.
func TestCheckpointStream_BeginsBeforeTheFileIsComplete(t *testing.T) {
	t.Parallel()
	g := start(t)
	admin := storetest.Open(t, g.URL, "")
	_, err := admin.Exec(t.Context(), `INSERT INTO activation.atxs (seq, weight, base_height, tick_count, sequence,
			vrf_nonce, received, effective_units, units, publish_epoch, validity, version, id, node_id, coinbase,
			commitment)
		SELECT 1000 + n, 4, 0, 1, 0, 0, 1, 4, 4, 1, 0, 1, id, id, substr(id, 1, 24), id
		FROM generate_series(1, 500) AS n, sha256(int4send(n)) AS id`)
	require.NoError(t, err)
	lock, err := admin.Begin(t.Context())
	require.NoError(t, err)
	defer lock.Rollback(t.Context())
	_, err = lock.Exec(t.Context(), "LOCK TABLE state.accounts")
	require.NoError(t, err)

	stream, err := v1.NewAdminServiceClient(g.conn).CheckpointStream(within(t),
		&v1.CheckpointStreamRequest{SnapshotLayer: g.Seed.LatestLayer})
	require.NoError(t, err)
	chunk, err := stream.Recv()
	require.NoError(t, err)
	require.NoError(t, lock.Rollback(t.Context()))
	var file []byte
	for ; err == nil; chunk, err = stream.Recv() {
		file = append(file, chunk.Data...)
	}
	require.ErrorIs(t, err, io.EOF)
	all, err := checkpointtest.Read(file, wire.LayerID(g.Seed.LatestLayer+1))
	require.NoError(t, err)
	require.Greater(t, len(all.ATXs), 500)
}
