package cli

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/node"
	"github.com/smeshery/smeshery/internal/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// stopTimeout is how long a graceful stop may take.
const stopTimeout = 4 * time.Second

// maxLog is the size in bytes from which on a log is rotated when a node starts.
const maxLog = 64 << 20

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
	return node.NewLog(f, cfg), path, f, nil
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
		{"smeshery.poet-listener", cfg.Smeshery.PoetListener},
		{"smeshery.poet-rpc-listener", cfg.Smeshery.PoetRPCListener},
		{"smeshery.metrics-listener", cfg.Smeshery.MetricsListener},
	}
	if !cfg.DefaultConsole() {
		listeners = append(listeners, listener{"smeshery.console-listener", cfg.Smeshery.ConsoleListener})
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

// runNode runs show until it returns, the node fails or ctx ends, then stops the node.
func runNode(ctx context.Context, n *node.Node, show func(ctx context.Context) error) error {
	running, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	defer func() {
		stopping, done := context.WithTimeout(context.WithoutCancel(ctx), stopTimeout)
		defer done()
		n.Stop(stopping)
	}()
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
