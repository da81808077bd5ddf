package storagelistener

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/storageport"
	"github.com/smeshery/smeshery/services/activation/internal/config"
)

var errOff = bus.Errorf(bus.Conflict, "the node has no --storage-listener; with an external NATS server, workers log "+
	"in there instead")

// Listener is a node's storage listener. Without an address it is off, and has no workers.
type Listener struct {
	cfg config.StorageListener
	bus *bus.Conn
	log *slog.Logger
	// registry and server are nil while it is off.
	registry *enrollment.Registry
	server   *storageport.Server
}

// New returns a listener; it does no I/O.
func New(cfg config.StorageListener, conn *bus.Conn, log *slog.Logger) *Listener {
	return &Listener{cfg: cfg, bus: conn, log: log}
}

// Open reads the list of workers, and listens. If it succeeds, Run or Close must be called.
func (l *Listener) Open(ctx context.Context) (err error) {
	if l.cfg.Address == "" {
		return nil
	}
	if l.registry, err = enrollment.Open(l.cfg.Dir, time.Now); err == nil {
		l.server, err = storageport.Listen(ctx, storageport.Config{
			Address: l.cfg.Address, Registry: l.registry, Settings: l.cfg.Settings, Handlers: l.handlers(), Log: l.log,
		})
	}
	if err != nil {
		return fmt.Errorf("--storage-listener: %w", err)
	}
	return nil
}

// Run serves the workers until ctx ends.
func (l *Listener) Run(ctx context.Context) error {
	if l.server == nil {
		return nil
	}
	defer l.Close()
	if err := l.relayNotifications(ctx); err != nil {
		return err
	}
	return l.server.Run(ctx)
}

// Close closes the listener, if it is open.
func (l *Listener) Close() {
	if l.server != nil {
		l.server.Close()
	}
}

// Invite returns a token with which a machine joins under a name.
func (l *Listener) Invite(_ context.Context, r contract.WorkerName) (contract.Invitation, error) {
	if l.server == nil {
		return contract.Invitation{}, errOff
	}
	if r.Name == l.cfg.OwnWorker {
		return contract.Invitation{}, bus.Errorf(bus.Conflict, "%q is the name of the node's own worker", r.Name)
	}
	token, expires, err := l.registry.Invite(r.Name)
	if errors.Is(err, enrollment.ErrName) {
		err = bus.Errorf(bus.BadRequest, "%v", err)
	}
	return contract.Invitation{Address: l.address(), Token: token.String(), Expires: expires}, err
}

// address returns where workers connect. For a listener on all interfaces it has the name of this machine.
func (l *Listener) address() string {
	host, _, _ := net.SplitHostPort(l.cfg.Address) // it listens there
	_, port, _ := net.SplitHostPort(l.server.Addr().String())
	if host == "" || net.ParseIP(host).IsUnspecified() {
		host, _ = os.Hostname() // the operator sees a missing name
	}
	return net.JoinHostPort(host, port)
}

// Revoke disconnects a worker for good, and withdraws its invitation.
func (l *Listener) Revoke(name string) error {
	if l.server == nil {
		return errOff
	}
	err := l.registry.Revoke(name)
	if errors.Is(err, enrollment.ErrUnknown) {
		return bus.Errorf(bus.NotFound, "%.80q: %v", name, err)
	}
	if err == nil {
		l.server.Disconnect(name)
	}
	return err
}

// List returns the workers that have joined or are invited.
func (l *Listener) List(context.Context, contract.None) (all contract.Enrollments, _ error) {
	if l.registry != nil {
		all.Workers = l.registry.List()
	}
	return all, nil
}
