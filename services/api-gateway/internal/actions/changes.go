package actions

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
)

// SetUnits implements ActionService.
func (s *Server) SetUnits(ctx context.Context, r *pb.SetUnitsRequest) (*pb.SetUnitsResponse, error) {
	if r.Units == 0 {
		return nil, invalid("units is missing")
	}
	if err := s.checkUnits(r.Units); err != nil {
		return nil, err
	}
	now, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	identities, err := now.FindAll(r.Identities)
	if err != nil {
		return nil, err
	}
	out := new(pb.SetUnitsResponse)
	if out.Changes, err = now.PlanUnits(identities, r.Units); err != nil || r.DryRun {
		return out, err
	}
	description := fmt.Sprintf("Set the units of %s to %d", whose(identities, r.Identities), r.Units)
	if i := slices.IndexFunc(out.Changes, shrinks); i >= 0 {
		if c := out.Changes[i]; !r.Shrink {
			return nil, status.Errorf(codes.FailedPrecondition,
				"%s has %d units; confirm with shrink that the labels beyond %d are deleted", c.Identity, c.From, c.To)
		}
		description += ", deleting the labels beyond them"
	}
	out.Action, err = s.audited(ctx, description, func(ctx context.Context) error {
		for i, identity := range identities {
			err := s.configure(ctx, identity.Node, func(o *contract.IdentityOptions) {
				o.Units, o.Shrink = r.Units, shrinks(out.Changes[i])
			})
			if failure := statusOf(err); failure != nil {
				return status.Errorf(failure.Code(), "%d of %d identities were changed; %s: %s",
					i, len(identities), identity.Name, failure.Message())
			}
		}
		return nil
	})
	return out, err
}

func shrinks(c *pb.SizeChange) bool { return c.To < c.From }

// DrainDisk implements ActionService.
func (s *Server) DrainDisk(ctx context.Context, r *pb.DrainDiskRequest) (*pb.DrainDiskResponse, error) {
	now, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	disk, err := now.FindDisk(r.Disk, r.Cancel)
	if err != nil {
		return nil, err
	}
	out, description := new(pb.DrainDiskResponse), fmt.Sprintf("Cancel the drain of disk %.512q", disk.Place)
	if !r.Cancel {
		out, description = now.PlanDrain(disk.Name), fmt.Sprintf("Drain disk %.512q", disk.Place)
	}
	if r.DryRun {
		return out, nil
	}
	out.Action, err = s.audited(ctx, description, func(ctx context.Context) error {
		_, err := request(ctx, s.Node, contract.DrainDisk(), contract.DrainRequest{Disk: disk.Name, Cancel: r.Cancel})
		return err
	})
	return out, err
}
