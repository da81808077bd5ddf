package cli

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/node"
	"github.com/smeshery/smeshery/internal/node/datadir"
	"github.com/smeshery/smeshery/internal/node/recovery"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
	"github.com/smeshery/smeshery/services/consensus"
)

// stopTimeout is how long a graceful stop may take.
const stopTimeout = 4 * time.Second

// nodeConfig returns the configuration of a live node.
func nodeConfig(cfg *config.Config, log *slog.Logger) (node.Config, error) {
	params, err := cfg.Params()
	if err != nil {
		return node.Config{}, err
	}
	var coinbase wire.Address
	if text := cfg.Smeshing.Coinbase; text != "" {
		if coinbase, err = address.Parse(params.HRP, text); err != nil {
			return node.Config{}, fmt.Errorf("--coinbase: %w", err)
		}
	}
	dir := cfg.Main.DataFolder
	seed, err := seedOf(cfg, dir)
	if err != nil {
		return node.Config{}, err
	}
	api, err := apiOf(cfg, dir)
	if err != nil {
		return node.Config{}, err
	}
	identities, poetDir, postDir := node.Directories(dir)
	if cfg.IsSet("smeshing.smeshing-opts.smeshing-opts-datadir") {
		postDir = cfg.Smeshing.Opts.DataDir
	}
	if postDir, err = filepath.Abs(postDir); err != nil {
		return node.Config{}, fmt.Errorf("--post-dir: %w", err)
	}
	build := version.Get()
	return node.Config{
		DataDir: dir, DatabaseURL: cfg.Smeshery.Database, AdminURL: cfg.Smeshery.DatabaseAdmin,
		NATS: bus.Config{
			URL: cfg.Smeshery.NATS, Credentials: cfg.Smeshery.NATSCredentials, Replicas: cfg.Smeshery.NATSReplicas,
			RootCAs: cfg.Smeshery.NATSTLSCACert, CertFile: cfg.Smeshery.NATSTLSCert, KeyFile: cfg.Smeshery.NATSTLSKey,
		},
		Targets: config.Unique(cfg.Smeshery.Targets), Network: params, Now: time.Now, Seed: seed, Log: log, LeaseTTL: cfg.Smeshery.LeaseTTL,
		Recovery: recovery.Config{
			URI: cfg.Recovery.URI, Layer: wire.LayerID(cfg.Recovery.Layer),
			PreserveOwn: cfg.Recovery.PreserveOwnATX,
		},
		Live: &node.Live{
			Standalone: cfg.Main.Standalone, Peers: peersOf(cfg, params), Sync: syncOf(&cfg.Syncer, params), Bootstrap: bootstrapOf(cfg),
			Prune:   consensus.PruneConfig{Interval: cfg.Main.DBPruneInterval, ActiveSetsFrom: wire.EpochID(cfg.Main.PruneActiveSetsFrom)},
			Replica: cfg.Smeshery.Name, Identities: identities, Coinbase: coinbase,
			Smeshing: smeshingOf(cfg, identities), Worker: workerOf(cfg), LightPow: cfg.Smeshing.ProvingOpts.RandomXMode == "light",
			Verifiers: verifiersOf(cfg), MinVerifiers: cfg.Smeshing.VerifyingOpts.MinWorkers, SkipPosts: cfg.Smeshing.VerifyingOpts.Disable,
			PoETs: cfg.PoetURLs(), PoetListen: cfg.PoetListener(), PoetRPC: cfg.Smeshery.PoetRPCListener, PoetDir: poetDir, PostDir: postDir,
			PoetPowDifficulty: cfg.Smeshery.PoetPowDifficulty, PoetRegistrations: cfg.Smeshery.PoetRegistrations,
			Admission:    admissionLimits(cfg),
			PostServices: postServices(cfg), API: api, Admin: adminListener(cfg), Profiles: cfg.Main.PprofServer, Version: build.Version, Build: build.Commit,
		},
	}, nil
}

// seedOf returns the directory's seed, which is persistent, if the process runs activation.
func seedOf(cfg *config.Config, dir string) ([]byte, error) {
	if !runs(cfg, contract.ActivationService) {
		return nil, nil
	}
	return datadir.Seed(dir, rand.Reader)
}

// runs reports whether this process runs a service.
func runs(cfg *config.Config, service string) bool {
	targets := cfg.Smeshery.Targets
	return len(targets) == 0 || slices.Contains(targets, service)
}

// apiOf returns apiConfig with the token of the private API, which all gateways that use the
// directory share.
func apiOf(cfg *config.Config, dir string) (api apigateway.Config, err error) {
	api = apiConfig(cfg)
	if runs(cfg, contract.APIService) && api.NeedsToken() {
		api.TokenFile = filepath.Join(dir, datadir.TokenFile)
		api.Token, err = datadir.Token(dir, rand.Reader)
	}
	if c := &api.Console; err == nil && runs(cfg, contract.APIService) && c.NeedsToken() && c.OperatorTokenFile == "" {
		c.OperatorTokenFile = filepath.Join(dir, datadir.TokenFile)
		_, err = datadir.Token(dir, rand.Reader)
	}
	return api, err
}

// postServices configures the listeners for post-services. The one with TLS belongs to the
// API instead if its services do not include "post".
func postServices(cfg *config.Config) activation.PostServices {
	out := activation.PostServices{Plain: cfg.API.PostListener, Admission: admissionLimits(cfg)}
	if tlsForPost(cfg) {
		out.TLS, out.CAFile = cfg.API.TLSListener, cfg.API.TLSCACert
		out.CertFile, out.KeyFile = cfg.API.TLSCert, cfg.API.TLSKey
	}
	return out
}

// admissionLimits returns the limits of each public listener.
func admissionLimits(cfg *config.Config) connlimit.Limits {
	l := connlimit.DefaultLimits()
	l.Connections, l.PerAddress = cfg.Smeshery.Connections, cfg.Smeshery.ConnectionsPerAddress
	l.Request = cfg.Smeshery.RequestTimeout
	return l
}

// tlsForPost reports whether the listener with TLS is for post-services.
func tlsForPost(cfg *config.Config) bool {
	return !cfg.IsSet("api.grpc-tls-services") || slices.Contains(cfg.API.TLSServices, "post")
}

func apiConfig(cfg *config.Config) apigateway.Config {
	api := apigateway.DefaultConfig()
	api.PublicListener, api.PrivateListener, api.TLSListener, api.JSONListener = cfg.API.PublicListener, cfg.API.PrivateListener, cfg.API.TLSListener, cfg.API.JSONListener
	api.TLSCA, api.TLSCert, api.TLSKey = cfg.API.TLSCACert, cfg.API.TLSCert, cfg.API.TLSKey
	api.PrivateAuth, api.PrivateCA = cfg.Smeshery.PrivateAPIAuth, cfg.Smeshery.PrivateAPICACert
	for _, l := range []struct {
		path     string
		from, to *[]string
	}{
		{"api.publicservices", &cfg.API.PublicServices, &api.PublicServices}, {"api.privateservices", &cfg.API.PrivateServices, &api.PrivateServices},
		{"api.grpc-tls-services", &cfg.API.TLSServices, &api.TLSServices}, {"api.grpc-cors-allowed-origins", &cfg.API.CORSAllowedOrigins, &api.CORSOrigins},
	} {
		// The gateway's defaults include services that go-spacemesh does not have.
		if cfg.IsSet(l.path) {
			*l.to = config.Unique(*l.from)
		}
	}
	if tlsForPost(cfg) {
		api.TLSListener = ""
	}
	api.ReceiveSize, api.SendSize = cfg.API.RecvMsgSize, cfg.API.SendMsgSize
	api.Admission = admissionLimits(cfg)
	api.PublicReceiveSize, api.Budget = cfg.Smeshery.APIRequestBytes, apiBudget(cfg)
	api.SmesherStreamInterval = cfg.API.SmesherStreamInterval
	api.Data.Throttle = cfg.Smeshing.Opts.Throttle
	api.CheckpointDir = filepath.Join(cfg.Main.DataFolder, "checkpoint")
	api.Console = consoleConfig(cfg)
	return api
}

// apiBudget returns the limits for all calls of the public API together.
func apiBudget(cfg *config.Config) apigateway.Budget {
	b := apigateway.DefaultConfig().Budget
	if n := cfg.Smeshery.APICores; n > 0 {
		b.Cores = n
	}
	b.Requests, b.Answers = int64(cfg.Smeshery.APIRequestsBytes), int64(cfg.Smeshery.APIAnswersBytes)
	b.Streams, b.IDs = int64(cfg.Smeshery.APIStreams), int64(cfg.Smeshery.APIStreamIDs)
	return b
}

// adminListener returns the address of the admin server: that of go-spacemesh's metrics if
// they are enabled in its way.
func adminListener(cfg *config.Config) string {
	if cfg.Main.Metrics && !cfg.IsSet("smeshery.metrics-listener") {
		return fmt.Sprintf("0.0.0.0:%d", cfg.Main.MetricsPort)
	}
	return cfg.Smeshery.MetricsListener
}

// maxLog is the size in bytes from which on a log is rotated when a node starts.
const maxLog = 64 << 20

// checkStart validates a complete configuration, for every start and for config check.
func checkStart(cfg *config.Config) error {
	if err := cfg.Check(); err != nil {
		return err
	}
	if _, err := cfg.Params(); err != nil {
		return err
	}
	for _, name := range cfg.Smeshery.Targets {
		if !slices.Contains(node.Services(), name) {
			return config.Problems{{Path: "smeshery.targets", Text: fmt.Sprintf("unknown service %q, expected one of %s", name, strings.Join(node.Services(), ", "))}}
		}
	}
	api := apiConfig(cfg)
	if err := api.Validate(); err != nil {
		return fmt.Errorf("section api: %w", err)
	}
	return nil
}

// openLog opens the log file of a node and returns its logger.
func openLog(cfg *config.Config) (log *slog.Logger, path string, file io.Closer, err error) {
	path = cmp.Or(cfg.Smeshery.LogFile, filepath.Join(cfg.Main.DataFolder, datadir.LogFile))
	if st, err := os.Stat(path); err == nil && st.Size() > maxLog {
		_ = os.Rename(path, path+".1")
	}
	f, err := os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, "", nil, fmt.Errorf("--log-file: %w", err)
	}
	return newLog(f, cfg), path, f, nil
}

func newLog(w io.Writer, cfg *config.Config) *slog.Logger {
	settings := telemetry.DefaultLogConfig()
	if cfg.Logging.LogEncoder == "json" {
		settings.Format = "json"
	}
	settings.Modules = node.LogModules()
	settings.Level, _ = telemetry.ParseLevel(cfg.Smeshery.LogLevel) // it is valid: see Check
	log := telemetry.NewLogger(w, settings)
	levels := telemetry.LevelsOf(log)
	for _, m := range cfg.LogLevels() {
		if err := levels.Set(m.Module, m.Level); err != nil {
			log.Error("log level ignored", telemetry.KeyErr, err)
		}
	}
	return log
}

// checkPorts returns Problems for addresses on which another process listens.
func checkPorts(ctx context.Context, cfg *config.Config) error {
	var found config.Problems
	listeners := []struct{ path, address string }{
		{"api.grpc-public-listener", cfg.API.PublicListener},
		{"api.grpc-private-listener", cfg.API.PrivateListener},
		{"api.grpc-tls-listener", cfg.API.TLSListener},
		{"api.grpc-json-listener", cfg.API.JSONListener},
		{"smeshery.poet-listener", cfg.PoetListener()},
		{"smeshery.poet-rpc-listener", cfg.Smeshery.PoetRPCListener},
		{"smeshery.metrics-listener", adminListener(cfg)},
	}
	if c := consoleConfig(cfg); !c.AnyPort {
		listeners = append(listeners, struct{ path, address string }{consoleListener, c.Listener})
	}
	var open []net.Listener
	defer func() {
		for _, l := range open {
			_ = l.Close()
		}
	}()
	for _, w := range listeners {
		if w.address == "" {
			continue
		}
		l, err := new(net.ListenConfig).Listen(ctx, "tcp", w.address)
		if err != nil {
			found = append(found, config.Problem{Path: w.path, Text: fmt.Sprintf("cannot listen: %v; use another address", err)})
			continue
		}
		open = append(open, l)
	}
	if len(found) > 0 {
		return found
	}
	return nil
}

// runNode runs show until it returns, the node fails or ctx ends, then stops the node.
func runNode(ctx context.Context, n *node.Node, show func(ctx context.Context) error) error {
	running, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	shown, failed := make(chan struct{}), error(nil)
	go func() {
		defer close(shown)
		failed = show(running)
	}()
	var err error
	select {
	case <-ctx.Done():
	case <-n.Failed():
		err = n.Err()
	case <-shown:
		err = failed
	}
	cancel(err)
	<-shown
	stopping, done := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
	defer done()
	n.Stop(stopping)
	return err
}
