package connlimit

import (
	"context"
	"errors"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/tap"
)

// errIncomplete is the cause of the cancellation of incomplete calls.
var errIncomplete = errors.New("request not completed in time")

// Buffers of a connection, as in net/http.
const readBuffer, writeBuffer = 4 << 10, 4 << 10

// GRPC returns options for the gRPC server of the listener. Call it once, before Serve. gRPC
// allows only one tap handle, which the listener needs: pass the handles of the service as accept.
func (l *Listener) GRPC(accept ...tap.ServerInHandle) []grpc.ServerOption {
	l.http2.Store(true)
	return []grpc.ServerOption{
		grpc.InTapHandle(func(ctx context.Context, info *tap.Info) (context.Context, error) {
			for _, f := range accept {
				var err error
				if ctx, err = f(ctx, info); err != nil {
					return ctx, err
				}
			}
			return l.begin(ctx, info.Header), nil
		}),
		grpc.ChainUnaryInterceptor(
			func(ctx context.Context, r any, _ *grpc.UnaryServerInfo, h grpc.UnaryHandler) (any, error) {
				requestOf(ctx).complete()
				return h(ctx, r)
			}),
		grpc.ChainStreamInterceptor(
			func(srv any, s grpc.ServerStream, _ *grpc.StreamServerInfo, h grpc.StreamHandler) error {
				return h(srv, &stream{ServerStream: s, request: requestOf(s.Context())})
			}),
		grpc.ConnectionTimeout(l.limits.Request),
		grpc.ReadBufferSize(readBuffer), grpc.WriteBufferSize(writeBuffer),
	}
}

// request is a gRPC call whose headers were received.
type request struct {
	conn  *conn
	timer *time.Timer
	// state is 0 until the first message is complete or the call ends.
	state atomic.Int32
}

const (
	requestComplete = 1
	requestEnded    = 2
)

type requestKey struct{}

func requestOf(ctx context.Context) *request {
	r, _ := ctx.Value(requestKey{}).(*request)
	return r
}

// begin starts the timeout for the first message of a call. Behind a trusted proxy, it makes the proxy's client the
// peer of the call.
func (l *Listener) begin(ctx context.Context, header metadata.MD) context.Context {
	p, ok := peer.FromContext(ctx)
	if !ok {
		return ctx
	}
	found, ok := l.peers.Load(p.Addr)
	if !ok {
		return ctx
	}
	r := &request{conn: found.(*conn)}
	if r.conn.ofProxy {
		forwarded := *p
		forwarded.Addr = l.proxies.client(p.Addr, header.Get(forwardedFor))
		ctx = peer.NewContext(ctx, &forwarded)
	}
	ctx, cancel := context.WithCancelCause(ctx)
	r.timer = time.AfterFunc(l.limits.Request, func() { cancel(errIncomplete) })
	context.AfterFunc(ctx, r.end)
	return context.WithValue(ctx, requestKey{}, r)
}

// complete records that the first message was received.
func (r *request) complete() {
	if r != nil && r.state.CompareAndSwap(0, requestComplete) {
		r.timer.Stop()
		r.conn.complete()
	}
}

func (r *request) end() {
	if r.state.Swap(requestEnded) == requestComplete {
		r.conn.end()
		return
	}
	r.timer.Stop()
}

// stream records when the first message was received.
type stream struct {
	grpc.ServerStream
	request *request
}

// RecvMsg implements grpc.ServerStream.
func (s *stream) RecvMsg(m any) error {
	err := s.ServerStream.RecvMsg(m)
	if err == nil {
		s.request.complete()
	}
	return err
}

// Trust marks the connection of a call as trusted: it is never closed for others. The returned
// function ends that.
func Trust(ctx context.Context) (revoke func()) {
	r := requestOf(ctx)
	if r == nil {
		return func() {}
	}
	r.conn.trusted.Store(true)
	return func() { r.conn.trusted.Store(false) }
}
