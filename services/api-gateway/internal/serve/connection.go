package serve

import (
	"context"

	"google.golang.org/grpc/stats"
)

// connectionWatch lets a call find out when its connection ends, which can be long after the call.
type connectionWatch struct{}

// connection is in the context of each call, under the key connectionWatch.
type connection struct {
	afterEnd func(func()) (stop func() bool)
	end      func()
}

// TagConn implements stats.Handler.
func (connectionWatch) TagConn(ctx context.Context, _ *stats.ConnTagInfo) context.Context {
	lifetime, end := context.WithCancel(context.Background())
	afterEnd := func(f func()) func() bool { return context.AfterFunc(lifetime, f) }
	return context.WithValue(ctx, connectionWatch{}, connection{afterEnd: afterEnd, end: end})
}

// HandleConn implements stats.Handler.
func (connectionWatch) HandleConn(ctx context.Context, event stats.ConnStats) {
	if _, hasEnded := event.(*stats.ConnEnd); hasEnded {
		connectionOf(ctx).end()
	}
}

// TagRPC implements stats.Handler.
func (connectionWatch) TagRPC(ctx context.Context, _ *stats.RPCTagInfo) context.Context { return ctx }

// HandleRPC implements stats.Handler.
func (connectionWatch) HandleRPC(context.Context, stats.RPCStats) {}

func connectionOf(ctx context.Context) connection { return ctx.Value(connectionWatch{}).(connection) }

// atLatestOnEnd returns a function that calls release, unless it was called before. The end of the connection calls it
// too.
func (c connection) atLatestOnEnd(release func()) func() {
	stop := c.afterEnd(release)
	return func() {
		if stop() {
			release()
		}
	}
}
