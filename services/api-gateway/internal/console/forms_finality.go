package console

import (
	"context"
	"fmt"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/services/api-gateway/internal/actions"
)

// departureForms has a form only while finality waits for silent weight.
func (c *Console) departureForms(now *pb.Status) []form {
	if now.SilentWeight == nil {
		return nil
	}
	confirm := func(ctx context.Context, in *pb.ConfirmDepartureRequest) (*pb.Action, error) {
		reply, err := c.Actions.ConfirmDeparture(ctx, in)
		return reply.GetAction(), err
	}
	return []form{{
		Name: "confirm-departure", Title: "Confirm a departure", Risky: true,
		Summary: "Let layers become final without the weight that stopped voting.",
		Effects: actions.DepartureEffects(now.SilentWeight, now.FinalLayer),
		Fields: []field{{
			Name: "since", Label: "Silent since layer", Value: fmt.Sprint(now.SilentWeight.SinceLayer),
			Help: "The confirmation does not apply to weight that falls silent later.",
		}},
		do: submit(confirm, func(r *request, in *pb.ConfirmDepartureRequest) { in.SinceLayer = r.number("since") }),
	}}
}
