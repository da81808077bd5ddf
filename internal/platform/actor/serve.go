package actor

import (
	"context"
	"net"
	"net/http"
	"time"
)

// Serve runs a server of a library until ctx ends: serve blocks, and stop makes it return. Serve returns after both,
// with the error of serve if that returned before ctx ended.
func Serve(ctx context.Context, serve func() error, stop func()) error {
	stopper, serving := NewGroup(ctx)
	defer stopper.Stop()
	stopper.Spawn(func() {
		<-serving.Done()
		stop()
	})
	if err := serve(); ctx.Err() == nil {
		return err
	}
	return nil
}

// ServeHTTP is Serve for an HTTP server. When ctx ends, requests in progress have the time grace to finish.
func ServeHTTP(ctx context.Context, server *http.Server, l net.Listener, grace time.Duration) error {
	return Serve(ctx, func() error { return server.Serve(l) }, func() {
		patience, cancel := context.WithTimeout(context.WithoutCancel(ctx), grace)
		defer cancel()
		if server.Shutdown(patience) != nil {
			_ = server.Close()
		}
	})
}

// SuperviseListener is Supervise for a server that belongs to no service. After a failure, serve gets a new listener
// with the same address from listen.
func (s Supervisor) SuperviseListener(
	ctx context.Context, name string, l net.Listener,
	listen func(ctx context.Context, network, address string) (net.Listener, error),
	serve func(context.Context, net.Listener) error,
) {
	address := l.Addr()
	s.Supervise(ctx, name, func(ctx context.Context) error {
		if l == nil {
			reopened, err := listen(ctx, address.Network(), address.String())
			if err != nil {
				return err
			}
			l = reopened
		}
		defer func() {
			_ = l.Close()
			l = nil
		}()
		return serve(ctx, l)
	})
}

// Detach runs f in a goroutine that no group waits for, and passes its error or PanicError to done. It is for calls
// that may never return or have no caller that could wait, such as calls into a device's driver. Services use a Group.
func Detach(f func() error, done func(error)) {
	go func() { done(Safely(f)) }()
}
