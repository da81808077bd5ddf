package actions

import (
	"cmp"
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// SaveKeys implements ActionService. Each replica has its own directory, so one that fails does not stop the others.
func (s *Server) SaveKeys(ctx context.Context, _ *pb.SaveKeysRequest) (*pb.Action, error) {
	return s.runAudited(ctx, "Save the keys that are only in memory", func(ctx context.Context) error {
		replicas, err := activation.Replicas(ctx, s.Node.DB)
		if err != nil || len(replicas) == 0 {
			return cmp.Or(err, status.Error(codes.Unavailable, node.ErrNoActivation.Error()))
		}
		var failure error
		for _, replica := range replicas {
			_, err := request(ctx, s.Node, contract.SaveKeys(replica), contract.None{})
			failure = cmp.Or(failure, err)
		}
		return failure
	})
}
