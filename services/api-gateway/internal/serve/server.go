package serve

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net"
	"slices"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/reflection"
	"google.golang.org/grpc/tap"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

// Names of listeners.
const (
	Public  = "public"
	Private = "private"
	TLS     = "tls"
	Socket  = "socket"
)

// Limits of a server that operators may change.
type Limits struct {
	// Receive and Send are the largest messages in bytes.
	Receive, Send int
}

// Server is a gRPC server on one address.
type Server struct {
	name   string
	lis    net.Listener
	grpc   *grpc.Server
	health *health.Server
	log    *slog.Logger
}

// Options configure a server; TLS and Token may be nil.
type Options struct {
	Name    string
	Address string
	Limits  Limits
	TLS     credentials.TransportCredentials
	Token   *Token
	Log     *slog.Logger
	Metrics *Metrics
	// ConnLimits limits connections, Connections counts them.
	ConnLimits  connlimit.Limits
	Connections *connlimit.Metrics
	// Budget limits the cost of calls; listeners may share it.
	Budget *budget.Budget
}

// Listen opens the address; Run serves requests.
func Listen(ctx context.Context, o Options, services []Service) (*Server, error) {
	lis, err := connlimit.Listen(ctx, o.Address, o.Name, o.ConnLimits, o.Connections)
	if err != nil {
		return nil, fmt.Errorf("%s grpc listener: %w", o.Name, err)
	}
	warnIfExposed(o.Log, o.Name, lis.Addr())
	var accept []tap.ServerInHandle
	if o.Token != nil {
		accept = append(accept, requireToken(o))
	}
	if o.TLS != nil {
		accept = append(accept, confineOperator(o))
	}
	return newServer(lis, o, services, lis.GRPC(accept...)), nil
}

func newServer(lis net.Listener, o Options, services []Service, options []grpc.ServerOption) *Server {
	s := &Server{name: o.Name, lis: lis, log: o.Log, health: health.NewServer()}
	s.grpc = grpc.NewServer(slices.Concat(parameters(o), options, observe(o))...)
	for _, service := range services {
		service.GRPC(s.grpc)
	}
	for name := range s.grpc.GetServiceInfo() {
		s.health.SetServingStatus(name, healthpb.HealthCheckResponse_SERVING)
	}
	healthpb.RegisterHealthServer(s.grpc, s.health)
	reflection.Register(s.grpc)
	return s
}

// parameters returns the limits and the keepalive of a listener. They follow spec 09 §2.2, except that the private
// listener pings every minute too, so that the streams of dead clients do not block other streams for long.
func parameters(o Options) []grpc.ServerOption {
	alive := keepalive.ServerParameters{Time: time.Minute, Timeout: 10 * time.Second}
	if o.Name == Public {
		alive = keepalive.ServerParameters{
			MaxConnectionIdle: 2 * time.Hour, MaxConnectionAge: 3 * time.Hour, MaxConnectionAgeGrace: 10 * time.Minute,
			Time: time.Minute, Timeout: 10 * time.Second,
		}
	}
	out := []grpc.ServerOption{
		grpc.MaxRecvMsgSize(o.Limits.Receive),
		grpc.MaxSendMsgSize(o.Limits.Send),
		grpc.MaxConcurrentStreams(maxStreams),
		grpc.MaxHeaderListSize(64 << 10),
		grpc.KeepaliveEnforcementPolicy(keepalive.EnforcementPolicy{MinTime: time.Minute}),
		grpc.KeepaliveParams(alive),
	}
	if o.TLS != nil {
		out = append(out, grpc.Creds(o.TLS))
	}
	if o.Token != nil {
		out = append(out, grpc.ChainStreamInterceptor(o.Token.endWhenReplaced))
	}
	return out
}

// Addr returns the address of the listener.
func (s *Server) Addr() net.Addr { return s.lis.Addr() }

// stopLimit is how long calls may continue once the server stops.
const stopLimit = time.Second

// Run serves requests until ctx ends, and returns when all calls have ended.
func (s *Server) Run(ctx context.Context) error {
	s.log.Info("listening", "listener", s.name, "address", s.lis.Addr().String())
	err := actor.Serve(ctx, func() error { return s.grpc.Serve(s.lis) }, func() {
		s.health.Shutdown()
		defer time.AfterFunc(stopLimit, s.grpc.Stop).Stop()
		s.grpc.GracefulStop()
	})
	if err != nil {
		return fmt.Errorf("%s grpc listener: %w", s.name, err)
	}
	return nil
}

// Close closes a server that never ran.
func (s *Server) Close() {
	s.grpc.Stop()
	_ = s.lis.Close()
}

// warnIfExposed warns the operator of a listener that is reachable from the internet,
// without authentication or encryption.
func warnIfExposed(log *slog.Logger, name string, addr net.Addr) {
	tcp, ok := addr.(*net.TCPAddr)
	isPublic := ok && !tcp.IP.IsLoopback() && !tcp.IP.IsPrivate()
	if isPublic {
		log.Warn("listener may be reachable from the internet", "listener", name, "address", addr.String())
	}
}

// maxStreams is the most calls at a time on one connection.
const maxStreams = 1024

// Validate returns an error if a limit is out of range.
func (l Limits) Validate() error {
	if min(l.Receive, l.Send) <= 0 || max(l.Receive, l.Send) > math.MaxInt32 {
		return errors.New("message sizes must be positive and below 2 GiB")
	}
	return nil
}
