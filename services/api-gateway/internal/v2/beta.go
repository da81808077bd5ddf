package v2

import (
	"context"
	"fmt"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2beta1"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
)

// message is a pointer to a generated message.
type message[T any] interface {
	*T
	proto.Message
}

// convert converts a message to its counterpart in the other package with the same bytes.
func convert[Out any, PO message[Out]](in proto.Message) (PO, error) {
	raw, err := proto.Marshal(in)
	if err != nil {
		return nil, fmt.Errorf("convert %T: %w", in, err)
	}
	out := PO(new(Out))
	if err := proto.Unmarshal(raw, out); err != nil {
		return nil, fmt.Errorf("convert %T: %w", in, err)
	}
	return out, nil
}

// unary handles a call of v2beta1 with a handler of v2alpha1.
func unary[Out, In, AlphaOut any, PO message[Out], PI message[In], PA message[AlphaOut]](
	ctx context.Context, in proto.Message, call func(context.Context, PI) (PA, error),
) (PO, error) {
	request, err := convert[In, PI](in)
	if err != nil {
		return nil, err
	}
	reply, err := call(ctx, request)
	if err != nil {
		return nil, err
	}
	return convert[Out, PO](reply)
}

// sender sends messages of v2alpha1 to a stream of v2beta1.
type sender[Out, AlphaOut any, PO message[Out], PA message[AlphaOut]] struct {
	grpc.ServerStream
	out grpc.ServerStreamingServer[Out]
}

// Send implements grpc.ServerStreamingServer.
func (s sender[Out, AlphaOut, PO, PA]) Send(m *AlphaOut) error {
	converted, err := convert[Out, PO](PA(m))
	if err != nil {
		return err
	}
	return s.out.Send(converted)
}

// streaming handles a stream of v2beta1 with a handler of v2alpha1.
func streaming[In, Out, AlphaOut any, PI message[In], PO message[Out], PA message[AlphaOut]](
	in proto.Message, out grpc.ServerStreamingServer[Out], call func(PI, grpc.ServerStreamingServer[AlphaOut]) error,
) error {
	request, err := convert[In, PI](in)
	if err != nil {
		return err
	}
	return call(request, sender[Out, AlphaOut, PO, PA]{out, out})
}

func (h *handlers) beta() []serve.Service {
	return []serve.Service{
		service[pb.AccountServiceServer]("account_v2beta1", betaAccount{h.account}, pb.RegisterAccountServiceServer,
			pb.RegisterAccountServiceHandlerServer),
		service[pb.ActivationServiceServer]("activation_v2beta1", betaActivation{h.activation},
			pb.RegisterActivationServiceServer, pb.RegisterActivationServiceHandlerServer),
		service[pb.ActivationStreamServiceServer]("activation_stream_v2beta1", betaActivation{h.activation},
			pb.RegisterActivationStreamServiceServer, pb.RegisterActivationStreamServiceHandlerServer),
		service[pb.LayerServiceServer]("layer_v2beta1", betaLayer{h.layer}, pb.RegisterLayerServiceServer,
			pb.RegisterLayerServiceHandlerServer),
		service[pb.LayerStreamServiceServer]("layer_stream_v2beta1", betaLayer{h.layer},
			pb.RegisterLayerStreamServiceServer, pb.RegisterLayerStreamServiceHandlerServer),
		service[pb.MalfeasanceServiceServer]("malfeasance_v2beta1", betaMalfeasance{h.malfeasance},
			pb.RegisterMalfeasanceServiceServer, pb.RegisterMalfeasanceServiceHandlerServer),
		service[pb.MalfeasanceStreamServiceServer]("malfeasance_stream_v2beta1",
			betaMalfeasance{h.malfeasance}, pb.RegisterMalfeasanceStreamServiceServer,
			pb.RegisterMalfeasanceStreamServiceHandlerServer),
		service[pb.NetworkServiceServer]("network_v2beta1", betaNetwork{h.network}, pb.RegisterNetworkServiceServer,
			pb.RegisterNetworkServiceHandlerServer),
		service[pb.NodeServiceServer]("node_v2beta1", betaNode{h.node}, pb.RegisterNodeServiceServer,
			pb.RegisterNodeServiceHandlerServer),
		service[pb.RewardServiceServer]("reward_v2beta1", betaReward{h.reward}, pb.RegisterRewardServiceServer,
			pb.RegisterRewardServiceHandlerServer),
		service[pb.RewardStreamServiceServer]("reward_stream_v2beta1", betaReward{h.reward},
			pb.RegisterRewardStreamServiceServer, pb.RegisterRewardStreamServiceHandlerServer),
		service[pb.TransactionServiceServer]("transaction_v2beta1", betaTransaction{h.transaction},
			pb.RegisterTransactionServiceServer, pb.RegisterTransactionServiceHandlerServer),
		service[pb.TransactionStreamServiceServer]("transaction_stream_v2beta1",
			betaTransaction{h.transaction}, pb.RegisterTransactionStreamServiceServer,
			pb.RegisterTransactionStreamServiceHandlerServer),
	}
}

type betaAccount struct{ a *accountService }

// List implements the service as in v2alpha1.
func (s betaAccount) List(ctx context.Context, r *pb.AccountRequest) (*pb.AccountList, error) {
	return unary[pb.AccountList](ctx, r, s.a.List)
}

type betaActivation struct{ a *activationService }

// List implements the service as in v2alpha1.
func (s betaActivation) List(ctx context.Context, r *pb.ActivationRequest) (*pb.ActivationList, error) {
	return unary[pb.ActivationList](ctx, r, s.a.List)
}

// ActivationsCount implements the service as in v2alpha1.
func (s betaActivation) ActivationsCount(
	ctx context.Context, r *pb.ActivationsCountRequest,
) (*pb.ActivationsCountResponse, error) {
	return unary[pb.ActivationsCountResponse](ctx, r, s.a.ActivationsCount)
}

// Highest implements the service as in v2alpha1.
func (s betaActivation) Highest(ctx context.Context, r *pb.HighestRequest) (*pb.HighestResponse, error) {
	return unary[pb.HighestResponse](ctx, r, s.a.Highest)
}

// Stream implements the service as in v2alpha1.
func (s betaActivation) Stream(
	r *pb.ActivationStreamRequest, out grpc.ServerStreamingServer[pb.Activation],
) error {
	return streaming(r, out, s.a.Stream)
}

type betaLayer struct{ a *layerService }

// List implements the service as in v2alpha1.
func (s betaLayer) List(ctx context.Context, r *pb.LayerRequest) (*pb.LayerList, error) {
	return unary[pb.LayerList](ctx, r, s.a.List)
}

// Stream implements the service as in v2alpha1.
func (s betaLayer) Stream(r *pb.LayerStreamRequest, out grpc.ServerStreamingServer[pb.Layer]) error {
	return streaming(r, out, s.a.Stream)
}

type betaMalfeasance struct{ a *malfeasanceService }

// List implements the service as in v2alpha1.
func (s betaMalfeasance) List(ctx context.Context, r *pb.MalfeasanceRequest) (*pb.MalfeasanceList, error) {
	return unary[pb.MalfeasanceList](ctx, r, s.a.List)
}

// Stream implements the service as in v2alpha1.
func (s betaMalfeasance) Stream(
	r *pb.MalfeasanceStreamRequest, out grpc.ServerStreamingServer[pb.MalfeasanceProof],
) error {
	return streaming(r, out, s.a.Stream)
}

type betaNetwork struct{ a *networkService }

// Info implements the service as in v2alpha1.
func (s betaNetwork) Info(ctx context.Context, r *pb.NetworkInfoRequest) (*pb.NetworkInfoResponse, error) {
	return unary[pb.NetworkInfoResponse](ctx, r, s.a.Info)
}

type betaNode struct{ a *nodeService }

// Status implements the service as in v2alpha1.
func (s betaNode) Status(ctx context.Context, r *pb.NodeStatusRequest) (*pb.NodeStatusResponse, error) {
	return unary[pb.NodeStatusResponse](ctx, r, s.a.Status)
}

type betaReward struct{ a *rewardService }

// List implements the service as in v2alpha1.
func (s betaReward) List(ctx context.Context, r *pb.RewardRequest) (*pb.RewardList, error) {
	return unary[pb.RewardList](ctx, r, s.a.List)
}

// Stream implements the service as in v2alpha1.
func (s betaReward) Stream(r *pb.RewardStreamRequest, out grpc.ServerStreamingServer[pb.Reward]) error {
	return streaming(r, out, s.a.Stream)
}

type betaTransaction struct{ a *transactionService }

// List implements the service as in v2alpha1, and also marks transactions that can never
// be executed.
func (s betaTransaction) List(ctx context.Context, r *pb.TransactionRequest) (*pb.TransactionList, error) {
	return unary[pb.TransactionList](ctx, r, s.a.List)
}

// ParseTransaction implements the service as in v2alpha1.
func (s betaTransaction) ParseTransaction(
	ctx context.Context, r *pb.ParseTransactionRequest,
) (*pb.ParseTransactionResponse, error) {
	return unary[pb.ParseTransactionResponse](ctx, r, s.a.ParseTransaction)
}

// SubmitTransaction implements the service as in v2alpha1.
func (s betaTransaction) SubmitTransaction(
	ctx context.Context, r *pb.SubmitTransactionRequest,
) (*pb.SubmitTransactionResponse, error) {
	return unary[pb.SubmitTransactionResponse](ctx, r, s.a.SubmitTransaction)
}

// EstimateGas implements the service as in v2alpha1.
func (s betaTransaction) EstimateGas(ctx context.Context, r *pb.EstimateGasRequest) (*pb.EstimateGasResponse, error) {
	return unary[pb.EstimateGasResponse](ctx, r, s.a.EstimateGas)
}

// Stream implements the service as in v2alpha1.
func (s betaTransaction) Stream(
	r *pb.TransactionStreamRequest, out grpc.ServerStreamingServer[pb.TransactionResponse],
) error {
	return streaming(r, out, s.a.Stream)
}
