package apigateway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/services/api-gateway/internal/actions"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/console"
	"github.com/smeshery/smeshery/services/api-gateway/internal/jsongw"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
	v1 "github.com/smeshery/smeshery/services/api-gateway/internal/v1"
)

// Service is a gateway.
type Service struct {
	cfg     Config
	deps    Deps
	node    *node.Node
	hub     *live.Hub
	monitor *monitor.Monitor
	actions actions.API
	metrics *serve.Metrics
	json    *jsongw.Metrics
	// connections counts the connections of all listeners.
	connections *connlimit.Metrics
	catalogue   serve.Catalogue
	selected    map[string][]serve.Service

	// addresses has the addresses of the open listeners; nil until all are open.
	addresses atomic.Pointer[map[string]net.Addr]
	// background has the functions that run beside the listeners.
	background []func(ctx context.Context) error
}

// Names of the listeners for HTTP.
const (
	JSON    = "json"
	Console = console.Name
)

// New returns a gateway. It validates the configuration and does no I/O.
func New(cfg Config, deps Deps) (*Service, error) {
	s, err := build(cfg, deps)
	if err != nil {
		return nil, fmt.Errorf("api-gateway: %w", err)
	}
	return s, nil
}

// build validates the configuration, and connects the parts of a gateway.
func build(cfg Config, deps Deps) (*Service, error) {
	if err := errors.Join(cfg.Validate(), deps.setDefaults()); err != nil {
		return nil, err
	}
	if cfg.NeedsToken() && cfg.TokenFile == "" {
		return nil, errors.New("the private listener needs a token")
	}
	s := &Service{cfg: cfg, deps: deps, selected: make(map[string][]serve.Service)}
	var err error
	s.metrics = serve.NewMetrics(deps.Registry)
	s.json = jsongw.NewMetrics(deps.Registry)
	s.connections = connlimit.NewMetrics("smeshery_api_gateway", deps.Registry)
	s.node, err = node.New(node.Config{
		Network: cfg.Network, Schedules: cfg.Schedules, Standalone: cfg.Standalone,
	}, node.Deps{DB: deps.DB, Bus: deps.Bus, Now: deps.Now})
	if err != nil {
		return nil, err
	}
	s.hub = live.New(live.Deps{
		DB: deps.DB, Bus: deps.Bus, Poll: cfg.Network.LayerDuration, Users: v1.UserEvents(deps.DB), Log: deps.Log,
	})
	s.background = append(s.background, s.hub.Run)
	s.monitor = monitor.New(s.node, monitor.Process{
		Setup: cfg.Setup, Replica: cfg.Replica, Starting: deps.Starting, DatabaseStartErr: deps.DatabaseStartErr,
	})
	s.monitor.Register(deps.Registry)
	s.actions.HasOperator = cfg.KubernetesOperator
	s.actions.Server = &actions.Server{Node: s.node, Monitor: s.monitor, Levels: deps.Levels, Log: deps.Log}
	s.actions.Webhook = s.addWebhook()
	s.background = append(s.background, s.monitor.Run, s.actions.FollowActions)
	s.catalogue = s.services()
	if err := s.selectServices(); err != nil {
		return nil, err
	}
	return s, nil
}

// selectServices looks up the services of each listener that is turned on.
func (s *Service) selectServices() (err error) {
	for _, l := range s.listeners() {
		if l.address == "" {
			continue
		}
		if s.selected[l.name], err = s.catalogue.Choose(l.name, l.services); err != nil {
			return err
		}
	}
	forCommands := []string{
		ownAPI, "network_v2alpha1", "node_v2alpha1", "layer_v2alpha1", "account_v2alpha1", "transaction_v2alpha1",
	}
	if s.selected[serve.Socket], err = s.catalogue.Choose(serve.Socket, forCommands); err != nil {
		return err
	}
	if s.cfg.JSONListener != "" {
		if s.selected[JSON], err = s.catalogue.Choose(serve.Public, s.cfg.PublicServices); err != nil {
			return err
		}
	}
	return nil
}

type listener struct {
	name, address string
	services      []string
}

// listeners returns the gRPC listeners in the order in which they open.
func (s *Service) listeners() []listener {
	return []listener{
		{serve.Public, s.cfg.PublicListener, s.cfg.PublicServices},
		{serve.Private, s.cfg.PrivateListener, s.cfg.PrivateServices},
		{serve.TLS, s.cfg.TLSListener, s.cfg.TLSServices},
	}
}

// Ready returns nil once all listeners are open, the hub has caught up with past events
// and NATS is connected.
func (s *Service) Ready() error {
	if s.addresses.Load() == nil {
		return errors.New("api-gateway: the listeners are not open")
	}
	if err := s.hub.Ready(); err != nil {
		return fmt.Errorf("api-gateway: %w", err)
	}
	return s.deps.Bus.Ready()
}

// Log returns a handler that passes records to next, and errors to
// NodeService.ErrorStream as well. Use it for the logs of all services in the process.
func (s *Service) Log(next slog.Handler) slog.Handler { return s.hub.Log(next) }

// NextStatus is NodeService.WatchStatus for this process. It returns the first status that differs from last, or
// last again after some seconds. With live, there is a new one every second; otherwise it causes no queries.
func (s *Service) NextStatus(ctx context.Context, last *pb.Status, live bool) *pb.Status {
	return s.monitor.NextStatus(ctx, last, live)
}

// Addr returns the address of a listener ("public", "private", "tls", JSON, Console); nil
// if it is off or not open yet.
func (s *Service) Addr(listener string) net.Addr {
	if addresses := s.addresses.Load(); addresses != nil {
		return (*addresses)[listener]
	}
	return nil
}

// runner is an open listener.
type runner interface {
	Addr() net.Addr
	Run(ctx context.Context) error
	Close()
}

// Run opens the listeners and serves requests until ctx ends. It returns when everything
// it started has ended.
func (s *Service) Run(ctx context.Context) error {
	open, err := s.open(ctx)
	if err != nil {
		for _, r := range open {
			r.Close()
		}
		return fmt.Errorf("api-gateway: %w", err)
	}
	addresses := make(map[string]net.Addr, len(open))
	group, ctx := actor.NewGroup(ctx)
	for name, r := range open {
		addresses[name] = r.Addr()
		group.Go(func() error { return r.Run(ctx) })
	}
	for _, f := range s.background {
		group.Go(func() error { return f(ctx) })
	}
	s.addresses.Store(&addresses)
	err = group.Wait()
	s.addresses.Store(nil)
	if err != nil {
		return fmt.Errorf("api-gateway: %w", err)
	}
	return nil
}

// setAuthentication sets how clients of a listener authenticate.
func (s *Service) setAuthentication(o *serve.Options) (err error) {
	files := mtls.Files{CA: s.cfg.TLSCACert, Cert: s.cfg.TLSCert, Key: s.cfg.TLSKey}
	switch {
	case o.Name == serve.TLS:
		o.TLS, err = files.LoadGRPC()
	case o.Name != serve.Private:
		// The public listener is open to everyone.
	case s.cfg.PrivateAuth == AuthMTLS:
		files.CA = cmp.Or(s.cfg.PrivateCA, files.CA)
		o.TLS, err = files.LoadGRPC()
	case s.cfg.PrivateAuth == AuthToken:
		o.Token = &serve.Token{File: s.cfg.TokenFile, Missing: fmt.Sprintf(
			`the private API needs the token in %s: send the metadata "authorization: Bearer TOKEN", `+
				"or start the node with --private-api-auth=none", s.cfg.TokenFile)}
	default:
		s.deps.Log.Warn("the private API needs no token (--private-api-auth=none): everyone who reaches its address "+
			"can change the coinbase and stop smeshing",
			"address", o.Address)
	}
	return err
}

// openSocket adds the socket to open. A node runs without it, since its file system may have no sockets.
func (s *Service) openSocket(ctx context.Context, open map[string]runner, calls *budget.Budget) {
	server, err := serve.ListenSocket(ctx, serve.Options{
		Name: serve.Socket, Address: s.cfg.Socket, Limits: s.cfg.limits(serve.Private),
		Log: s.deps.Log, Metrics: s.metrics, Budget: calls, ConnLimits: s.cfg.ConnLimits, Connections: s.connections,
	}, s.selected[serve.Socket])
	if err != nil {
		s.deps.Log.Warn("API socket not opened; commands need --api", telemetry.KeyErr, err)
		return
	}
	open[serve.Socket] = server
}

// open opens all configured listeners, and returns them by name. After an error it returns the listeners that it has
// opened before, which the caller must close.
func (s *Service) open(ctx context.Context) (map[string]runner, error) {
	open := make(map[string]runner)
	publicBudget := budget.New(budget.Limits(s.cfg.Budget), s.metrics.CountRejection) // for gRPC and JSON together
	for _, l := range s.listeners() {
		if len(s.selected[l.name]) == 0 {
			continue
		}
		server, err := s.openGRPC(ctx, l, publicBudget)
		if err != nil {
			return open, err
		}
		open[l.name] = server
	}
	if s.cfg.Socket != "" {
		s.openSocket(ctx, open, s.newTrustedBudget())
	}
	if s.cfg.Console.Listener != "" {
		pages, err := s.openConsole(ctx)
		if err != nil {
			return open, err
		}
		open[Console] = pages
	}
	if s.cfg.JSONListener != "" {
		gateway, err := s.openJSON(ctx, publicBudget)
		if err != nil {
			return open, err
		}
		open[JSON] = gateway
	}
	return open, nil
}

// newTrustedBudget returns the budget for one listener of operators. It does not limit the cores.
func (s *Service) newTrustedBudget() *budget.Budget {
	limits := budget.Limits(s.cfg.Budget)
	limits.Cores = 0 // no limit
	return budget.New(limits, s.metrics.CountRejection)
}

func (s *Service) openGRPC(ctx context.Context, l listener, publicBudget *budget.Budget) (*serve.Server, error) {
	options := serve.Options{
		Name: l.name, Address: l.address, Limits: s.cfg.limits(l.name), Budget: publicBudget,
		Log: s.deps.Log, Metrics: s.metrics, ConnLimits: s.cfg.ConnLimits, Connections: s.connections,
	}
	if l.name != serve.Public {
		options.Budget = s.newTrustedBudget()
	}
	if err := s.setAuthentication(&options); err != nil {
		return nil, err
	}
	return serve.Listen(ctx, options, s.selected[l.name])
}

func (s *Service) openConsole(ctx context.Context) (*console.Console, error) {
	return console.Listen(ctx, console.Options{
		Config: *s.cfg.Pages(), Node: s.node, Monitor: s.monitor, Actions: s.actions,
		Log: s.deps.Log, Registry: s.deps.Registry,
		ConnLimits: s.cfg.ConnLimits, Connections: s.connections,
	})
}

func (s *Service) openJSON(ctx context.Context, calls *budget.Budget) (*jsongw.Gateway, error) {
	return jsongw.Listen(ctx, jsongw.Options{
		Address: s.cfg.JSONListener, Origins: s.cfg.CORSOrigins, MaxBody: int64(s.cfg.limits(serve.Public).Receive),
		MaxAnswer: s.cfg.SendSize, Budget: calls, Log: s.deps.Log, Metrics: s.json, Panics: s.metrics.CountPanic,
		ConnLimits: s.cfg.ConnLimits, Connections: s.connections,
	}, s.selected[JSON])
}
