package apigateway_test

import (
	"context"
	"math"
	"slices"
	"sync/atomic"
	"testing"

	v1 "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/pkg/wire"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/api-gateway/gatewaytest"
)

// startWithRequests starts a gateway that uses the other services instead of constants.
func startWithRequests(t testing.TB, change ...func(*apigateway.Deps)) *gateway {
	t.Helper()
	g := &gateway{World: seedtest.Start(t)}
	g.serveAudit(t)
	cfg := gatewaytest.Config()
	cfg.Network = g.Seed.Network()
	cfg.PublicServices = append(append(cfg.PublicServices, cfg.PrivateServices...), "postInfo")
	cfg.PublicListener, cfg.PrivateListener = "127.0.0.1:0", ""
	cfg.PrivateAuth = apigateway.AuthNone // so that all services may be public
	cfg.Data = contract.DataOptions{Dir: "/post", MaxFileSize: 4 << 30, Throttle: true}
	deps := apigateway.Deps{DB: seedtest.Reader(t, g.URL), Bus: g.Connect(contract.APIService), Now: g.Seed.Now}
	for _, f := range change {
		f(&deps)
	}
	var err error
	g.service, err = apigateway.New(cfg, deps)
	require.NoError(t, err)
	seedtest.Run(t, g.service)
	g.conn = dial(t, g.service.Addr("public").String())
	return g
}

func TestSmesherService_WithoutASupervisedIdentity(t *testing.T) {
	g := startWithRequests(t)
	smesher := v1.NewSmesherServiceClient(g.conn)
	ctx := within(t)
	_, err := smesher.IsSmeshing(ctx, &emptypb.Empty{})
	refused := func(err error) {
		t.Helper()
		require.Equal(t, codes.FailedPrecondition, status.Code(err))
		require.Equal(t, "node is not configured for supervised smeshing", status.Convert(err).Message())
	}
	refused(err)
	_, err = smesher.StartSmeshing(ctx, &v1.StartSmeshingRequest{
		Coinbase: &v1.AccountId{Address: g.Seed.Smesher.Coinbase},
	})
	refused(err)
	_, err = smesher.SetCoinbase(ctx, &v1.SetCoinbaseRequest{Id: &v1.AccountId{Address: g.Seed.Smesher.Coinbase}})
	refused(err)
	_, err = smesher.StopSmeshing(ctx, &v1.StopSmeshingRequest{})
	refused(err)
	ids, err := smesher.SmesherIDs(ctx, &emptypb.Empty{})
	require.NoError(t, err)
	require.Empty(t, ids.PublicKeys)
	_, err = v1.NewDebugServiceClient(g.conn).ActiveSet(ctx, &v1.ActiveSetRequest{Epoch: 3})
	require.Equal(t, codes.Internal, status.Code(err))
	_, err = v1.NewAdminServiceClient(g.conn).Recover(ctx, &v1.RecoverRequest{})
	require.Equal(t, codes.FailedPrecondition, status.Code(err))
}

func TestDebugService_RefusesAnActiveSetLargerThanAMessage(t *testing.T) {
	g := startWithRequests(t)
	// Only the first 10 MiB of the set exist, so that reading all of it would fail in another way.
	_, err := storetest.Open(t, g.URL, "consensus").Exec(t.Context(), `
		INSERT INTO pieces (hash, ids) VALUES (sha256(''), decode(repeat('00', 1 << 20), 'hex'));
		INSERT INTO activesets (id, epoch, size) VALUES (sha256(''), 3, 5400000);
		INSERT INTO activeset_pieces (activeset, start, piece)
		SELECT sha256(''), i << 15, sha256('') FROM generate_series(0, 9) AS i;
		INSERT INTO prepared_sets (epoch, hash, weight) VALUES (3, sha256(''), 1)`)
	require.NoError(t, err)
	_, err = v1.NewDebugServiceClient(g.conn).ActiveSet(within(t), &v1.ActiveSetRequest{Epoch: 3})
	require.Equal(t, codes.ResourceExhausted, status.Code(err))
}

// activation simulates an activation service with the identity local, whose key is
// local.key, unless it is zero.
func (g *gateway) activation(
	t *testing.T, local wire.NodeID, others ...wire.NodeID,
) (requested *atomic.Pointer[contract.SmeshingRequest]) {
	all := slices.Clone(local[:])
	for _, id := range others {
		all = append(all, id[:]...)
	}
	g.write(t, "activation",
		`WITH heartbeat AS (INSERT INTO lease_holders VALUES ('one', now() + interval '1 day'))
		INSERT INTO members (instance, identities, holder) VALUES ('one', $1, 'one')`, all)
	requested = new(atomic.Pointer[contract.SmeshingRequest])
	var now contract.SmeshingReply
	if local != (wire.NodeID{}) {
		now.Supervised = &local
	}
	queue := bus.Queue{Length: 8}
	_, err := bus.Serve(t.Context(), g.Connect(contract.ActivationService), contract.Smeshing("one"), queue,
		func(_ context.Context, r contract.SmeshingRequest) (contract.SmeshingReply, error) {
			if r.Smeshing != nil || r.Delete != nil {
				requested.Store(&r)
			}
			if r.Smeshing != nil {
				now.Smeshing = *r.Smeshing
			}
			if r.Coinbase != nil {
				now.Coinbase = *r.Coinbase
			}
			if r.Data != nil {
				now.Data = r.Data
			}
			return now, nil
		})
	require.NoError(t, err)
	return requested
}

// Wallets request the status of the identity local.key, wherever its data was created and
// whatever other identities there are.
func TestPostSetupStatus_OfDataInitializedElsewhere(t *testing.T) {
	g := startWithRequests(t)
	local := wire.NodeID{1}
	g.activation(t, local, wire.NodeID{2}, wire.NodeID{3})
	smesher := v1.NewSmesherServiceClient(g.conn)
	status := func() *v1.PostSetupStatus {
		r, err := smesher.PostSetupStatus(within(t), &emptypb.Empty{})
		require.NoError(t, err)
		return r.Status
	}
	same(t, &v1.PostSetupStatus{State: v1.PostSetupStatus_STATE_NOT_STARTED}, status())
	cpu := uint32(math.MaxUint32)
	expected := func(units uint32) *v1.PostSetupStatus {
		return &v1.PostSetupStatus{
			State: v1.PostSetupStatus_STATE_COMPLETE, NumLabelsWritten: uint64(units) * uint64(g.Seed.LabelsPerUnit),
			Opts: &v1.PostSetupOpts{
				DataDir: "/post/" + local.String(), NumUnits: units, MaxFileSize: 4 << 30,
				ProviderId: &cpu, Throttle: true,
			},
		}
	}
	g.write(t, "activation", "INSERT INTO post_data (node_id, disk, commitment, units, nonce, complete) VALUES ($1, "+
		"'disk', $2, 5, 1, true)", local[:], make([]byte, 32))
	same(t, expected(5), status())
	g.write(t, "activation", "UPDATE post_data SET complete = false, unavailable_reason = 'disk is not mounted'")
	require.Equal(t, v1.PostSetupStatus_STATE_ERROR, status().State)
	g.write(t, "activation", "INSERT INTO post_services (node_id, holder, connection, seen, commitment, units, "+
		"labels_per_unit) VALUES ($1, 'one', 1, now(), $2, 7, 1)", local[:], make([]byte, 32))
	same(t, expected(7), status())
	stream, err := smesher.PostSetupStatusStream(within(t), &emptypb.Empty{})
	require.NoError(t, err)
	same(t, expected(7), receive(t, stream).Status)
}

// Without local.key identities smesh by themselves. StartSmeshing is only possible after
// StopSmeshing, whose effect persists.
func TestStartSmeshing_WithoutLocalKey(t *testing.T) {
	g := startWithRequests(t)
	g.activation(t, wire.NodeID{}, wire.NodeID{2})
	smesher := v1.NewSmesherServiceClient(g.conn)
	request := &v1.StartSmeshingRequest{Coinbase: &v1.AccountId{Address: g.Seed.Smesher.Coinbase}}
	_, err := smesher.StartSmeshing(within(t), request)
	require.NoError(t, err)
	_, err = smesher.StartSmeshing(within(t), request)
	require.Equal(t, codes.FailedPrecondition, status.Code(err))
}

// TestSmesherService_RequestsActivation simulates an activation service with one
// identity.
func TestSmesherService_RequestsActivation(t *testing.T) {
	needs.Time(t)
	g := startWithRequests(t)
	node := wire.NodeID{1, 2, 3}
	requested := g.activation(t, node)
	g.write(t, "activation", "INSERT INTO steps (node_id, name, step) VALUES ($1, 'local.key', 'proving')", node[:])
	g.write(t, "activation", "INSERT INTO initializations (node_id, commitment, units, complete) VALUES ($1, $2, "+
		"4, true)", node[:], make([]byte, 32))
	smesher := v1.NewSmesherServiceClient(g.conn)
	ctx := within(t)
	requireSmeshing := func(t *testing.T, expected bool) {
		t.Helper()
		r, err := smesher.IsSmeshing(ctx, &emptypb.Empty{})
		require.NoError(t, err)
		require.Equal(t, expected, r.IsSmeshing)
	}
	t.Run("a start sends its options", func(t *testing.T) {
		requireSmeshing(t, false)
		_, err := smesher.StartSmeshing(ctx, &v1.StartSmeshingRequest{
			Coinbase: &v1.AccountId{Address: g.Seed.Smesher.Coinbase}, Opts: &v1.PostSetupOpts{
				DataDir: "/disk", NumUnits: 4, MaxFileSize: 1 << 20,
			},
		})
		require.NoError(t, err)
		require.Equal(t, &contract.DataOptions{Units: 4, Dir: "/disk", MaxFileSize: 1 << 20}, requested.Load().Data)
		requireSmeshing(t, true)
	})
	t.Run("a second start fails", func(t *testing.T) {
		_, err := smesher.StartSmeshing(ctx, &v1.StartSmeshingRequest{
			Coinbase: &v1.AccountId{Address: g.Seed.Smesher.Coinbase},
		})
		require.Equal(t, codes.Internal, status.Code(err))
		require.Equal(t, "failed to start smeshing: already started", status.Convert(err).Message())
	})
	t.Run("the coinbase and the setup are reported", func(t *testing.T) {
		coinbase, err := smesher.Coinbase(ctx, &emptypb.Empty{})
		require.NoError(t, err)
		require.Equal(t, g.Seed.Smesher.Coinbase, coinbase.AccountId.Address)
		setup, err := smesher.PostSetupStatus(ctx, &emptypb.Empty{})
		require.NoError(t, err)
		require.Equal(t, v1.PostSetupStatus_STATE_COMPLETE, setup.Status.State)
		require.Equal(t, 4*uint64(g.Seed.LabelsPerUnit), setup.Status.NumLabelsWritten)
	})
	t.Run("a stop can delete the data", func(t *testing.T) {
		_, err := smesher.StopSmeshing(ctx, &v1.StopSmeshingRequest{})
		require.NoError(t, err)
		requireSmeshing(t, false)
		_, err = smesher.StopSmeshing(ctx, &v1.StopSmeshingRequest{DeleteFiles: true})
		require.NoError(t, err)
		require.Equal(t, &node, requested.Load().Delete)
	})
	t.Run("the setup follows its task", func(t *testing.T) {
		for _, c := range []struct {
			sql    string
			state  v1.PostSetupStatus_State
			labels uint64
		}{
			{
				"INSERT INTO tasks (kind, node_id, key, input, worker, heartbeat, state, attempts, done) " +
					"SELECT 'PostInit', node_id, '', '\\x0a20' || commitment || '\\x1004', 'w', now(), " +
					"'running', 1, 77 FROM initializations",
				v1.PostSetupStatus_STATE_IN_PROGRESS, 77,
			},
			{
				"UPDATE tasks SET state = 'cancelled', worker = NULL, heartbeat = NULL, ended_at = now(), error = ''",
				v1.PostSetupStatus_STATE_PAUSED, 77,
			},
			{"UPDATE tasks SET state = 'failed', error = 'no free space'", v1.PostSetupStatus_STATE_ERROR, 77},
			{"DELETE FROM tasks", v1.PostSetupStatus_STATE_PREPARED, 0},
			{"DELETE FROM initializations", v1.PostSetupStatus_STATE_NOT_STARTED, 0},
		} {
			g.write(t, "activation", "UPDATE initializations SET complete = false")
			g.write(t, "activation", c.sql)
			setup, err := smesher.PostSetupStatus(ctx, &emptypb.Empty{})
			require.NoError(t, err)
			require.Equal(t, c.state, setup.Status.State)
			require.Equal(t, c.labels, setup.Status.NumLabelsWritten)
		}
	})
	g.write(t, "activation", "INSERT INTO initializations (node_id, commitment, units, complete) VALUES ($1, $2, "+
		"4, true)", node[:], make([]byte, 32))
	t.Run("identities", func(t *testing.T) {
		ids, err := smesher.SmesherIDs(ctx, &emptypb.Empty{})
		require.NoError(t, err)
		require.Equal(t, [][]byte{node[:]}, ids.PublicKeys)
	})
	t.Run("providers", func(t *testing.T) {
		for _, benchmark := range []bool{false, true} {
			r, err := smesher.PostSetupProviders(ctx, &v1.PostSetupProvidersRequest{Benchmark: benchmark})
			require.NoError(t, err)
			require.Len(t, r.Providers, 1)
			require.Equal(t, uint32(math.MaxUint32), r.Providers[0].Id)
			require.Equal(t, benchmark, r.Providers[0].Performance > 0)
		}
	})
	t.Run("PoST states", func(t *testing.T) {
		states, err := v1.NewPostInfoServiceClient(g.conn).PostStates(ctx, &v1.PostStatesRequest{})
		require.NoError(t, err)
		require.Len(t, states.States, 1)
		require.Equal(t, v1.PostState_PROVING, states.States[0].State)
		require.Equal(t, "local.key", states.States[0].Name)
	})
	t.Run("the stream of the setup", func(t *testing.T) {
		stream, err := smesher.PostSetupStatusStream(ctx, &emptypb.Empty{})
		require.NoError(t, err)
		require.Equal(t, v1.PostSetupStatus_STATE_COMPLETE, receive(t, stream).GetStatus().GetState())
	})
}

func TestRecover_StopsTheProcess(t *testing.T) {
	stopped := make(chan struct{})
	g := startWithRequests(t, func(d *apigateway.Deps) { d.Stop = func() { close(stopped) } })
	_, err := v1.NewAdminServiceClient(g.conn).Recover(within(t), &v1.RecoverRequest{
		Uri: "file:///nowhere", RestoreLayer: 7,
	})
	require.NoError(t, err)
	<-stopped
}
