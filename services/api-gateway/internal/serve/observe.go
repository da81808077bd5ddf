package serve

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"runtime/debug"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/internal/platform/tracing/listeners"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

// observe returns the interceptors of every call.
func observe(o Options) []grpc.ServerOption {
	return []grpc.ServerOption{
		listeners.GRPC(),
		grpc.StatsHandler(connectionWatch{}),
		grpc.ForceServerCodecV2(newCodec()),
		grpc.ChainUnaryInterceptor(observeUnary(o)),
		grpc.ChainStreamInterceptor(observeStream(o)),
	}
}

// clientAddr returns the address of a call's client.
func clientAddr(ctx context.Context) net.Addr {
	if p, ok := peer.FromContext(ctx); ok {
		return p.Addr
	}
	return nil
}

// observeUnary logs and counts each call, recovers its panic, and charges its request and its response to the budget.
func observeUnary(o Options) grpc.UnaryServerInterceptor {
	return func(
		ctx context.Context, req any, info *grpc.UnaryServerInfo, handler grpc.UnaryHandler,
	) (resp any, err error) {
		done := beginCall(ctx, o, info.FullMethod)
		defer func() { err = done(recover(), err) }()
		request, _ := req.(proto.Message)
		ctx, call, err := o.Budget.Unary(ctx, clientAddr(ctx), info.FullMethod, proto.Size(request))
		if err != nil {
			return nil, err
		}
		defer call.End()
		if strings.HasPrefix(info.FullMethod, "/spacemesh.") { // actions of smeshery.v1 may take minutes
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, budget.QueryTimeout)
			defer cancel()
		}
		if resp, err = handler(ctx, req); err != nil {
			return nil, err
		}
		return encode(ctx, call, resp, o.Limits.Send)
	}
}

// observeStream logs and counts each stream, recovers its panic, and charges its messages to the budget.
func observeStream(o Options) grpc.StreamServerInterceptor {
	return func(
		srv any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler,
	) (err error) {
		done := beginCall(stream.Context(), o, info.FullMethod)
		o.Metrics.streams.Inc()
		defer o.Metrics.streams.Dec()
		defer func() { err = done(recover(), err) }()
		ctx, call, err := o.Budget.Stream(stream.Context(), clientAddr(stream.Context()), info.FullMethod)
		if err != nil {
			return err
		}
		defer call.End()
		return handler(srv, newCounted(ctx, stream, call, o.Limits.Send))
	}
}

// beginCall logs the start of a call; the returned function logs and counts its end, and
// converts a panic to an error.
func beginCall(ctx context.Context, o Options, method string) func(panicked any, err error) error {
	at := time.Now()
	o.Log.DebugContext(ctx, "call started", "method", method, "listener", o.Name)
	return func(panicked any, err error) error {
		if panicked != nil {
			err = Panicked(ctx, o.Log, method, panicked)
			o.Metrics.panics.Inc()
		}
		took := time.Since(at)
		code := status.Code(err)
		if code == codes.Unknown { // a client that leaves is no error of the gateway
			code = status.FromContextError(err).Code()
		}
		o.Metrics.calls.WithLabelValues(o.Name, method, code.String()).Inc()
		o.Metrics.seconds.WithLabelValues(method).Observe(took.Seconds())
		reportCall(o.Log, method, code, err, took)
		level := slog.LevelDebug
		if code == codes.Internal || code == codes.Unknown {
			level = slog.LevelWarn
		}
		o.Log.Log(ctx, level, "call finished", "method", method, "listener", o.Name, "code", code.String(),
			"took", took, "reason", err)
		return err
	}
}

// slowCall is the duration from which a call is a sign of overload.
const slowCall = 5 * time.Second

// reportCall records whether the gateway could serve a call in time. The mistakes of clients are no failures.
func reportCall(log *slog.Logger, method string, code codes.Code, err error, took time.Duration) {
	if code != codes.Internal && code != codes.Unknown && code != codes.Unavailable && code != codes.DataLoss {
		err = nil
	}
	health.Of(log).Call(health.RequestsFailing, "Calls to "+method+" are failing", err)
	var delay error
	isStream := strings.Contains(method, "Stream") || strings.Contains(method, "Watch")
	if took > slowCall && !isStream {
		delay = fmt.Errorf("the last call took %v", took.Round(time.Second))
	}
	health.Of(log).Call(health.Overloaded, "Calls to "+method+" are slow", delay)
}

// Panicked logs a handler's panic and returns the error for the client.
func Panicked(ctx context.Context, log *slog.Logger, method string, p any) error {
	log.ErrorContext(ctx, "handler panicked", "method", method, "panic", p, "stack", string(debug.Stack()))
	health.Of(log).Event(health.Finding{Code: health.HandlerPanicked, Subject: "API", Err: fmt.Errorf("%v", p)})
	return status.Error(codes.Internal, "internal error")
}
