package apigateway_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

func TestSetSchedule_IsAuditedUnlessItIsADryRun(t *testing.T) {
	t.Parallel()
	g, ctx := start(t), t.Context()
	db := storetest.Open(t, g.URL, "activation")
	g.serveAudit(t)
	_, err := db.Exec(ctx, `INSERT INTO steps (node_id, name, step)
		SELECT sha256(name::bytea), name, 'waiting_for_window' FROM unnest('{a-1.key,a-2.key,b.key}'::text[]) AS name`)
	require.NoError(t, err)
	_, err = bus.Serve(ctx, g.Connect(contract.ActivationService), contract.SetSchedule(),
		bus.Queue{Length: 1},
		func(_ context.Context, r contract.SetScheduleRequest) (reply contract.SetScheduleReply, _ error) {
			if !r.DryRun && !r.AcceptLostEpoch {
				return reply, bus.Errorf(bus.Conflict, "it costs an epoch")
			}
			reply.Changes = []contract.ScheduleChange{{Nodes: r.Nodes, Cost: uint32(schedule.LosesEpoch)}}
			return reply, nil
		})
	require.NoError(t, err)

	client := pb.NewActionServiceClient(g.conn)
	r := &pb.SetScheduleRequest{Identities: []string{"a-*"}, Schedule: "auto", DryRun: true}
	reply, err := client.SetSchedule(ctx, r)
	require.NoError(t, err)
	require.Nil(t, reply.Action)
	require.Equal(t, []string{"a-1.key", "a-2.key"}, reply.Changes[0].Identities)
	require.Equal(t, pb.ScheduleCost_SCHEDULE_COST_LOSES_EPOCH, reply.Changes[0].Cost)
	r.DryRun = false
	_, err = client.SetSchedule(ctx, r)
	require.Equal(t, codes.FailedPrecondition, status.Code(err))
	r.AcceptLostEpoch = true
	_, err = client.SetSchedule(ctx, r)
	require.NoError(t, err)

	g.audit.mu.Lock()
	defer g.audit.mu.Unlock()
	const text = "Set the schedule of 2 identities (a-*) to auto"
	require.Equal(t, []string{text, text + ", even if that costs an epoch"}, g.audit.descriptions)
}
