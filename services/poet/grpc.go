package poet

import (
	"context"
	"fmt"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/reflection"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/services/poet/internal/registry"
	"github.com/smeshery/smeshery/services/poet/internal/rpc"
)

// serveRPC starts the front end over gRPC and the operator's listener, if they are
// configured (spec 03 §12.3).
func (s *Service) serveRPC(ctx context.Context, group *actor.Group, r *registry.Registry) error {
	if s.cfg.ListenRPC != "" {
		handle := func(ctx context.Context, request rest.Request) (int64, func() rest.Response) {
			var from net.Addr
			if p, ok := peer.FromContext(ctx); ok {
				from = p.Addr
			}
			response := s.handle(ctx, r, from, request)
			return response.Size, func() rest.Response { return collect(ctx, response) }
		}
		memory := rpc.NewMemory(rpcMemory)
		err := s.listen(ctx, group, "grpc", s.cfg.ListenRPC, &s.rpcAddr, func(server *grpc.Server) {
			rpc.RegisterPoetServiceServer(server, &rpc.Server{Handle: handle, Memory: memory})
		}, memory.Options()...)
		if err != nil {
			return fmt.Errorf("registrations over gRPC: %w", err)
		}
	}
	if s.cfg.ListenConfig != "" {
		err := s.listen(ctx, group, "config", s.cfg.ListenConfig, &s.confAddr, func(server *grpc.Server) {
			rpc.RegisterConfigurationServiceServer(server, &rpc.Configuration{Reload: s.reloadTrusted})
		})
		if err != nil {
			return fmt.Errorf("configuration over gRPC: %w", err)
		}
	}
	return nil
}

// rpcMemory is for the proofs that are being sent over gRPC.
const rpcMemory = 512 << 20

// collect returns a response with its whole body.
func collect(ctx context.Context, r registry.Response) rest.Response {
	for r.Body = slices.Clip(r.Body); int64(len(r.Body)) < r.Size; {
		piece, err := r.Piece(ctx, int64(len(r.Body)))
		if err != nil {
			return (&rest.Status{Code: rest.CodeInternal, Message: "unknown error"}).Response()
		}
		r.Body = append(r.Body, piece...)
	}
	return r.Response
}

// maxStreams is the most concurrent calls of a connection.
const maxStreams = 256

// listen starts a gRPC server that runs until ctx ends, and stores its address in at.
func (s *Service) listen(
	ctx context.Context, group *actor.Group, name, address string, at *atomic.Pointer[net.TCPAddr],
	register func(*grpc.Server), options ...grpc.ServerOption,
) error {
	l, err := connlimit.Listen(ctx, address, name, s.cfg.ConnLimits, s.metrics.connections)
	if err != nil {
		return fmt.Errorf("cannot listen: %w", err)
	}
	options = append(l.GRPC(), options...)
	server := grpc.NewServer(append(options, grpc.MaxRecvMsgSize(maxBody), grpc.MaxConcurrentStreams(maxStreams),
		grpc.KeepaliveParams(keepalive.ServerParameters{
			MaxConnectionIdle: 2 * time.Hour, MaxConnectionAge: 3 * time.Hour, MaxConnectionAgeGrace: 10 * time.Minute,
			Time: time.Minute, Timeout: 3 * time.Minute,
		}))...)
	register(server)
	reflection.Register(server)
	at.Store(l.Addr().(*net.TCPAddr))
	group.Go(func() error {
		return actor.Serve(ctx, func() error { return server.Serve(l) }, func() {
			defer time.AfterFunc(time.Second, server.Stop).Stop()
			server.GracefulStop()
		})
	})
	return nil
}
