package client

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/url"
	"slices"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/keepalive"

	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// maxReply is enough for the 10,000 disks that a node reports at most. The default of gRPC is not.
const maxReply = 32 << 20

// pingAfter is the silence after which a client checks that the node's machine still exists, so that a stream ends with
// an error if it does not. Nodes allow one ping in a minute.
const pingAfter = 2 * time.Minute

// FinalityHeader is in the replies of LayerService.List if the node reports only final layers as verified. go-spacemesh
// and Smeshery 0.4.0 do not send it.
const FinalityHeader = "smeshery-finality"

// ErrAddress means that the address of a [Config] is malformed.
var ErrAddress = errors.New("expected HOST:PORT, https://HOST or https://HOST:PORT")

// Config says where a node listens, and how to authenticate there. The public listener needs only Address.
type Config struct {
	// Address is the listener, as HOST:PORT. With https://HOST or https://HOST:PORT, the connection uses TLS, as a
	// reverse proxy in front of the public listener needs it.
	Address string
	// TokenFile has the token of the private listener. It is private-api.token in the node's data directory.
	// A token never leaves the machine, so Address must then lead to a loopback address.
	TokenFile string
	// TLS enables TLS for any address, unless it is the zero value.
	TLS TLS
}

// New returns a connection to a node, which the caller must close. It checks the files of the credentials, and fails
// with [ErrToken] or [ErrCertificate]. The node is first contacted by a call, and again whenever the connection is
// lost. The options override the defaults, such as the limit of 32 MiB for a reply, but not the credentials. With a
// token, a dialer among the options is ignored.
func New(cfg Config, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	defaults := []grpc.DialOption{
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxReply)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: pingAfter}),
	}
	withToken, err := tokenFile(cfg.TokenFile).options()
	if err != nil {
		return nil, err
	}
	target, isHTTPS, err := parseAddress(cfg.Address)
	if err != nil {
		return nil, err
	}
	var withTLS []grpc.DialOption
	if isHTTPS || cfg.TLS != (TLS{}) {
		if withTLS, err = cfg.TLS.options(); err != nil {
			return nil, err
		}
	}
	// Without "passthrough", gRPC would also search DNS for a service configuration.
	return grpc.NewClient("passthrough:///"+target, slices.Concat(defaults, options, withToken, withTLS)...)
}

// parseAddress returns an address as HOST:PORT.
func parseAddress(address string) (target string, isHTTPS bool, _ error) {
	if !strings.Contains(address, "://") {
		return address, false, nil
	}
	u, err := url.Parse(address)
	isOnlyHost := err == nil && u.Hostname() != "" && strings.TrimSuffix(address, "/") == "https://"+u.Host
	if !isOnlyHost {
		return "", false, ErrAddress
	}
	return net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "443")), true, nil
}

// DialSocket is [New] for the Unix socket of a node, which is api/socket in its data directory. The socket needs no
// credentials, because only the node's user can open it. If no node listens there, DialSocket returns the error of the
// operating system, so the caller knows that nothing was sent.
func DialSocket(ctx context.Context, path string, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	dial := func(ctx context.Context, _ string) (net.Conn, error) {
		return hostos.AtSocket(path, func(shortPath string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", shortPath)
		})
	}
	probe, err := dial(ctx, "")
	if err != nil {
		return nil, err
	}
	_ = probe.Close()
	options = append([]grpc.DialOption{grpc.WithContextDialer(dial)}, options...)
	return New(Config{Address: "node"}, options...)
}
