package apigateway_test

import (
	"context"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

func TestImportKey_SucceedsBesideABrokenReplica(t *testing.T) {
	t.Parallel()
	g, ctx := start(t), t.Context()
	g.serveAudit(t)
	_, err := storetest.Open(t, g.URL, "activation").Exec(ctx, `
		INSERT INTO lease_holders VALUES ('alive', now() + interval '1 day');
		INSERT INTO members (instance, identities, holder, waits_until)
		VALUES ('broken', '', 'alive', 'infinity'), ('working', '', 'alive', now())`)
	require.NoError(t, err)
	conn := g.Connect(contract.ActivationService)
	for _, replica := range []string{"broken", "working"} {
		_, err = bus.Serve(ctx, conn, contract.ImportKey(replica), bus.Queue{Length: 2},
			func(_ context.Context, r contract.ImportKeyRequest) (reply contract.ImportKeyReply, _ error) {
				if replica == "broken" || r.Name == "refused.key" {
					return reply, bus.Errorf(bus.Conflict, "%s stores no key", replica)
				}
				return contract.ImportKeyReply{Ticket: "ticket", Imported: r.KeyTransfer != nil}, nil
			})
		require.NoError(t, err)
	}

	client := pb.NewActionServiceClient(g.conn)
	r := &pb.ImportKeyRequest{Id: strings.Repeat("01", 32), Name: "a.key"}
	reply, err := client.ImportKey(ctx, r)
	require.NoError(t, err, "the replica that works is asked first")
	r.Transfer = &pb.KeyTransfer{Ticket: reply.Ticket}
	_, err = client.ImportKey(ctx, r)
	require.NoError(t, err, "the other one copies the key later")

	r.Name = "refused.key"
	_, err = client.ImportKey(ctx, r)
	require.ErrorContains(t, err, "working stores no key")
}
