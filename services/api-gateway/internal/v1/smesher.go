package v1

import (
	"context"
	"errors"
	"fmt"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	rpc "google.golang.org/genproto/googleapis/rpc/status"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// smesherService implements spec 09 §6.3, for operators who supervise one identity and
// whose node creates its data.
type smesherService struct {
	pb.UnimplementedSmesherServiceServer
	*api
}

var (
	errNotSupervised = status.Error(codes.FailedPrecondition, "node is not configured for supervised smeshing")
	errNoSupervisor  = status.Error(codes.FailedPrecondition, "post supervisor config is not set")
)

// activationError returns the gRPC error of requests to the activation service.
func activationError(err error) error {
	if errors.Is(err, node.ErrNoActivation) {
		return errNotSupervised
	}
	return node.Failed(err)
}

func (s *smesherService) supervisedStatus(ctx context.Context) (SmeshingStatus, error) {
	now, err := s.Smeshing.Status(ctx)
	if err != nil {
		return now, node.Failed(err)
	}
	if now.Supervised == nil {
		return now, errNotSupervised
	}
	return now, nil
}

// IsSmeshing reports whether the node builds ATXs.
func (s *smesherService) IsSmeshing(ctx context.Context, _ *emptypb.Empty) (*pb.IsSmeshingResponse, error) {
	now, err := s.supervisedStatus(ctx)
	if err != nil {
		return nil, err
	}
	return &pb.IsSmeshingResponse{IsSmeshing: now.Smeshing}, nil
}

// StartSmeshing creates the identity's data and then its ATXs. Incomplete options are
// ignored, as in go-spacemesh.
func (s *smesherService) StartSmeshing(
	ctx context.Context, in *pb.StartSmeshingRequest,
) (*pb.StartSmeshingResponse, error) {
	now, err := s.supervisedStatus(ctx)
	// StopSmeshing works without a supervised identity, and persists. So it must be possible to undo it without one.
	resumesUnsupervised := now.Stopped && errors.Is(err, errNotSupervised)
	if err != nil && !resumesUnsupervised {
		return nil, err
	}
	if !now.Listens {
		return nil, errNoSupervisor
	}
	if in.GetCoinbase() == nil {
		return nil, invalid("`Coinbase` must be provided")
	}
	coinbase, err := s.parseAddress("in.Coinbase.Address", in.GetCoinbase().GetAddress())
	if err != nil {
		return nil, err
	}
	if now.Smeshing {
		return nil, internal("failed to start smeshing: already started")
	}
	o := dataOptions(in.GetOpts())
	description := "Start smeshing, coinbase: " + s.Node.Text(coinbase)
	given := in.GetOpts()
	hasAnyOption := given.GetDataDir() != "" || given.GetNumUnits() > 0 || given.GetMaxFileSize() > 0
	if o.Units > 0 {
		description += fmt.Sprintf(", units: %d, directory: %.200q", o.Units, o.Dir)
	} else if hasAnyOption {
		// go-spacemesh drops them, too (spec 09).
		description += ", options ignored: they need data_dir, num_units and max_file_size"
	}
	return &pb.StartSmeshingResponse{Status: &rpc.Status{}}, s.auditedChange(ctx, description,
		func(ctx context.Context) error {
			if err := s.Smeshing.Start(ctx, coinbase, o); err != nil {
				return internal("failed to start smeshing: " + err.Error())
			}
			return nil
		})
}

func dataOptions(o *pb.PostSetupOpts) contract.DataOptions {
	incomplete := o.GetDataDir() == "" || o.GetNumUnits() == 0 || o.GetMaxFileSize() == 0
	if incomplete {
		return contract.DataOptions{}
	}
	return contract.DataOptions{
		Dir: o.GetDataDir(), Units: o.GetNumUnits(), MaxFileSize: o.GetMaxFileSize(), Throttle: o.GetThrottle(),
	}
}

// StopSmeshing stops smeshing, and deletes the data if requested.
func (s *smesherService) StopSmeshing(
	ctx context.Context, in *pb.StopSmeshingRequest,
) (*pb.StopSmeshingResponse, error) {
	description := "Stop smeshing"
	if in.GetDeleteFiles() {
		description += ", and delete the PoST data"
	}
	return &pb.StopSmeshingResponse{Status: &rpc.Status{}}, s.auditedChange(ctx, description,
		func(ctx context.Context) error {
			switch err := s.Smeshing.Stop(ctx, in.GetDeleteFiles()); {
			case errors.Is(err, node.ErrNoActivation):
				return errNotSupervised
			case errors.Is(err, errFilesKept):
				return status.Error(codes.FailedPrecondition, err.Error())
			case err != nil:
				return internal("failed to stop smeshing: " + err.Error())
			}
			return nil
		})
}

// SmesherIDs returns all identities whose keys this node has.
func (s *smesherService) SmesherIDs(ctx context.Context, _ *emptypb.Empty) (*pb.SmesherIDsResponse, error) {
	ids, err := s.Smeshing.Identities(ctx)
	if err != nil {
		return nil, node.Failed(err)
	}
	out := &pb.SmesherIDsResponse{}
	for i := range ids {
		out.PublicKeys = append(out.PublicKeys, ids[i][:])
	}
	return out, nil
}

// Coinbase returns the account that receives rewards.
func (s *smesherService) Coinbase(ctx context.Context, _ *emptypb.Empty) (*pb.CoinbaseResponse, error) {
	now, err := s.Smeshing.Status(ctx)
	if err != nil {
		return nil, node.Failed(err)
	}
	return &pb.CoinbaseResponse{AccountId: s.account(now.Coinbase)}, nil
}

// SetCoinbase changes the account that receives rewards, from the next ATX on.
func (s *smesherService) SetCoinbase(ctx context.Context, in *pb.SetCoinbaseRequest) (*pb.SetCoinbaseResponse, error) {
	if in.GetId() == nil {
		return nil, invalid("`Id` must be provided")
	}
	coinbase, err := s.parseAddress("in.Id.Address", in.GetId().GetAddress())
	if err != nil {
		return nil, err
	}
	description := "Set the node's coinbase to " + s.Node.Text(coinbase)
	return &pb.SetCoinbaseResponse{Status: &rpc.Status{}}, s.auditedChange(ctx, description,
		func(ctx context.Context) error {
			return activationError(s.Smeshing.SetCoinbase(ctx, coinbase))
		})
}

// PostSetupStatus returns the progress of the PoST data.
func (s *smesherService) PostSetupStatus(ctx context.Context, _ *emptypb.Empty) (*pb.PostSetupStatusResponse, error) {
	now, err := s.setup(ctx)
	if err != nil {
		return nil, err
	}
	return &pb.PostSetupStatusResponse{Status: now}, nil
}

func (s *smesherService) setup(ctx context.Context) (*pb.PostSetupStatus, error) {
	now, err := s.Smeshing.Status(ctx)
	if err != nil {
		return nil, node.Failed(err)
	}
	out := &pb.PostSetupStatus{State: now.State, NumLabelsWritten: now.Labels}
	if o := now.Options; o != nil {
		out.Opts = &pb.PostSetupOpts{
			DataDir: o.Dir, NumUnits: o.Units, MaxFileSize: o.MaxFileSize,
			ProviderId: now.Provider, Throttle: o.Throttle,
		}
	}
	return out, nil
}

// PostSetupStatusStream sends the progress of the PoST data periodically.
func (s *smesherService) PostSetupStatusStream(
	_ *emptypb.Empty, stream grpc.ServerStreamingServer[pb.PostSetupStatusStreamResponse],
) error {
	for actor.Sleep(stream.Context(), s.StatusInterval) == nil {
		now, err := s.setup(stream.Context())
		if err != nil {
			return err
		}
		if err := stream.Send(&pb.PostSetupStatusStreamResponse{Status: now}); err != nil {
			return err
		}
	}
	return nil
}

// PostSetupProviders lists the devices that create PoST data.
func (s *smesherService) PostSetupProviders(
	ctx context.Context, in *pb.PostSetupProvidersRequest,
) (*pb.PostSetupProvidersResponse, error) {
	providers, err := s.Smeshing.Providers(ctx, in.GetBenchmark())
	if err != nil {
		return nil, activationError(err)
	}
	return &pb.PostSetupProvidersResponse{Providers: providers}, nil
}

// labelBits is the size of a label.
const labelBits = 128

// PostConfig returns the network's parameters for PoST data.
func (s *smesherService) PostConfig(context.Context, *emptypb.Empty) (*pb.PostConfigResponse, error) {
	p := &s.Post
	return &pb.PostConfigResponse{
		BitsPerLabel: labelBits, LabelsPerUnit: p.LabelsPerUnit, MinNumUnits: p.MinNumUnits, MaxNumUnits: p.MaxNumUnits,
		K1: p.K1, K2: p.K2,
	}, nil
}

// postInfoService implements spec 09 §6.4.
type postInfoService struct {
	pb.UnimplementedPostInfoServiceServer
	*api
}

// PostStates returns which identities need their post-service now, for orchestrators.
func (s *postInfoService) PostStates(ctx context.Context, _ *pb.PostStatesRequest) (*pb.PostStatesResponse, error) {
	steps, err := s.Smeshing.Steps(ctx)
	if err != nil {
		return nil, node.Failed(err)
	}
	out := &pb.PostStatesResponse{}
	for i := range steps {
		if steps[i].Step.Silent() {
			continue // another node's post-service has its work
		}
		state := pb.PostState_IDLE
		if steps[i].Step.Proving() {
			state = pb.PostState_PROVING
		}
		out.States = append(out.States, &pb.PostState{Id: steps[i].Node[:], Name: steps[i].Name, State: state})
	}
	return out, nil
}
