package postservice

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/reflection"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// maxStreams is how many identities may share a connection.
const maxStreams = 64

// maxMessage is the largest message in bytes (spec 02 §14.2).
const maxMessage = 10 << 20

// listen opens the plain listener and the TLS listener, as far as they are configured.
func (s *Server) listen() error {
	if s.cfg.Plain != "" {
		if err := s.bind("post", s.cfg.Plain, nil); err != nil {
			return err
		}
	}
	if s.cfg.TLS == "" {
		return nil
	}
	secure, err := mtls.Files{CA: s.cfg.CAFile, Cert: s.cfg.CertFile, Key: s.cfg.KeyFile}.LoadGRPC()
	if err != nil {
		return fmt.Errorf("tls post listener: %w", err)
	}
	return s.bind("tls", s.cfg.TLS, secure)
}

// bind opens a listener, and prepares its gRPC server. secure is nil for a listener without TLS.
func (s *Server) bind(name, addr string, secure credentials.TransportCredentials) error {
	limits := connlimit.Options{Limits: s.cfg.Connections, ServerFirst: true, Essential: true}
	l, err := connlimit.ListenWith(context.Background(), addr, name, limits, s.metrics.connections)
	if err != nil {
		return fmt.Errorf("%s post listener: %w", name, err)
	}
	if secure == nil && public(l.Addr()) {
		s.deps.Log.Warn("post-service listener is public and has no TLS", "listener", l.Addr().String())
	}
	// Spec 09 §2.2, but with pings every few seconds: until a dead connection is closed,
	// neither another post-service nor data on this node's disks is used for its identity.
	options := append(l.GRPC(),
		grpc.MaxRecvMsgSize(maxMessage), grpc.MaxSendMsgSize(maxMessage),
		grpc.KeepaliveParams(keepalive.ServerParameters{Time: s.cfg.PingInterval, Timeout: 2 * s.cfg.PingInterval}),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: time.Minute}),
		grpc.StreamInterceptor(s.recoverStream), grpc.UnaryInterceptor(s.recoverCall),
		grpc.MaxConcurrentStreams(maxStreams),
	)
	if secure != nil {
		options = append(options, grpc.Creds(secure))
	}
	server := grpc.NewServer(options...)
	pb.RegisterPostServiceServer(server, s)
	pb.RegisterPostInfoServiceServer(server, s)
	reflection.Register(server)
	s.listeners = append(s.listeners, listener{l, server, name})
	return nil
}

// public reports whether an address is neither of this machine nor of a private network.
func public(a net.Addr) bool {
	tcp, ok := a.(*net.TCPAddr)
	return ok && !tcp.IP.IsLoopback() && !tcp.IP.IsPrivate()
}

// recoverStream returns an internal error if the handler panics.
func (s *Server) recoverStream(
	srv any, stream grpc.ServerStream, _ *grpc.StreamServerInfo, h grpc.StreamHandler,
) error {
	return s.safely(func() error { return h(srv, stream) })
}

func (s *Server) recoverCall(
	ctx context.Context, request any, _ *grpc.UnaryServerInfo, h grpc.UnaryHandler,
) (reply any, err error) {
	err = s.safely(func() (err error) {
		reply, err = h(ctx, request)
		return err
	})
	return reply, err
}

func (s *Server) safely(handle func() error) error {
	err := actor.Safely(handle)
	if _, ok := errors.AsType[*actor.PanicError](err); ok {
		s.deps.Log.Error("handler panicked", "err", err)
		return status.Error(codes.Internal, "internal error")
	}
	return err
}

// Run serves until ctx ends; then streams have a second to end by themselves. It returns when all
// goroutines that it started have ended.
func (s *Server) Run(ctx context.Context) error {
	group, ctx := actor.NewGroup(ctx)
	for _, l := range s.listeners {
		group.Go(func() error {
			s.deps.Log.Info("post-service listener opened", "listener", l.name, "address", l.Addr().String())
			if err := l.server.Serve(l.Listener); err != nil && ctx.Err() == nil {
				return fmt.Errorf("%s post listener: %w", l.name, err)
			}
			return nil
		})
	}
	group.Go(func() error {
		if err := s.deps.Queue.OnWork(ctx, contract.PostProve, s.mayHaveWork.Notify); err != nil && ctx.Err() == nil {
			return err
		}
		s.work(ctx, time.Second)
		return nil
	})
	<-ctx.Done()
	s.close()
	return group.Wait()
}

// close ends all streams: Register returns when its client is closed.
func (s *Server) close() {
	s.mu.Lock()
	for _, c := range s.clients {
		c.close(errors.New("node is stopping"))
	}
	s.mu.Unlock()
	for _, l := range s.listeners {
		force := time.AfterFunc(time.Second, l.server.Stop)
		l.server.GracefulStop()
		force.Stop()
		_ = l.Close()
	}
}
