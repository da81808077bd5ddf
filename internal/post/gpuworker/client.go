package gpuworker

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

const (
	// maxAddresses is the number of servers that are used of one name.
	maxAddresses = 256
	// windowLabels is how far a stream requests ahead: 256 MiB, which 16 GPUs compute in about 3 s.
	windowLabels = 1 << 24
)

// ClientConfig configures a Client. All fields are required.
type ClientConfig struct {
	// Names are hosts, with or without a port. Each address of a host is a server.
	Names []string
	// Certs is the data directory of a storage worker. It is read for each connection.
	Certs string
	Log   *slog.Logger
}

// Client uses servers, and records their faults across streams. It may be used by several goroutines.
type Client struct {
	names   []string // with ports
	log     *slog.Logger
	workers *workers
	window  uint64
	// Tests replace these.
	lookup  func(ctx context.Context, network, host string) ([]netip.Addr, error)
	dial    func(ctx context.Context, address string) (net.Conn, error)
	labeler func(n uint64) (labeler, error)
}

// NewClient validates the names. It opens no connection.
func NewClient(cfg ClientConfig) (*Client, error) {
	c := &Client{
		log: cfg.Log, workers: newWorkers(cfg.Log), window: windowLabels, lookup: net.DefaultResolver.LookupNetIP,
		dial: func(ctx context.Context, address string) (net.Conn, error) {
			return dialTLS(ctx, cfg.Certs, address)
		},
		labeler: newLabeler,
	}
	for _, name := range cfg.Names {
		full, err := WithPort(name)
		if err != nil {
			return nil, err
		}
		c.names = append(c.names, full)
	}
	return c, nil
}

// WithPort validates the name of servers, and adds the default port if it has none.
func WithPort(name string) (string, error) {
	host, port, err := net.SplitHostPort(name)
	if err != nil {
		host = strings.Trim(name, "[]")
		port = Port
	}
	_, notIP := netip.ParseAddr(host)
	number, err := strconv.ParseUint(port, 10, 16)
	badPort := err != nil || number == 0
	badHost := host == "" || notIP != nil && strings.ContainsAny(host, ":/ ")
	if badPort || badHost {
		return "", fmt.Errorf("%q, expected HOST or HOST:PORT", name)
	}
	return net.JoinHostPort(host, port), nil
}

func dialTLS(ctx context.Context, certs, address string) (net.Conn, error) {
	raw, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	conn, err := enrollment.SecurePeer(ctx, raw, tls.Client, certs)
	if err != nil {
		_ = raw.Close()
	}
	return conn, err
}

// resolve returns the servers of a name. If it has IPv4 addresses, its IPv6 addresses are the same machines.
func (c *Client) resolve(ctx context.Context, name string) (addresses []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	host, port, _ := net.SplitHostPort(name) // WithPort has made it
	found, err := c.lookup(ctx, "ip", host)
	v4 := slices.ContainsFunc(found, func(ip netip.Addr) bool { return ip.Unmap().Is4() })
	for _, ip := range found {
		if ip = ip.Unmap(); ip.Is4() == v4 && len(addresses) < maxAddresses {
			addresses = append(addresses, net.JoinHostPort(ip.String(), port))
		}
	}
	return addresses, err
}

// connect returns a connection, and the number of the server's devices.
func (c *Client) connect(ctx context.Context, address string) (_ net.Conn, devices uint32, _ error) {
	dialing, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	conn, err := c.dial(dialing, address)
	if err != nil {
		return nil, 0, err
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	setTimeout(conn, timeout)
	hello, err := receiveReply(conn)
	if err == nil {
		err = hello.expect(kindHello, 1, maxDevices)
	}
	if err != nil {
		_ = conn.Close()
		return nil, 0, err
	}
	return conn, hello.Count, nil
}

// errReached ends a probe.
var errReached = errors.New("a worker was reached")

// Probe returns nil as soon as one server accepts a connection, and otherwise the errors of all.
func (c *Client) Probe(ctx context.Context) error {
	probes, ctx := actor.NewGroup(ctx)
	failures := make(chan error, len(c.names)*maxAddresses)
	probe := func(address string) error {
		conn, _, err := c.connect(ctx, address)
		if err != nil {
			failures <- fmt.Errorf("%s: %w", address, err)
			return nil
		}
		_ = conn.Close()
		return errReached
	}
	for _, name := range c.names {
		probes.Spawn(func() {
			addresses, err := c.resolve(ctx, name)
			if err != nil {
				failures <- err
			}
			for _, address := range addresses {
				probes.Go(func() error { return probe(address) })
			}
		})
	}
	if errors.Is(probes.Wait(), errReached) {
		return nil
	}
	close(failures)
	all := []error{errors.New("no GPU worker accepts connections")}
	for err := range failures {
		all = append(all, err)
	}
	return errors.Join(all...)
}

// Status returns the state of the servers.
func (c *Client) Status() Status { return c.workers.status() }
