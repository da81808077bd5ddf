package v1

import (
	"context"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// nodeService implements spec 09 §5.1.
type nodeService struct {
	pb.UnimplementedNodeServiceServer
	*api
}

// Echo returns the message of the request.
func (s *nodeService) Echo(_ context.Context, in *pb.EchoRequest) (*pb.EchoResponse, error) {
	if in.GetMsg() == nil {
		return nil, invalid("Must include `Msg`")
	}
	return &pb.EchoResponse{Msg: &pb.SimpleString{Value: in.GetMsg().GetValue()}}, nil
}

// Version returns the release of the node.
func (s *nodeService) Version(context.Context, *emptypb.Empty) (*pb.VersionResponse, error) {
	return &pb.VersionResponse{VersionString: &pb.SimpleString{Value: s.Config.Version}}, nil
}

// Build returns the commit of the node.
func (s *nodeService) Build(context.Context, *emptypb.Empty) (*pb.BuildResponse, error) {
	return &pb.BuildResponse{BuildString: &pb.SimpleString{Value: s.Config.Build}}, nil
}

// Status returns the progress of the node.
func (s *nodeService) Status(ctx context.Context, _ *pb.StatusRequest) (*pb.StatusResponse, error) {
	now, err := s.status(ctx)
	if err != nil {
		return nil, err
	}
	return &pb.StatusResponse{Status: now}, nil
}

func (a *api) status(ctx context.Context) (*pb.NodeStatus, error) {
	defer budget.Turn(ctx)()
	now, err := a.Node.Status(ctx)
	if err != nil {
		return nil, node.Failed(err)
	}
	return &pb.NodeStatus{
		ConnectedPeers: now.Peers, IsSynced: now.Synced,
		SyncedLayer: layerNumber(now.Latest), TopLayer: layerNumber(now.Current), VerifiedLayer: layerNumber(now.Final),
	}, nil
}

// NodeInfo returns parameters of the network.
func (s *nodeService) NodeInfo(context.Context, *emptypb.Empty) (*pb.NodeInfoResponse, error) {
	p := &s.Node.Network
	return &pb.NodeInfoResponse{
		Hrp: p.HRP, FirstGenesis: uint32(p.FirstEffectiveGenesis()),
		EffectiveGenesis: uint32(s.Node.EffectiveGenesis()), EpochSize: p.LayersPerEpoch,
	}, nil
}

// StatusStream sends the status whenever it may have changed.
func (s *nodeService) StatusStream(
	_ *pb.StatusStreamRequest, stream grpc.ServerStreamingServer[pb.StatusStreamResponse],
) error {
	sub := s.Live.Subscribe(live.BufferV1, nil, live.KindStatus)
	return feed[live.Event]{Subscription: sub}.follow(stream, func(live.Event) error {
		now, err := s.status(stream.Context())
		if err != nil {
			return err
		}
		return stream.Send(&pb.StatusStreamResponse{Status: now})
	})
}

// ErrorStream sends errors that the node logs.
func (s *nodeService) ErrorStream(
	_ *pb.ErrorStreamRequest, stream grpc.ServerStreamingServer[pb.ErrorStreamResponse],
) error {
	sub := s.Live.Subscribe(live.BufferV1, nil, live.KindErrors)
	return feed[live.Error]{Subscription: sub, sendHeader: true}.follow(stream, func(e live.Error) error {
		logged := &pb.NodeError{Level: e.Level, Msg: e.Text, StackTrace: e.Stack}
		return stream.Send(&pb.ErrorStreamResponse{Error: logged})
	})
}
