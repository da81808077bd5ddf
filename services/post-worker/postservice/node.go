package postservice

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

// node is the way to the node.
type node struct {
	target     string
	files      mtls.Files // empty without TLS
	serverName string
	reconnect  time.Duration
	maxRetries int
}

// newNode parses the node's address, and checks the TLS files if the address has https or any file is configured.
func newNode(cfg *Config) (*node, error) {
	address := cfg.Address
	if !strings.Contains(address, "://") {
		address = "http://" + address
	}
	ports := map[string]string{"http": "80", "https": "443"}
	at, err := url.Parse(address)
	wellFormed := err == nil && at.Hostname() != "" && ports[at.Scheme] != ""
	if !wellFormed {
		return nil, fmt.Errorf("address %q: expected http://HOST:PORT or https://HOST:PORT", cfg.Address)
	}
	n := &node{
		target: net.JoinHostPort(at.Hostname(), cmp.Or(at.Port(), ports[at.Scheme])),
		files:  cfg.TLS, serverName: cmp.Or(cfg.Domain, at.Hostname()),
		reconnect: cfg.Reconnect, maxRetries: cfg.MaxRetries,
	}
	if cfg.TLS == (mtls.Files{}) && at.Scheme == "http" {
		return n, nil
	}
	hasAllFiles := cfg.TLS.CA != "" && cfg.TLS.Cert != "" && cfg.TLS.Key != ""
	if !hasAllFiles {
		return nil, errors.New("TLS requires all of --ca-cert, --cert and --key")
	}
	if _, err := n.loadCredentials(); err != nil {
		return nil, err
	}
	return n, nil
}

// loadCredentials is called for each connection, because the files may have been renewed.
func (n *node) loadCredentials() (credentials.TransportCredentials, error) {
	if n.files == (mtls.Files{}) {
		return insecure.NewCredentials(), nil
	}
	secure, err := n.files.LoadClient(n.serverName)
	if err != nil {
		return nil, err
	}
	return credentials.NewTLS(secure), nil
}

// serve connects an identity again and again, until ctx ends.
func (n *node) serve(ctx context.Context, id *identity) error {
	for failures := 0; ; {
		connected, err := n.register(ctx, id)
		switch {
		case ctx.Err() != nil:
			return nil //nolint:nilerr // stopping is no failure
		case connected:
			failures = 0
			id.log.Warn("connection to node ended; reconnecting", "err", err)
		case failures == n.maxRetries:
			return fmt.Errorf("max retries (%d) reached: %w", n.maxRetries, err)
		default:
			failures++
			id.log.Warn("connecting to node failed; retrying", "err", err)
		}
		if actor.Sleep(ctx, n.reconnect) != nil {
			return nil //nolint:nilerr // ctx ended
		}
	}
}

// register replies to the requests of one connection (spec 02 §14.4). Proofs outlive it.
func (n *node) register(ctx context.Context, id *identity) (connected bool, err error) {
	creds, err := n.loadCredentials()
	if err != nil {
		return false, err
	}
	conn, err := grpc.NewClient("passthrough:///"+n.target, grpc.WithTransportCredentials(creds),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Minute, Timeout: 20 * time.Second}),
		grpc.WithReadBufferSize(1<<10), grpc.WithWriteBufferSize(1<<10)) // messages are small, identities many
	if err != nil {
		return false, err
	}
	defer func() { _ = conn.Close() }()
	stream, err := pb.NewPostServiceClient(conn).Register(ctx)
	if err != nil {
		return false, err
	}
	id.log.Info("connected to node", "address", n.target)
	for {
		request, err := stream.Recv()
		if err != nil {
			return true, err
		}
		_ = stream.Send(id.reply(ctx, request)) // Recv returns why it failed
	}
}
