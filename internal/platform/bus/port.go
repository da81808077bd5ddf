package bus

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"net"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

const (
	// NodeScheme begins the URL of the port of an embedded server. Config.Credentials then also has the files of
	// mtls.In.
	NodeScheme = "node://"
	// NodeName is in the certificate of that port, which so is valid at any address.
	NodeName = "smeshery-node"

	// portConnections bounds the file descriptors that strangers can take from the node.
	portConnections = 512
	portHandshake   = 5 * time.Second
)

// listen admits post-workers of other machines until ctx ends. It does not use the listener of NATS, whose limit of
// connections would let strangers lock out the services of this process.
func (s *Server) listen(ctx context.Context, address, dir string) error {
	config, err := mtls.In(dir).Load()
	if err != nil {
		return err
	}
	login, err := s.keys[contract.PostWorkerService].PublicKey()
	if err != nil {
		return err
	}
	limits := connlimit.Limits{Connections: portConnections, PerAddress: portConnections / 2, Request: portHandshake}
	l, err := connlimit.Listen(ctx, address, "storage", limits, connlimit.NewMetrics("smeshery_bus", nil))
	if err != nil {
		return err
	}
	s.tasks.Spawn(func() { <-ctx.Done(); _ = l.Close() })
	s.tasks.Spawn(func() { limitWorkers(ctx, s.ns, login) })
	s.tasks.Spawn(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				if !errors.Is(err, net.ErrClosed) {
					s.log.Error("listener for storage workers failed", telemetry.KeyErr, err)
				}
				return
			}
			s.tasks.Spawn(func() { s.relay(ctx, tls.Server(conn, config)) })
		}
	})
	return nil
}

// relay connects a client with the server, once it has shown its certificate.
func (s *Server) relay(ctx context.Context, outer *tls.Conn) {
	defer outer.Close()
	handshake, done := context.WithTimeout(ctx, portHandshake)
	defer done()
	if err := outer.HandshakeContext(handshake); err != nil {
		s.log.Debug("storage worker refused", "address", outer.RemoteAddr().String(), telemetry.KeyErr, err)
		return
	}
	connlimit.Authenticated(outer.NetConn())
	inner, err := s.ns.InProcessConn()
	if err != nil {
		return // the server stops
	}
	end := func() {
		_ = inner.Close()
		_ = outer.NetConn().Close()
	}
	defer context.AfterFunc(ctx, end)()
	s.tasks.Spawn(func() { _, _ = io.Copy(outer, inner); end() })
	_, _ = io.Copy(inner, outer) // the client reconnects after any error
	end()
}

// dialNode returns the option for a URL with NodeScheme.
func dialNode(dir string) nats.Option {
	return func(o *nats.Options) error {
		config, err := mtls.In(dir).LoadClient(NodeName)
		o.CustomDialer = &tls.Dialer{NetDialer: &net.Dialer{Timeout: portHandshake}, Config: config}
		return err
	}
}
