package apigateway_test

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/wire"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// auditLog is the audit of a simulated activation.
type auditLog struct {
	mu           sync.Mutex
	descriptions []string
	broken       bool
}

func (g *gateway) serveAudit(t testing.TB) {
	a, queue := &g.audit, bus.Queue{Length: 8}
	_, err := bus.Serve(t.Context(), g.Connect(contract.ActivationService), contract.Audit(), queue,
		func(_ context.Context, r contract.AuditRequest) (contract.AuditReply, error) {
			a.mu.Lock()
			defer a.mu.Unlock()
			if a.broken {
				return contract.AuditReply{}, errors.New("disk full")
			}
			if r.ID == 0 {
				a.descriptions = append(a.descriptions, r.Description)
			}
			return contract.AuditReply{ID: 1}, nil
		})
	require.NoError(t, err)
}

func TestAudit_OfChangesOverSpacemeshV1(t *testing.T) {
	needs.Time(t)
	g := startWithRequests(t, func(d *apigateway.Deps) {
		d.Levels, d.Stop = telemetry.LevelsOf(telemetry.NewLogger(io.Discard, telemetry.LogConfig{})), func() {}
	})
	requested := g.activation(t, wire.NodeID{1})
	ctx, smesher, coinbase := within(t), v1.NewSmesherServiceClient(g.conn), g.Seed.Smesher.Coinbase
	errOf := func(_ any, err error) error { return err }
	changes := func() []error {
		return []error{
			errOf(smesher.SetCoinbase(ctx, &v1.SetCoinbaseRequest{Id: &v1.AccountId{Address: coinbase}})),
			errOf(smesher.StartSmeshing(ctx, &v1.StartSmeshingRequest{Coinbase: &v1.AccountId{Address: coinbase}})),
			errOf(smesher.StopSmeshing(ctx, &v1.StopSmeshingRequest{DeleteFiles: true})),
			errOf(v1.NewDebugServiceClient(g.conn).ChangeLogLevel(ctx,
				&v1.ChangeLogLevelRequest{Module: "*", Level: "warn"})),
			errOf(v1.NewAdminServiceClient(g.conn).Recover(ctx, &v1.RecoverRequest{})),
		}
	}
	require.NoError(t, errors.Join(changes()...))
	g.audit.mu.Lock()
	written := slices.Clone(g.audit.descriptions)
	g.audit.broken = true
	g.audit.mu.Unlock()
	require.Equal(t, []string{
		"Set the node's coinbase to " + coinbase, "Start smeshing, coinbase: " + coinbase,
		"Stop smeshing, and delete the PoST data", `Set the log level of "*" to "warn" in the gateway's process`,
		"Stop the process for a recovery",
	}, written)

	requested.Store(nil)
	for _, err := range changes() {
		require.Equal(t, codes.Unavailable, status.Code(err), "%v", err)
	}
	require.Nil(t, requested.Load(), "nothing is done without an entry in the audit")
}

func TestStatus_HasTheBalanceOfItsCoinbase(t *testing.T) {
	g := startWithRequests(t)
	g.activation(t, wire.NodeID{1})
	ctx, funded := within(t), &v1.AccountId{Address: g.Seed.Smesher.Coinbase}
	account, err := v1.NewGlobalStateServiceClient(g.conn).Account(ctx, &v1.AccountRequest{AccountId: funded})
	require.NoError(t, err)
	balance := account.AccountWrapper.StateCurrent.Balance.Value
	require.NotZero(t, balance)
	_, err = v1.NewSmesherServiceClient(g.conn).SetCoinbase(ctx, &v1.SetCoinbaseRequest{Id: funded})
	require.NoError(t, err)
	stream, err := pb.NewNodeServiceClient(g.conn).WatchStatus(ctx, new(pb.WatchStatusRequest))
	require.NoError(t, err)
	for {
		s, err := stream.Recv()
		require.NoError(t, err)
		if s.Coinbase == funded.Address {
			require.Equal(t, balance, s.Balance)
			return
		}
	}
}

func TestWatchStatus_IsAllOfThePublicPart(t *testing.T) {
	t.Parallel()
	socket := filepath.Join(t.TempDir(), "api", "socket")
	g := start(t, func(c *apigateway.Config) { c.PublicServices, c.Socket = []string{apigateway.StatusAPI}, socket })
	ctx, public := within(t), pb.NewNodeServiceClient(g.conn)
	stream, err := public.WatchStatus(ctx, new(pb.WatchStatusRequest))
	require.NoError(t, err)
	first, err := stream.Recv()
	require.NoError(t, err)
	root, err := v1.NewGlobalStateServiceClient(g.another(t).conn).GlobalStateHash(ctx, new(v1.GlobalStateHashRequest))
	require.NoError(t, err)
	require.Equal(t, root.Response.Layer.Number, first.AppliedLayer)
	require.Equal(t, wire.Hash32(root.Response.RootHash).String(), first.StateRoot)
	_, err = stream.Recv()
	require.NoError(t, err)

	_, err = public.ListIdentities(ctx, new(pb.ListIdentitiesRequest))
	require.Equal(t, codes.Unimplemented, status.Code(err))
	_, err = pb.NewActionServiceClient(g.conn).StopSmeshing(ctx, new(pb.StopSmeshingRequest))
	require.Equal(t, codes.Unimplemented, status.Code(err))

	_, err = pb.NewNodeServiceClient(dial(t, "unix:"+socket)).ListIdentities(ctx, new(pb.ListIdentitiesRequest))
	require.NoError(t, err)
	dir, err := os.Stat(filepath.Dir(socket))
	require.NoError(t, err)
	require.Equal(t, os.FileMode(0o700), dir.Mode().Perm())
}
