package inventory

import (
	"context"
	"crypto/rand"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/app/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/engine/gpuworker"
	"github.com/smeshery/smeshery/internal/engine/provider"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/activation"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/api-gateway/gatewaytest"
	"github.com/smeshery/smeshery/services/bootstrap"
	"github.com/smeshery/smeshery/services/certifier"
	"github.com/smeshery/smeshery/services/consensus"
	"github.com/smeshery/smeshery/services/gossip"
	"github.com/smeshery/smeshery/services/gossip/p2p"
	"github.com/smeshery/smeshery/services/poet"
	postworker "github.com/smeshery/smeshery/services/post-worker"
	"github.com/smeshery/smeshery/services/state"
)

const anyPort = "127.0.0.1:0"

type service interface {
	Run(ctx context.Context) error
	Ready() error
}

// wiring has the services, and what they depend on.
type wiring struct {
	url, dir string
	registry *recorder
	network  network.Params
	log      *slog.Logger
	server   *bus.Server
	services []service
	closers  []func()
}

// build creates every service with all of its optional parts.
func (w *wiring) build(ctx context.Context) (err error) {
	w.network, w.log = network.Standalone(), slog.New(slog.DiscardHandler)
	w.network.Genesis.Time = time.Now().Add(time.Hour).Truncate(time.Second)
	if w.url, err = store.WithoutUser(w.url); err != nil {
		return err
	}
	if w.server, err = bus.StartServer(bus.ServerConfig{StoreDir: filepath.Join(w.dir, "nats")}); err != nil {
		return err
	}
	w.closers = append(w.closers, w.server.Stop)
	unable := telemetry.NewUnable()
	unable.WithLabelValues(contract.ActivationService, "disk")
	w.registry.MustRegister(telemetry.NewProcessRegistry("version", "commit"), unable, mtls.Metrics(),
		telemetry.NewDisks(map[string]string{"data": w.dir}), problems.NewTracker(problems.ProcessMetric))
	certifier.New(certifier.Config{}, certifier.Deps{Registry: w.registry})
	return errors.Join(
		w.add(ctx, contract.GossipService, "gossip", w.gossip),
		w.add(ctx, contract.ActivationService, "activation", w.activation),
		w.add(ctx, contract.ConsensusService, "consensus", w.consensus),
		w.add(ctx, contract.StateService, "state", w.state),
		w.add(ctx, contract.APIService, "", w.gateway),
		w.add(ctx, contract.BootstrapService, "bootstrap", w.bootstrap),
		w.addPoet(ctx), w.addPostWorker(), w.addGPUWorker(ctx),
	)
}

func (w *wiring) close() {
	for _, f := range slices.Backward(w.closers) {
		f()
	}
}

func (w *wiring) open(ctx context.Context, name, schema string) (*store.DB, error) {
	db, err := store.Open(ctx, store.Config{
		URL: w.url, Schema: schema, ReadOnly: schema == "", Registry: w.registry, Service: name,
	})
	if err == nil {
		w.closers = append(w.closers, db.Close)
	}
	return db, err
}

func (w *wiring) connect(name string) (*bus.Conn, error) {
	c, err := bus.Connect(bus.Config{Service: name, Server: w.server}, bus.Deps{Registry: w.registry})
	if err == nil {
		w.closers = append(w.closers, c.Close)
	}
	return c, err
}

func (w *wiring) retain(s service, err error) error {
	w.services = append(w.services, s)
	return err
}

// add adds a service that uses Postgres and the bus.
func (w *wiring) add(
	ctx context.Context, name, schema string, create func(*store.DB, *bus.Conn) (service, error),
) error {
	db, e1 := w.open(ctx, name, schema)
	c, e2 := w.connect(name)
	if err := errors.Join(e1, e2); err != nil {
		return err
	}
	return w.retain(create(db, c))
}

func (w *wiring) gossip(db *store.DB, c *bus.Conn) (service, error) {
	peers := p2p.Config(config.Defaults().Host(w.network))
	peers.Dir, peers.Listen, peers.DisableNATPort = filepath.Join(w.dir, "p2p"), []string{"/ip4/127.0.0.1/tcp/0"}, true
	host, err := p2p.Listen(peers, p2p.Deps{Log: w.log, Registry: w.registry})
	if err != nil {
		return nil, err
	}
	sync := &gossip.SyncConfig{
		Network: w.network,
		Syncer:  settings.Syncer{Interval: time.Second},
	}
	return gossip.New(gossip.Config{Network: w.network, Sync: sync},
		gossip.Deps{DB: db, Bus: c, Log: w.log, Registry: w.registry, Network: host})
}

func (w *wiring) bootstrap(db *store.DB, c *bus.Conn) (service, error) {
	return bootstrap.New(bootstrap.Config{Network: w.network, Listen: anyPort, ConnLimits: connlimit.DefaultLimits()},
		bootstrap.Deps{DB: db, Bus: c, Log: w.log, Registry: w.registry, Now: time.Now})
}

func (w *wiring) activation(db *store.DB, c *bus.Conn) (service, error) {
	return activation.New(activation.Config{
		Network: w.network, Seed: []byte("seed"), PostServices: activation.PostServices{Plain: anyPort},
	}, activation.Deps{DB: db, Bus: c, Log: w.log, Registry: w.registry, Now: time.Now})
}

func (w *wiring) consensus(db *store.DB, c *bus.Conn) (service, error) {
	return consensus.New(consensus.Config{Network: w.network, Live: true, Standalone: true},
		consensus.Deps{DB: db, Bus: c, Log: w.log, Registry: w.registry, Now: time.Now})
}

func (w *wiring) state(db *store.DB, c *bus.Conn) (service, error) {
	return state.New(state.Config{Network: w.network},
		state.Deps{DB: db, Bus: c, Log: w.log, Registry: w.registry, Now: time.Now})
}

func (w *wiring) gateway(db *store.DB, c *bus.Conn) (service, error) {
	token := filepath.Join(w.dir, "token")
	if err := os.WriteFile(token, []byte(rand.Text()+rand.Text()), 0o600); err != nil {
		return nil, err
	}
	cfg := gatewaytest.Config()
	cfg.Network, cfg.Token = w.network, "secret"
	cfg.PublicListener, cfg.PrivateListener, cfg.JSONListener = anyPort, anyPort, anyPort
	cfg.Console = settings.Console{Listener: anyPort, Auth: "local", OperatorTokenFile: token}
	return apigateway.New(cfg, apigateway.Deps{DB: db, Bus: c, Log: w.log, Registry: w.registry, Now: time.Now})
}

func (w *wiring) addPoet(ctx context.Context) error {
	db, err := w.open(ctx, contract.PoetService, "poet")
	if err != nil {
		return err
	}
	return w.retain(poet.New(poet.Config{Network: w.network, Listen: anyPort, Dir: filepath.Join(w.dir, "poet")},
		poet.Deps{DB: db, Log: w.log, Registry: w.registry}))
}

func (w *wiring) addPostWorker() error {
	disk := filepath.Join(w.dir, "post")
	c, err := w.connect(contract.PostWorkerService)
	if err := errors.Join(err, os.Mkdir(disk, 0o700)); err != nil {
		return err
	}
	return w.retain(postworker.New(postworker.Config{Network: w.network, Disks: []postworker.Disk{{Path: disk}}},
		postworker.Deps{Bus: c, Log: w.log, Registry: w.registry}))
}

func (w *wiring) addGPUWorker(ctx context.Context) error {
	dir := filepath.Join(w.dir, "certs")
	certs, _, e1 := mtls.NewPair(gpuworker.ServerName)
	cpu, e2 := provider.Devices([]uint32{provider.CPU}, 1)
	if err := errors.Join(e1, e2, certs.Write(dir)); err != nil {
		return err
	}
	return w.retain(gpuworker.Listen(ctx, gpuworker.ServerConfig{
		Address: anyPort, Certs: dir, Devices: cpu, Log: w.log, Registry: w.registry,
	}))
}
