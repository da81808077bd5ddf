package client

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strings"
	"syscall"

	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/internal/platform/textfile"
)

// ErrToken means that the file of the token cannot be read. It wraps the error of the operating system.
var ErrToken = errors.New("cannot read the token")

var errNotLoopback = errors.New("a token is sent only to a loopback address; use a certificate for other machines")

// tokenFile is the path of a token. It implements credentials.PerRPCCredentials.
type tokenFile string

func (f tokenFile) options() ([]grpc.DialOption, error) {
	if f == "" {
		return nil, nil
	}
	if _, err := f.read(); err != nil {
		return nil, err
	}
	return []grpc.DialOption{grpc.WithPerRPCCredentials(f), grpc.WithContextDialer(dialLoopback)}, nil
}

func (f tokenFile) read() (string, error) {
	raw, err := textfile.Read(string(f), textfile.Small)
	if err != nil {
		return "", fmt.Errorf("%w: %w", ErrToken, err)
	}
	return strings.TrimSpace(string(raw)), nil
}

func (f tokenFile) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	token, err := f.read()
	if err != nil {
		return nil, err
	}
	return map[string]string{"authorization": "Bearer " + token}, nil
}

func (tokenFile) RequireTransportSecurity() bool { return false }

// dialLoopback checks the IP address of each connection, because a name may resolve differently each time. It also
// bypasses the proxy of the environment, which would see the token.
func dialLoopback(ctx context.Context, address string) (net.Conn, error) {
	dialer := net.Dialer{Control: func(_, resolved string, _ syscall.RawConn) error {
		peer, err := netip.ParseAddrPort(resolved)
		if err != nil || !peer.Addr().IsLoopback() {
			return errNotLoopback
		}
		return nil
	}}
	return dialer.DialContext(ctx, "tcp", address)
}
