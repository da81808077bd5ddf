package monitor

import (
	"context"

	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// Server implements smeshery.v1.NodeService with recent snapshots.
type Server struct {
	pb.UnimplementedNodeServiceServer
	Monitor *Monitor
}

// withSnapshot runs a call on a recent snapshot, with a deadline. It fails while Postgres is unavailable.
func withSnapshot[T any](
	ctx context.Context, m *Monitor, call func(context.Context, *Snapshot) (*T, error),
) (*T, error) {
	s, err := m.RecentComplete(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := m.node.Bound(ctx)
	defer cancel()
	out, err := call(ctx, s)
	return out, node.Failed(err)
}

// GetStatus implements NodeService.
func (s Server) GetStatus(ctx context.Context, _ *pb.GetStatusRequest) (*pb.Status, error) {
	return s.Monitor.Status(ctx), nil
}

// WatchStatus implements NodeService.
func (s Server) WatchStatus(_ *pb.WatchStatusRequest, stream grpc.ServerStreamingServer[pb.Status]) error {
	ctx := stream.Context()
	for snapshot := s.Monitor.Current(ctx); ctx.Err() == nil; snapshot = s.Monitor.Next(ctx, snapshot) {
		if err := stream.Send(snapshot.Status); err != nil {
			return err
		}
	}
	return node.Failed(ctx.Err())
}

// ListIdentities implements NodeService.
func (s Server) ListIdentities(ctx context.Context, r *pb.ListIdentitiesRequest) (*pb.ListIdentitiesResponse, error) {
	return withSnapshot(ctx, s.Monitor, func(_ context.Context, recent *Snapshot) (*pb.ListIdentitiesResponse, error) {
		return recent.List(r)
	})
}

// GetIdentity implements NodeService.
func (s Server) GetIdentity(ctx context.Context, r *pb.GetIdentityRequest) (*pb.IdentityHistory, error) {
	return withSnapshot(ctx, s.Monitor, func(ctx context.Context, recent *Snapshot) (*pb.IdentityHistory, error) {
		return s.Monitor.History(ctx, recent, r)
	})
}

// GetWork implements NodeService.
func (s Server) GetWork(ctx context.Context, r *pb.GetWorkRequest) (*pb.Work, error) {
	return withSnapshot(ctx, s.Monitor, func(_ context.Context, recent *Snapshot) (*pb.Work, error) {
		return recent.Work(r.Offset), nil
	})
}

// GetCapacity implements NodeService.
func (s Server) GetCapacity(ctx context.Context, r *pb.GetCapacityRequest) (*pb.Capacity, error) {
	return withSnapshot(ctx, s.Monitor, func(_ context.Context, recent *Snapshot) (*pb.Capacity, error) {
		return recent.Capacity(r)
	})
}

// ListCoinbases implements NodeService.
func (s Server) ListCoinbases(ctx context.Context, r *pb.ListCoinbasesRequest) (*pb.ListCoinbasesResponse, error) {
	return withSnapshot(ctx, s.Monitor, func(ctx context.Context, recent *Snapshot) (*pb.ListCoinbasesResponse, error) {
		return s.Monitor.Coinbases(ctx, recent, r.Offset)
	})
}

// StatusServer implements only WatchStatus of NodeService. Its clients share the snapshots and cause no queries,
// so it can be served to anyone who may see the status.
type StatusServer struct {
	pb.UnimplementedNodeServiceServer
	Monitor *Monitor
}

// WatchStatus implements NodeService.
func (s StatusServer) WatchStatus(r *pb.WatchStatusRequest, stream grpc.ServerStreamingServer[pb.Status]) error {
	return Server{Monitor: s.Monitor}.WatchStatus(r, stream)
}
