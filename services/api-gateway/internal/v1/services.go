package v1

import (
	"context"
	"time"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
)

// Config configures the services.
type Config struct {
	// Version and Build are those that NodeService returns.
	Version, Build string
	// Post has the parameters that SmesherService.PostConfig returns.
	Post network.PostParams
	// StatusInterval is the pause between the messages of SmesherService.PostSetupStatusStream.
	StatusInterval time.Duration
	// SendSize is the largest response in bytes.
	SendSize int
	// CheckpointDir stores the files of AdminService.CheckpointStream.
	CheckpointDir string
}

// Deps are the dependencies of the services.
type Deps struct {
	Node     *node.Node
	Live     *live.Hub
	Smeshing Smeshing
	Network  Network
	// Audit does a change between its two entries in the audit. Every method that changes the node uses it.
	Audit func(ctx context.Context, description string, do func(context.Context) error) error
	// Logs changes log levels; nil has no modules.
	Logs *telemetry.Levels
	// Stop ends the process, for AdminService.Recover; if nil, Recover fails.
	Stop func()
}

// api is shared by all services of the package.
type api struct {
	Config
	Deps
	golden wire.ATXID
}

// Services returns all services of spacemesh.v1 that the gateway serves, by their names
// in configurations (spec 09 §2.1).
func Services(cfg Config, deps Deps) serve.Catalogue {
	a := &api{Config: cfg, Deps: deps, golden: deps.Node.Network.Genesis.GoldenATX()}
	return serve.Catalogue{
		service[pb.NodeServiceServer]("node", &nodeService{api: a}, pb.NodeService_ServiceDesc,
			pb.RegisterNodeServiceHandlerServer, nil),
		service[pb.MeshServiceServer]("mesh", &meshService{api: a}, pb.MeshService_ServiceDesc,
			pb.RegisterMeshServiceHandlerServer, nil),
		service[pb.GlobalStateServiceServer]("global", &globalService{api: a}, pb.GlobalStateService_ServiceDesc,
			pb.RegisterGlobalStateServiceHandlerServer, globalRemoved),
		service[pb.TransactionServiceServer]("transaction", &transactionService{api: a},
			pb.TransactionService_ServiceDesc, pb.RegisterTransactionServiceHandlerServer, nil),
		service[pb.ActivationServiceServer]("activation", &activationService{api: a}, pb.ActivationService_ServiceDesc,
			pb.RegisterActivationServiceHandlerServer, nil),
		service[pb.SmesherServiceServer]("smesher", &smesherService{api: a}, pb.SmesherService_ServiceDesc,
			pb.RegisterSmesherServiceHandlerServer, smesherRemoved),
		service[pb.AdminServiceServer]("admin", &adminService{api: a}, pb.AdminService_ServiceDesc,
			pb.RegisterAdminServiceHandlerServer, nil),
		service[pb.DebugServiceServer]("debug", &debugService{api: a}, pb.DebugService_ServiceDesc,
			pb.RegisterDebugServiceHandlerServer, nil),
		service[pb.PostInfoServiceServer]("postInfo", &postInfoService{api: a}, pb.PostInfoService_ServiceDesc,
			pb.RegisterPostInfoServiceHandlerServer, nil),
	}
}

func service[S any](
	name string, server S, desc grpc.ServiceDesc, json func(context.Context, *runtime.ServeMux, S) error, old []removed,
) serve.Service {
	withRemoved(&desc, old)
	return serve.Service{
		Name: name,
		GRPC: func(r grpc.ServiceRegistrar) { r.RegisterService(&desc, server) },
		JSON: func(ctx context.Context, mux *runtime.ServeMux) error { return json(ctx, mux, server) },
	}
}

// auditedChange is Audit with the timeout of a unary call.
func (a *api) auditedChange(ctx context.Context, description string, do func(context.Context) error) error {
	return a.Audit(ctx, description, func(ctx context.Context) error {
		ctx, cancel := a.Node.Bound(ctx)
		defer cancel()
		return do(ctx)
	})
}

func invalid(text string) error { return status.Error(codes.InvalidArgument, text) }

func internal(text string) error { return status.Error(codes.Internal, text) }
