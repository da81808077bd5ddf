package identity

import (
	"context"

	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// move starts, changes or ends the move of an imported identity. It sends each spec once, so that it does not take the
// data back from where a later drain has put it.
func move(ctx context.Context, i *api.Identity, s *node.Snapshot) error {
	wanted := i.Spec.Move
	if wanted == i.Status.AcceptedMove {
		return nil
	}
	if err := s.Available(); err != nil {
		return cluster.Unavailable(err)
	}
	ctx, cancel := context.WithTimeout(ctx, actionTimeout)
	defer cancel()
	request := &pb.MoveIdentitiesRequest{
		Identities: []string{i.Status.ID}, Destination: wanted.Destination, Rate: wanted.Rate.BytesPerSecond(),
		DryRun: true,
	}
	forecast, err := s.Actions.MoveIdentities(ctx, request)
	if err != nil {
		return cluster.Problem("MoveFailed", "%s", status.Convert(err).Message())
	}
	if forecast.NeedsConfirmation {
		return cluster.Problem("MoveFailed", "its labels cannot be copied now, and would be computed again; "+
			"restore its disk and its storage worker, or drain that disk")
	}

	request.DryRun = false
	if _, err := s.Actions.MoveIdentities(ctx, request); err != nil {
		return cluster.Problem("MoveFailed", "%s", status.Convert(err).Message())
	}
	i.Status.AcceptedMove = wanted
	return nil
}
