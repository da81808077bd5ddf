package actions

import (
	"context"
	"fmt"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// DepartureEffects describes what ConfirmDeparture does.
func DepartureEffects(silent *pb.SilentWeight, final uint32) []string {
	return []string{
		silent.Text() + ".",
		fmt.Sprintf("This node will report the layers after %d as final without that weight.", final),
		"Confirm only if its owners have told you that they have shut down. If the network is partitioned instead, " +
			"payments that this node calls final can be reverted.",
	}
}

// ConfirmDeparture implements ActionService.
func (s *Server) ConfirmDeparture(
	ctx context.Context, r *pb.ConfirmDepartureRequest,
) (*pb.ConfirmDepartureResponse, error) {
	reading, cancel := s.Node.Bound(ctx)
	defer cancel()
	now, err := s.Node.Finality(reading, s.Node.DB)
	if err != nil {
		return nil, node.Failed(err)
	}
	if now.SilentSince == 0 {
		return nil, status.Error(codes.FailedPrecondition, "finality is not waiting for any silent weight; nothing "+
			"was changed")
	}
	silent := &pb.SilentWeight{SinceLayer: uint32(now.SilentSince), Share: now.SilentShare}
	reply := &pb.ConfirmDepartureResponse{
		Effects: DepartureEffects(silent, uint32(now.Final)), NeedsConfirmation: true, SinceLayer: silent.SinceLayer,
	}
	if r.DryRun {
		return reply, nil
	}
	if r.SinceLayer != silent.SinceLayer {
		return nil, status.Errorf(codes.FailedPrecondition,
			"the confirmation is for a wait since layer %d, but %s; nothing was changed", r.SinceLayer, silent.Text())
	}
	description := fmt.Sprintf("Confirm the departure of the weight that has been silent since layer %d", r.SinceLayer)
	reply.Action, err = s.runAndRefresh(ctx, description, func(ctx context.Context) error {
		_, err := request(ctx, s.Node, contract.ConfirmDeparture(),
			contract.DepartureRequest{Since: wire.LayerID(r.SinceLayer)})
		return err
	})
	return reply, err
}
