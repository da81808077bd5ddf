package testnet

import (
	"context"
	"testing"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"
)

type atxCounts struct {
	pb.ActivationServiceClient
	byEpoch map[uint32]uint32
}

func (c atxCounts) ActivationsCount(
	_ context.Context, r *pb.ActivationsCountRequest, _ ...grpc.CallOption,
) (*pb.ActivationsCountResponse, error) {
	return &pb.ActivationsCountResponse{Count: c.byEpoch[r.GetEpoch()]}, nil
}

// After a checkpoint or a pause some epochs have no ATXs.
func TestHistory_CountsATXsAfterEmptyEpochs(t *testing.T) {
	var h history
	require.NoError(t, h.countATXs(t.Context(), atxCounts{byEpoch: map[uint32]uint32{2: 6, 4: 3, 5: 1}}, 0, 4))
	require.Equal(t, []uint32{0, 0, 6, 0, 3, 1}, h.atxs)
}
