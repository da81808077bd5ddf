package actions

import (
	"context"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
)

// ExportIdentity implements ActionService. Any activation can export, since all share the signing records.
func (s *Server) ExportIdentity(ctx context.Context, r *pb.ExportIdentityRequest) (*pb.ExportIdentityResponse, error) {
	identity, err := s.findIdentity(ctx, r.Identity)
	if err != nil {
		return nil, err
	}
	out := new(pb.ExportIdentityResponse)
	err = s.Audit(ctx, "Retire and export "+nameOf(identity), func(ctx context.Context) error {
		replicas, err := s.replicas(ctx)
		if err != nil {
			return err
		}
		which := contract.ExportIdentityRequest{Node: identity.Node}
		reply, err := request(ctx, s.Node, contract.ExportIdentity(replicas[0]), which)
		out.Records = reply.Document
		return err
	})
	return out, err
}
