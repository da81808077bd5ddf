package actions

import (
	"cmp"
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// ExportIdentity implements ActionService. Any activation can export: the retirement is a row that the guard checks.
func (s *Server) ExportIdentity(ctx context.Context, r *pb.ExportIdentityRequest) (*pb.ExportIdentityResponse, error) {
	identity, err := s.find(ctx, r.Identity)
	if err != nil {
		return nil, err
	}
	out := new(pb.ExportIdentityResponse)
	return out, s.Audit(ctx, "Retire and export "+nameOf(identity), func(ctx context.Context) error {
		replicas, err := activation.Replicas(ctx, s.Node.DB)
		if err != nil || len(replicas) == 0 {
			return cmp.Or(err, status.Error(codes.Unavailable, node.ErrNoActivation.Error()))
		}
		which := contract.ExportIdentityRequest{Node: identity.Node}
		reply, err := request(ctx, s.Node, contract.ExportIdentity(replicas[0]), which)
		out.Records = reply.Document
		return err
	})
}
