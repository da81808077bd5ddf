package monitor

import (
	"context"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// Server implements smeshery.v1.NodeService with recent snapshots.
type Server struct {
	pb.UnimplementedNodeServiceServer
	Monitor *Monitor
}

// Complete is Fresh for callers that cannot use outdated rows. The error is Unavailable.
func (m *Monitor) Complete(ctx context.Context) (*Snapshot, error) { return complete(m.Fresh(ctx)) }

func complete(s *Snapshot) (*Snapshot, error) {
	if !s.Available(Postgres) {
		return nil, status.Error(codes.Unavailable, "the database is unavailable; the node's status has the reason")
	}
	return s, nil
}

// withSnapshot runs a call on a complete snapshot.
func withSnapshot[T any](
	ctx context.Context, m *Monitor, call func(context.Context, *Snapshot) (*T, error),
) (*T, error) {
	s, err := complete(m.Recent(ctx))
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
	return s.Monitor.Recent(ctx).Status, nil
}

// WatchStatus implements NodeService.
func (s Server) WatchStatus(_ *pb.WatchStatusRequest, stream grpc.ServerStreamingServer[pb.Status]) error {
	ctx := stream.Context()
	for now := s.Monitor.Current(ctx); ctx.Err() == nil; now = s.Monitor.Next(ctx, now) {
		if err := stream.Send(now.Status); err != nil {
			return err
		}
	}
	return node.Failed(ctx.Err())
}

// ListIdentities implements NodeService.
func (s Server) ListIdentities(ctx context.Context, r *pb.ListIdentitiesRequest) (*pb.ListIdentitiesResponse, error) {
	return withSnapshot(ctx, s.Monitor, func(_ context.Context, now *Snapshot) (*pb.ListIdentitiesResponse, error) {
		return now.List(r)
	})
}

// GetIdentity implements NodeService.
func (s Server) GetIdentity(ctx context.Context, r *pb.GetIdentityRequest) (*pb.IdentityHistory, error) {
	return withSnapshot(ctx, s.Monitor, func(ctx context.Context, now *Snapshot) (*pb.IdentityHistory, error) {
		return s.Monitor.History(ctx, now, r)
	})
}

// GetWork implements NodeService.
func (s Server) GetWork(ctx context.Context, r *pb.GetWorkRequest) (*pb.Work, error) {
	return withSnapshot(ctx, s.Monitor, func(_ context.Context, now *Snapshot) (*pb.Work, error) {
		return now.Work(r.Offset), nil
	})
}

// ListCoinbases implements NodeService.
func (s Server) ListCoinbases(ctx context.Context, r *pb.ListCoinbasesRequest) (*pb.ListCoinbasesResponse, error) {
	return withSnapshot(ctx, s.Monitor, func(ctx context.Context, now *Snapshot) (*pb.ListCoinbasesResponse, error) {
		return s.Monitor.Coinbases(ctx, now, r.Offset)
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
