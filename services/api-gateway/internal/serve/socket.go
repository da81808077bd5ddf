package serve

import (
	"context"
	"errors"
	"io/fs"
	"math"
	"net"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/hostos"
)

// ListenSocket is Listen for the Unix socket at o.Address. The permissions of its directory, which it makes private,
// replace credentials. Of gateways that share the directory, the last one has the socket.
func ListenSocket(ctx context.Context, o Options, services []Service) (*Server, error) {
	dir := filepath.Dir(o.Address)
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.Chmod(dir, 0o700)); err != nil {
		return nil, err
	}
	if err := os.Remove(o.Address); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	lis, err := hostos.AtSocket(o.Address, func(path string) (net.Listener, error) {
		lis, err := new(net.ListenConfig).Listen(ctx, "unix", path)
		if unix, ok := lis.(*net.UnixListener); ok {
			unix.SetUnlinkOnClose(path == o.Address)
		}
		return lis, err
	})
	if err != nil {
		return nil, err
	}
	// Only the node's user can connect, whose requests may be as large as the settings allow.
	limits := connlimit.Options{Limits: o.ConnLimits, Incomplete: math.MaxInt64}
	limited, err := connlimit.Wrap(lis, o.Name, limits, o.Connections)
	if err != nil {
		return nil, err
	}
	return newServer(limited, o, services, limited.GRPC()), nil
}
