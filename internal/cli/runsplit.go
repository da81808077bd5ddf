package cli

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/cli/liveview"
	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/node"
	"github.com/smeshery/smeshery/internal/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/tools/split"
)

const runSplitText = `Usage: smeshery run-split [flags]

Runs the network of smeshery standalone with one process per service, and Postgres and
nats-server of the distribution's packages: two activation processes that share the
identities, two consensus and two state processes of which one is on standby, and one of
every other service. A process that exits is restarted. Ctrl-C stops all of them.

Flags are those of smeshery standalone. The processes serve metrics at consecutive ports,
starting with that of --metrics-listener (default 10100). Their logs are in logs/ of the data
directory.
`

// replicas returns the number of processes of a service.
func replicas(service string) int {
	switch service {
	case contract.ActivationService, contract.ConsensusService, contract.StateService:
		return 2
	}
	return 1
}

func runSplitCommand(e *env) *cobra.Command {
	return e.configured("run-split", "run it with one process per service", runSplitText, "standalone",
		func(ctx context.Context, cfg *config.Config) (int, error) { return prepareSplit(ctx, e, cfg) })
}

func prepareSplit(ctx context.Context, e *env, cfg *config.Config) (int, error) {
	if err := standaloneNetwork(cfg); err != nil {
		return exitError, err
	}
	var services []split.Service
	processes := 0
	for _, name := range node.Services() {
		services = append(services, split.Service{Name: name, Replicas: replicas(name)})
		processes += replicas(name)
	}
	metrics, err := metricsListeners(cfg, processes)
	if err != nil {
		return exitError, err
	}
	dir, err := datadir.Prepare(cfg, time.Now(), rand.Reader, checkStart, func(cfg *config.Config) error {
		return checkPorts(ctx, cfg, metrics...)
	})
	if err != nil {
		return exitError, err
	}
	defer dir.Close()
	dir.Config.Main.DataFolder = dir.Path
	if dir.Config.PoetListener() == "" {
		services = slices.DeleteFunc(services, func(s split.Service) bool { return s.Name == contract.PoetService })
	}
	return runSplit(ctx, e, dir, services, metrics)
}

func runSplit(ctx context.Context, e *env, dir *datadir.Dir, services []split.Service, metrics []string) (int, error) {
	log, logPath, file, err := openLog(dir.Config)
	if err != nil {
		return exitError, err
	}
	defer file.Close()
	nc, err := nodeConfig(dir.Config, log)
	if err != nil {
		return exitError, err
	}
	program, err := os.Executable()
	if err != nil {
		return exitError, err
	}
	if err := writeSplitConfig(dir); err != nil {
		return exitError, err
	}
	console, err := consoleAddress(ctx, &nc.Live.API.Console)
	if err != nil {
		return exitError, err
	}
	printNetwork(e, dir, &nc, logPath)
	first, others := metrics[0], len(metrics)-1
	s, err := split.Start(ctx, split.Config{
		Dir: dir.Path, Program: program, Services: services, Schemas: node.Schemas(), Log: log,
		ProcessArgs: func(name string) []string {
			next := metrics[0]
			metrics = metrics[1:]
			return append(postListeners(dir.Config, name), "--metrics-listener", next)
		},
		Prepare: func(ctx context.Context, url string) error { return node.Recover(ctx, &nc, url) },
		Args:    []string{"--config", dir.In(splitConfigFile), "--data-dir", dir.Path, "--console-listener=" + console},
		Notify:  func(format string, args ...any) { fmt.Fprintf(e.stderr, "smeshery run-split: "+format+"\n", args...) },
	})
	if err != nil {
		return exitError, err
	}
	defer s.Stop(context.WithoutCancel(ctx))
	showConsole(e, console)
	fmt.Fprintf(e.stdout, "metrics    http://%s/metrics and the next %d ports\n", first, others)
	fmt.Fprintf(e.stdout, "API        %s\nPoET       %s\nNATS       %s\ndatabase   %s\n", nc.Live.API.PublicListener, strings.Join(nc.Live.PoETs, ", "), s.NATS.URL, s.URL)
	showToken(e, &nc)
	w := liveview.NewWatcher(liveview.Config{
		DB: s.DB, Bus: s.Bus, Network: &nc.Network, Coinbase: dir.Coinbase,
		CoinbaseText: dir.Config.Smeshing.Coinbase, Now: time.Now,
	})
	running, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer context.AfterFunc(ctx, func() { cancel(nil) })()
	go func() {
		select {
		case <-s.Done():
			cancel(errors.New("the database exited"))
		case <-running.Done():
		}
	}()
	err = liveview.Show(running, w, e.screen())
	if cause := context.Cause(running); err == nil && ctx.Err() == nil && cause != nil {
		err = cause
	}
	fmt.Fprint(e.stdout, "\n", s.Table())
	return exitError * bit(err != nil), err
}

// postListeners returns flags that disable the listeners for post-services in all activation
// processes but the first: two processes cannot share an address, and the first one forwards
// proofs to the process that needs them.
func postListeners(cfg *config.Config, process string) []string {
	if !strings.HasPrefix(process, contract.ActivationService) || process == contract.ActivationService+"-1" {
		return nil
	}
	flags := []string{"--grpc-post-listener="}
	if tlsForPost(cfg) {
		flags = append(flags, "--grpc-tls-listener=")
	}
	return flags
}

// splitMetrics is the default address of the first process's metrics.
const splitMetrics = "127.0.0.1:10100"

// metricsListeners returns n addresses with consecutive ports.
func metricsListeners(cfg *config.Config, n int) ([]string, error) {
	first := splitMetrics
	if cfg.IsSet("smeshery.metrics-listener") {
		first = cfg.Smeshery.MetricsListener
	}
	host, text, err := net.SplitHostPort(first)
	if err != nil {
		return nil, fmt.Errorf("--metrics-listener: %w", err)
	}
	port, err := strconv.Atoi(text)
	if err != nil || port+n > 65536 {
		return nil, fmt.Errorf("--metrics-listener: expected a port with %d more after it, got %q", n, text)
	}
	out := make([]string, n)
	for i := range out {
		next := port
		if port != 0 { // 0 is any free port
			next += i
		}
		out[i] = net.JoinHostPort(host, strconv.Itoa(next))
	}
	return out, nil
}

// splitConfigFile is the configuration file for all processes.
const splitConfigFile = "split.json"

func writeSplitConfig(dir *datadir.Dir) error {
	raw, err := dir.Config.Export()
	if err != nil {
		return err
	}
	return atomicfile.Replace(dir.In(splitConfigFile), raw, 0o600)
}
