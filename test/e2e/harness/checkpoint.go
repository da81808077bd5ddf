package harness

import (
	"errors"
	"io"
	"testing"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
)

// Checkpoint returns the checkpoint file of a layer, or the error with which the node refuses it.
func Checkpoint(t *testing.T, admin v1.AdminServiceClient, layer uint32) (file []byte, err error) {
	t.Helper()
	stream, err := admin.CheckpointStream(t.Context(), &v1.CheckpointStreamRequest{SnapshotLayer: layer, NumAtxs: 4})
	require.NoError(t, err)
	for {
		chunk, err := stream.Recv()
		if errors.Is(err, io.EOF) {
			return file, nil
		}
		if err != nil {
			return nil, err
		}
		file = append(file, chunk.Data...)
	}
}
