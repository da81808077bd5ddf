package apigateway_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/wire"
)

func TestConfirmDeparture_IsOnlyForTheWaitThatWasShown(t *testing.T) {
	t.Parallel()
	g, ctx := start(t), t.Context()
	g.serveAudit(t)
	confirmed := make(chan wire.LayerID, 4)
	_, err := bus.Serve(ctx, g.Connect(contract.ConsensusService), contract.ConfirmDeparture(), bus.Queue{Length: 1},
		func(_ context.Context, r contract.DepartureRequest) (contract.None, error) {
			confirmed <- r.Since
			return contract.None{}, nil
		})
	require.NoError(t, err)
	client := pb.NewActionServiceClient(g.conn)
	_, err = client.ConfirmDeparture(ctx, &pb.ConfirmDepartureRequest{DryRun: true})
	require.Equal(t, codes.FailedPrecondition, status.Code(err), "nothing waits")

	g.silence(t)
	preview, err := client.ConfirmDeparture(ctx, &pb.ConfirmDepartureRequest{DryRun: true})
	require.NoError(t, err)
	require.True(t, preview.NeedsConfirmation)
	require.Contains(t, preview.Effects[0], "50% of the weight")
	for _, since := range []uint32{0, preview.SinceLayer - 1} {
		_, err = client.ConfirmDeparture(ctx, &pb.ConfirmDepartureRequest{SinceLayer: since})
		require.Equal(t, codes.FailedPrecondition, status.Code(err))
	}
	require.Empty(t, confirmed)

	done, err := client.ConfirmDeparture(ctx, &pb.ConfirmDepartureRequest{SinceLayer: preview.SinceLayer})
	require.NoError(t, err)
	require.Contains(t, done.Action.Description, "since layer 14")
	require.EqualValues(t, 14, <-confirmed)
}
