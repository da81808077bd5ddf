package identity

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

type mover struct {
	pb.ActionServiceClient
	wouldCompute bool
	moves        []string
}

func (m *mover) MoveIdentities(
	_ context.Context, r *pb.MoveIdentitiesRequest, _ ...grpc.CallOption,
) (*pb.Change, error) {
	if !r.DryRun {
		m.moves = append(m.moves, fmt.Sprintf("%v to %q at %d", r.Identities, r.Destination, r.Rate))
	}
	return &pb.Change{NeedsConfirmation: m.wouldCompute}, nil
}

func TestMove_IsRequestedOnceAndOnlyCopies(t *testing.T) {
	actions := &mover{wouldCompute: true}
	snapshot := &node.Snapshot{Actions: actions}
	i := &api.Identity{Status: api.IdentityStatus{ID: "ab"}}
	require.NoError(t, move(t.Context(), i, snapshot))
	i.Spec.Move.Destination = "rack2"
	require.ErrorContains(t, move(t.Context(), i, snapshot), "computed again")

	actions.wouldCompute = false
	for _, i.Spec.Move = range []api.Move{{Destination: "rack2", Rate: "1Mi"}, {}} {
		for range 2 {
			copyNodeStatus(&i.Status, new(node.Identity))
			require.NoError(t, move(t.Context(), i, snapshot))
		}
	}
	require.Equal(t, []string{`[ab] to "rack2" at 1048576`, `[ab] to "" at 0`}, actions.moves)
}
