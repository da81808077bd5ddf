package bus

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

// Program describes how to run the installed nats-server, for services that run as separate
// processes on this machine.
type Program struct {
	Path string
	Args []string
	// URL is the address on which the server listens, on the loopback interface.
	URL string
	// Credentials is for Config.Credentials.
	Credentials string
}

// NewProgram writes the configuration and the keys of a server into dir, where it also stores
// its streams. Existing keys are reused. The server pings clients every ping; 0 is 5 s.
func NewProgram(ctx context.Context, dir string, ping time.Duration) (*Program, error) {
	path, err := findServer()
	if err != nil {
		return nil, err
	}
	address, err := freeAddress(ctx)
	if err != nil {
		return nil, err
	}
	p := &Program{Path: path, URL: "nats://" + address, Credentials: filepath.Join(dir, "nats-keys")}
	keys, err := ReadKeys(p.Credentials)
	if err != nil {
		return nil, err
	}
	if err := keys.Write(p.Credentials); err != nil {
		return nil, err
	}
	accounts, err := keys.Authorization()
	if err != nil {
		return nil, err
	}
	config := fmt.Sprintf("listen: %q\nmax_payload: %d\nmax_pending: %d\nping_interval: %q\nping_max: %d\njetstream { store_dir: %q }\n%s",
		address, MaxPayload, 8*MaxPayload, cmp.Or(ping, pingInterval), maxPings, filepath.Join(dir, "nats-server"), accounts)
	file := filepath.Join(dir, "nats-server.conf")
	p.Args = []string{"-c", file}
	if err := atomicfile.Replace(file, []byte(config), 0o600); err != nil {
		return nil, fmt.Errorf("configuration of nats-server: %w", err)
	}
	return p, nil
}

func findServer() (string, error) {
	path, err := exec.LookPath("nats-server")
	if err == nil {
		return path, nil
	}
	for _, path := range []string{"/usr/sbin/nats-server", "/usr/local/bin/nats-server"} {
		if _, err := os.Stat(path); err == nil {
			return path, nil
		}
	}
	return "", errors.New("nats-server not found; install the package nats-server, or run make setup")
}

// freeAddress returns a loopback address with a free port.
func freeAddress(ctx context.Context) (string, error) {
	l, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	defer func() { _ = l.Close() }()
	return l.Addr().String(), nil
}
