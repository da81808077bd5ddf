package runcmd

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/logfile"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// databaseStopTimeout is how long the clean shutdown of a private Postgres may take.
const databaseStopTimeout = 4 * time.Second

// openLog opens the log file of a node and returns its logger.
func openLog(cfg *config.Config) (log *slog.Logger, path string, closeLog func(), err error) {
	path = cmp.Or(cfg.Smeshery.LogFile, filepath.Join(cfg.Main.DataFolder, datadir.LogFile))
	f, err := logfile.Open(path, logfile.Node)
	if err != nil {
		return nil, "", nil, fmt.Errorf("--log-file: %w", err)
	}
	out := telemetry.NewOutput(f)
	closeLog = func() {
		// A file whose disk hangs cannot be closed either. The end of the process closes it then.
		if out.Flush() {
			_ = f.Close()
		}
	}
	return node.NewLog(out, cfg), path, closeLog, nil
}

// checkPorts returns Problems for addresses on which another process listens.
func checkPorts(ctx context.Context, cfg *config.Config) error {
	var found config.Problems
	type listener struct{ path, address string }
	listeners := []listener{
		{"api.grpc-public-listener", cfg.API.PublicListener},
		{"api.grpc-private-listener", cfg.API.PrivateListener},
		{"api.grpc-tls-listener", cfg.API.TLSListener},
		{"api.grpc-json-listener", cfg.API.JSONListener},
		{"smeshery.poet-listener", cfg.Smeshery.PoET.Listen},
		{"smeshery.poet-rpc-listener", cfg.Smeshery.PoET.ListenRPC},
		{"smeshery.poet-config-listener", cfg.Smeshery.PoET.ListenConfig},
		{"smeshery.bootstrap-listener", cfg.Smeshery.BootstrapListener},
		{"smeshery.worker-listener", cfg.Smeshery.WorkerListener},
		{"smeshery.metrics-listener", cfg.Smeshery.MetricsListener},
	}
	if !cfg.DefaultConsole() {
		listeners = append(listeners, listener{"smeshery.console-listener", cfg.Smeshery.Console.Listener})
	}
	// The listeners stay open until the end, so that two settings with the same address are noticed too.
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
			found = append(found, config.Problem{
				Path: w.path, Text: fmt.Sprintf("cannot listen: %v; use another address", err),
			})
			continue
		}
		open = append(open, l)
	}
	if len(found) > 0 {
		return found
	}
	return nil
}

// startFailed returns the result of a command whose node did not start. A stop during the start is no failure, whatever
// error it has caused in a connection or a child process.
func startFailed(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil //nolint:nilerr // the stop was requested
	}
	return err
}

// runNode runs show until it returns, the node fails or ctx ends, then stops the node.
func runNode(ctx context.Context, n *node.Node, show func(ctx context.Context) error) error {
	running, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer n.Stop(context.WithoutCancel(ctx))
	var view actor.Group
	view.Go(func() error {
		defer cancel(nil)
		return show(running)
	})
	select {
	case <-running.Done():
	case <-n.Failed():
		cancel(n.Err())
		view.Join()
		return n.Err()
	}
	if err := view.Wait(); ctx.Err() == nil {
		return err
	}
	return nil
}

// logWarnings is like warn, for a process with a log.
func logWarnings(log *slog.Logger, warnings []string) {
	for _, text := range warnings {
		log.Warn("machine check found a restriction", "detail", text)
	}
}
