package gpuworker

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/provider"
	"github.com/smeshery/smeshery/pkg/post"
)

// ServerConfig configures a Server. Registry and RequireAllDevices are optional.
type ServerConfig struct {
	// Address is the TCP address to listen on.
	Address string
	// Certs is the data directory of the worker. It is read for each connection.
	Certs    string
	Devices  []provider.Device
	Log      *slog.Logger
	Registry prometheus.Registerer
	// RequireAllDevices makes Run fail if a device fails its self-test. Otherwise the other devices serve.
	RequireAllDevices bool
}

// Server computes labels for its clients.
type Server struct {
	listener   net.Listener
	certs      string
	log        *slog.Logger
	queue      *deviceQueue
	lifecycle  telemetry.Lifecycle
	requireAll bool
}

// Listen opens the port of a server. Run closes it.
func Listen(ctx context.Context, cfg ServerConfig) (*Server, error) {
	if n := len(cfg.Devices); n == 0 || n > maxDevices {
		return nil, fmt.Errorf("%d devices, expected 1 to %d", n, maxDevices)
	}
	s := &Server{
		certs: cfg.Certs, log: cfg.Log, requireAll: cfg.RequireAllDevices,
		queue: newDeviceQueue(cfg.Devices, cfg.Log, cfg.Registry),
	}
	_, err := enrollment.LoadCredentials(cfg.Certs)
	if err != nil {
		return nil, err
	}
	connections := connlimit.NewMetrics(namespace, cfg.Registry)
	limits := connlimit.Options{
		Limits: connlimit.Limits{Connections: 4096, PerAddress: 512, Request: timeout}, FirstRequest: timeout,
	}
	if s.listener, err = connlimit.ListenWith(ctx, cfg.Address, "labels", limits, connections); err != nil {
		return nil, err
	}
	return s, nil
}

// Addr returns the address of the listener.
func (s *Server) Addr() net.Addr { return s.listener.Addr() }

// Ready returns nil while the server accepts requests, each device has computed correct labels once, and one works.
func (s *Server) Ready() error { return cmp.Or(s.lifecycle.Ready(), s.queue.ready(), s.queue.tested()) }

// Run serves until ctx ends. Then it completes the ranges that it has offered, and closes the devices. It fails
// with provider.ErrAllFailed if no device works any more, so that the process exits and is restarted.
func (s *Server) Run(ctx context.Context) error {
	defer s.lifecycle.Advance(telemetry.Stopped)
	defer s.queue.close()
	clients, ctx := actor.NewGroup(ctx)
	defer clients.Stop()
	s.lifecycle.Advance(telemetry.Serving)
	clients.Go(func() error { return s.queue.failWithLastDevice(ctx) })
	clients.Go(func() error { return s.selfTest(ctx) })
	if err := s.acceptAll(ctx, clients); err != nil {
		return err
	}
	return clients.Wait()
}

// acceptAll serves each connection in the group, until ctx ends.
func (s *Server) acceptAll(ctx context.Context, clients *actor.Group) error {
	return actor.Serve(ctx, func() error {
		for {
			raw, err := s.listener.Accept()
			if err != nil {
				return fmt.Errorf("accept clients: %w", err)
			}
			clients.Spawn(func() {
				client := raw.RemoteAddr()
				err := s.accept(ctx, raw)
				s.log.Debug("client disconnected", "client", client, telemetry.KeyErr, err)
			})
		}
	}, func() {
		s.lifecycle.Advance(telemetry.Draining)
		_ = s.listener.Close()
	})
}

func (s *Server) accept(ctx context.Context, raw net.Conn) error {
	setTimeout(raw, timeout)
	conn, err := enrollment.SecurePeer(ctx, raw, tls.Server, s.certs)
	if err != nil {
		_ = raw.Close()
		return err
	}
	defer conn.Close()
	connlimit.Authenticated(raw)
	return s.serve(ctx, conn, conn.Peer())
}

// serve returns why the connection has ended.
func (s *Server) serve(ctx context.Context, conn net.Conn, client string) error {
	err := send(conn, reply{kindHello, uint32(len(s.queue.devices))})
	for err == nil && ctx.Err() == nil {
		err = s.exchange(ctx, conn, client)
	}
	return err
}

// exchange serves one request. Once a range is offered, the end of ctx does not interrupt it.
func (s *Server) exchange(ctx context.Context, conn net.Conn, client string) error {
	disarm := context.AfterFunc(ctx, func() { _ = conn.Close() })
	defer disarm()
	setTimeout(conn, idleTimeout)
	r, err := receive[request](conn)
	if err != nil {
		return err
	}
	t, err := s.await(ctx, conn, client, r)
	if err != nil {
		if ctx.Err() == nil {
			err = errors.Join(err, sendFailure(conn, err))
		}
		return err
	}
	defer t.end()
	if interrupted := !disarm(); interrupted {
		return context.Cause(ctx)
	}
	return deliver(conn, t)
}

// checkCost refuses any scrypt cost but the node's. A device may need minutes to prepare for another cost, so a client
// that alternates between two would stall all others.
func (s *Server) checkCost(n uint64) error {
	if n > maxCost || !(post.Scrypt{N: n, R: 1, P: 1}).Valid() {
		return fmt.Errorf("scrypt N is %d, expected a power of two from 2 to %d", n, maxCost)
	}
	expected, err := enrollment.LoadScryptN(s.certs)
	if err != nil {
		return err
	}
	if expected != 0 && n != expected {
		return fmt.Errorf("%w: N is %d, expected the node's %d", post.ErrScryptParams, n, expected)
	}
	return nil
}

// await returns a turn, and sends heartbeats until then.
func (s *Server) await(ctx context.Context, conn net.Conn, client string, r request) (*turn, error) {
	if err := s.checkCost(r.N); err != nil {
		return nil, err
	}
	heartbeats, ctx := actor.NewGroup(ctx)
	defer heartbeats.Stop()
	heartbeats.Go(func() error {
		for {
			if err := actor.Sleep(ctx, heartbeat); err != nil {
				return err
			}
			setTimeout(conn, timeout)
			if err := send(conn, reply{Kind: kindWaiting}); err != nil {
				return err
			}
		}
	})
	return s.queue.acquire(ctx, client, r)
}

// deliver offers a turn to the client, and sends the labels that it orders.
func deliver(conn net.Conn, t *turn) error {
	setTimeout(conn, orderTimeout)
	offer := t.device.offer()
	if err := send(conn, reply{kindOffer, offer}); err != nil {
		return err
	}
	o, err := receive[order](conn)
	if err != nil || o.Count == 0 {
		return err
	}
	if o.Count > offer {
		return fmt.Errorf("%w: order of %d labels, expected at most %d", errProtocol, o.Count, offer)
	}
	labels, err := t.queue.compute(t.device, post.LabelJob{Commitment: o.Commitment, N: t.N, Start: o.Start}, o.Count)
	t.leaveDevice() // it does not wait for a slow network
	if err != nil {
		return errors.Join(err, sendFailure(conn, err))
	}
	setTimeout(conn, timeout)
	if err := send(conn, reply{kindLabels, o.Count}); err != nil {
		return err
	}
	_, err = conn.Write(labels)
	return err
}
