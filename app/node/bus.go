package node

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// bus returns the NATS configuration of a service or the supervisor.
func (c *Config) bus(service string, embedded *bus.Server) bus.Config {
	cfg := c.NATS
	cfg.Service = service
	cfg.Server = embedded
	// The gateway replies at once, and reports what is starting.
	mayWaitForOthers := service != contract.APIService && service != contract.SupervisorAccount
	if c.Settings != nil && mayWaitForOthers {
		cfg.Startup = startup
	}
	return cfg
}

func (n *Node) openBus(ctx context.Context) (err error) {
	if n.cfg.Joined != nil {
		return nil
	}
	if n.cfg.NATS.URL == "" {
		if err := n.startServer(); err != nil {
			return err
		}
	}
	if n.server == nil && len(n.cfg.Targets) > 0 {
		return nil // another process supervises the node, and activation makes the streams
	}
	n.client, err = bus.Connect(n.cfg.bus(contract.SupervisorAccount, n.server), bus.Deps{Log: n.log})
	if err != nil {
		return n.cfg.flagError("--nats", n.cfg.NATS.URL, err)
	}
	return bus.EnsureStreams(ctx, n.client)
}

// startServer starts an embedded NATS server. A live node keeps its streams, so that
// clients can resume reading events. Otherwise they are removed: the database has all of it.
func (n *Node) startServer() (err error) {
	streams := ""
	isLive := n.cfg.Settings != nil
	usesDataDir := n.cfg.DatabaseURL == "" || isLive
	if n.cfg.DataDir != "" && usesDataDir {
		streams = filepath.Join(n.cfg.DataDir, "nats")
	}
	if streams != "" && !isLive {
		if err := os.RemoveAll(streams); err != nil {
			return fmt.Errorf("removing streams of the last run: %w", err)
		}
	}
	n.server, err = bus.StartServer(bus.ServerConfig{
		Name: "smeshery", StoreDir: streams, Log: n.log,
	})
	if bus.NoSpaceForStreams(err) {
		err = fmt.Errorf("not enough disk space for streams in %s; at least 1.2 GiB must be free: %w",
			n.cfg.DataDir, err)
	}
	return err
}
