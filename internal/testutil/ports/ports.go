package ports

import (
	"context"
	"errors"
	"net"
)

// Reserve returns a TCP address on which nothing listens. Until release is called, the kernel gives its port only to a
// listener that asks for it by number.
//
// A port that was merely free may go to any process before the server listens. This one stays in use by an idle
// connection, which does not hinder listeners with SO_REUSEADDR, which Go always sets.
func Reserve(ctx context.Context) (address string, release func(), _ error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", nil, err
	}
	defer l.Close()
	dialled, err := new(net.Dialer).DialContext(ctx, "tcp", l.Addr().String())
	if err != nil {
		return "", nil, err
	}
	accepted, err := l.Accept()
	if err != nil {
		return "", nil, errors.Join(err, dialled.Close())
	}
	return l.Addr().String(), func() {
		_ = accepted.Close()
		_ = dialled.Close()
	}, nil
}
