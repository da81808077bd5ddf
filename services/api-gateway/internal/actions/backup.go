package actions

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// CreateBackup implements ActionService.
func (s *Server) CreateBackup(ctx context.Context, _ *pb.CreateBackupRequest) (*pb.CreateBackupResponse, error) {
	var written contract.WrittenBackup
	action, err := s.runAudited(ctx, "Back up the identities", func(ctx context.Context) (err error) {
		// An upload may take longer than requestTimeout.
		written, err = bus.Request(ctx, s.Node.Bus, contract.CreateBackup(), contract.None{})
		if err != nil {
			return err
		}
		// The replica that has replied may not have copied the newest keys yet.
		if missing := s.Monitor.Fresh(ctx).Status.GetBackup().GetMissingKeys(); missing > 0 {
			return status.Errorf(codes.FailedPrecondition, "%s was written, but is missing %d of the keys; try again",
				written.Address, missing)
		}
		return nil
	})
	return &pb.CreateBackupResponse{Action: action, Address: written.Address, Keys: written.Keys}, err
}
