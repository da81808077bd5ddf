package apigateway_test

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/dustin/go-humanize"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
)

func TestChanges_AreConfirmedAndAudited(t *testing.T) {
	t.Parallel()
	g, ctx := start(t), t.Context()
	g.serveAudit(t)
	_, err := storetest.Open(t, g.URL, "activation").Exec(ctx, `
		INSERT INTO steps (node_id, name, step) VALUES (sha256('a'), 'a.key', 'waiting_for_window');
		INSERT INTO lease_holders VALUES ('one', now() + interval '1 day');
		INSERT INTO members (instance, identities, holder) VALUES ('one', sha256('a'), 'one');
		INSERT INTO disks (name, place) VALUES ('d', 'rack1:d1');
		INSERT INTO copies (disk, place, dir, node_id, commitment, units, complete, bytes, extent, used)
		VALUES ('d', 'rack1:d1', '/a', sha256('a'), sha256('c'), 8, true, 1::bigint << 40, 0, true);
		INSERT INTO post_data (node_id, disk, commitment, units, nonce, complete)
		VALUES (sha256('a'), 'd', sha256('c'), 8, 1, true)`)
	require.NoError(t, err)
	var options atomic.Pointer[contract.IdentityOptions]
	var drain atomic.Pointer[contract.DrainRequest]
	conn, queue := g.Connect(contract.ActivationService), bus.Queue{Length: 1}
	_, err = bus.Serve(ctx, conn, contract.ConfigureIdentity("one"), queue,
		func(_ context.Context, r contract.ConfigureIdentityRequest) (contract.None, error) {
			options.Store(&r.Options)
			return contract.None{}, nil
		})
	require.NoError(t, err)
	_, err = bus.Serve(ctx, conn, contract.DrainDisk(), queue,
		func(_ context.Context, r contract.DrainRequest) (contract.None, error) {
			drain.Store(&r)
			return contract.None{}, nil
		})
	require.NoError(t, err)

	client := pb.NewActionServiceClient(g.conn)
	r := &pb.SetUnitsRequest{Identities: []string{"a"}, Units: 4}
	t.Run("a shrink needs a confirmation", func(t *testing.T) {
		_, err := client.SetUnits(ctx, r)
		require.Equal(t, codes.FailedPrecondition, status.Code(err), err)
		require.Nil(t, options.Load())
	})
	t.Run("the confirmation must cover all bytes", func(t *testing.T) {
		r.Shrink = true
		_, err = client.SetUnits(ctx, r)
		require.Equal(t, codes.FailedPrecondition, status.Code(err), "the disk has more than four units beyond")
	})
	t.Run("the bytes of a dry run confirm it", func(t *testing.T) {
		plan, err := client.SetUnits(ctx, &pb.SetUnitsRequest{Identities: r.Identities, Units: 4, DryRun: true})
		require.NoError(t, err)
		r.Deletable = plan.Changes[0].Deletable
		_, err = client.SetUnits(ctx, r)
		require.NoError(t, err)
		require.Equal(t, &contract.IdentityOptions{Units: 4, Shrink: true, Deletable: r.Deletable}, options.Load())
	})
	t.Run("a drain begins only without a dry run", func(t *testing.T) {
		reply, err := client.DrainDisk(ctx, &pb.DrainDiskRequest{Disk: "d1", DryRun: true})
		require.NoError(t, err)
		require.EqualValues(t, 1, reply.WithoutSpace)
		require.Nil(t, drain.Load())
		_, err = client.DrainDisk(ctx, &pb.DrainDiskRequest{Disk: "rack1:d1"})
		require.NoError(t, err)
		require.Equal(t, &contract.DrainRequest{Disks: []string{"d"}}, drain.Load())
	})
	t.Run("a drain deletes only the bytes of its dry run", func(t *testing.T) {
		_, err := storetest.Open(t, g.URL, "activation").Exec(ctx, "UPDATE disks SET seen = now()")
		require.NoError(t, err)
		plan, err := client.DrainDisk(ctx, &pb.DrainDiskRequest{Disk: "d1", Delete: true, DryRun: true})
		require.NoError(t, err)
		require.True(t, plan.NeedsConfirmation, plan.Effects)
		require.Contains(t, strings.Join(plan.Effects, " "), "/a, once its identity has moved")
		_, err = client.DrainDisk(ctx, &pb.DrainDiskRequest{Disk: "d1", Delete: true, Deletable: plan.Deletable - 1})
		require.Equal(t, codes.FailedPrecondition, status.Code(err), err)
		_, err = client.DrainDisk(ctx, &pb.DrainDiskRequest{Disk: "d1", Delete: true, Deletable: plan.Deletable})
		require.NoError(t, err)
		require.EqualValues(t, 1<<40, drain.Load().Deletions[0].Bytes)
	})
	t.Run("a confirmation is only for the plan of its dry run", func(t *testing.T) {
		plan, err := client.DrainDisk(ctx, &pb.DrainDiskRequest{Disk: "d1", DryRun: true})
		require.NoError(t, err)
		_, err = client.DrainDisk(ctx, &pb.DrainDiskRequest{Disk: "d1", Delete: true, Confirmation: plan.Confirmation})
		require.Equal(t, codes.Aborted, status.Code(err), err)
	})
	t.Run("a source that has vanished since the dry run is not computed", func(t *testing.T) {
		db := storetest.Open(t, g.URL, "activation")
		_, err := db.Exec(ctx, `UPDATE disks SET seen = now();
			INSERT INTO disks (name, place, capacity, status) VALUES ('e', 'rack2:d1', 1::bigint << 50,
				'{"listed": true, "size": 1125899906842624, "free": 1125899906842624}')`)
		require.NoError(t, err)
		plan, err := client.DrainDisk(ctx, &pb.DrainDiskRequest{Disk: "rack1:d1", DryRun: true})
		require.NoError(t, err)
		require.EqualValues(t, 1, plan.Copied, plan.Effects)
		_, err = db.Exec(ctx, "UPDATE disks SET seen = now(), present = name <> 'd'")
		require.NoError(t, err)
		_, err = client.DrainDisk(ctx, &pb.DrainDiskRequest{Disk: "rack1:d1", Initializable: plan.Initialized})
		require.Equal(t, codes.FailedPrecondition, status.Code(err), err)
	})
	t.Run("only the changes are audited", func(t *testing.T) {
		g.audit.mu.Lock()
		defer g.audit.mu.Unlock()
		require.Equal(t, []string{
			"Set the units of a.key (ca978112ca) to 4, deleting up to " + humanize.IBytes(r.Deletable) +
				" of labels beyond them",
			`Drain disk "rack1:d1"`,
			`Drain disk "rack1:d1", and delete 1 old copy with 1.0 TiB`,
		}, g.audit.descriptions)
	})
}

func TestChanges_GivingUpARivalNeedsAConfirmation(t *testing.T) {
	t.Parallel()
	g, ctx := start(t), t.Context()
	_, err := storetest.Open(t, g.URL, "activation").Exec(ctx, `
		INSERT INTO steps (node_id, name, step) VALUES (sha256('a'), 'a.key', 'waiting_for_window');
		INSERT INTO disks (name, place, present)
		VALUES ('h', 'home:d', true), ('l', 'largest:d', false), ('s', 'second:d', false), ('t', 'tiny:d', false);
		INSERT INTO copies (disk, place, dir, node_id, commitment, units, complete, bytes, extent, used)
		VALUES ('h', 'home:d', '/a', sha256('a'), sha256('h'), 4, true, 32, 0, true),
			('l', 'largest:d', '/a', sha256('a'), sha256('l'), 4, false, 64, 0, false),
			('s', 'second:d', '/a', sha256('a'), sha256('s'), 4, false, 48, 0, false),
			('t', 'tiny:d', '/a', sha256('a'), sha256('t'), 4, false, 16, 0, false);
		INSERT INTO post_data (node_id, disk, commitment, units, nonce)
		VALUES (sha256('a'), 'h', sha256('h'), 4, 1)`)
	require.NoError(t, err)
	enrolled := contract.Enrollments{
		Workers: []contract.Enrollment{{Name: "largest"}, {Name: "second"}, {Name: "tiny"}},
	}
	_, err = bus.Serve(ctx, g.Connect(contract.ActivationService), contract.ListEnrollments(), bus.Queue{Length: 8},
		func(context.Context, contract.None) (contract.Enrollments, error) { return enrolled, nil })
	require.NoError(t, err)

	const warning = " of labels there may become permanently useless"
	client := pb.NewActionServiceClient(g.conn)
	for worker, size := range map[string]string{"largest": "64 B", "second": "48 B", "tiny": ""} {
		forget, err := client.ForgetDisk(ctx, &pb.ForgetDiskRequest{Disk: worker + ":d", DryRun: true})
		require.NoError(t, err)
		revoke, err := client.RevokeWorker(ctx, &pb.RevokeWorkerRequest{Name: worker, DryRun: true})
		require.NoError(t, err)

		isRival := size != ""
		require.Equal(t, isRival, revoke.NeedsConfirmation, worker)
		for _, change := range []*pb.Change{forget, revoke} {
			effects := strings.Join(change.Effects, " ")
			if isRival {
				require.True(t, change.NeedsConfirmation, worker)
				require.Contains(t, effects, size+warning)
			} else {
				require.NotContains(t, effects, warning)
			}
		}
	}
}
