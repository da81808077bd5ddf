package node

import (
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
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

func (n *Node) openBus() (err error) {
	if n.cfg.Joined != nil {
		return nil
	}
	if n.cfg.NATS.URL == "" {
		if err := n.startServer(); err != nil {
			return err
		}
	}
	if n.server == nil && len(n.cfg.Targets) > 0 {
		return nil // another process supervises the node
	}
	n.client, err = bus.Connect(n.cfg.bus(contract.SupervisorAccount, n.server), bus.Deps{Log: n.log})
	if err != nil {
		return n.cfg.flagError("--nats", n.cfg.NATS.URL, err)
	}
	return nil
}

// startServer starts an embedded NATS server.
func (n *Node) startServer() (err error) {
	n.removeOldStreams()
	n.server, err = bus.StartServer(bus.ServerConfig{Name: "smeshery", Log: n.log})
	return err
}

// removeOldStreams frees the space in which the embedded server of releases up to 0.4.0 has stored messages. The
// database is migrated by now, so those releases cannot start here again.
func (n *Node) removeOldStreams() {
	if n.cfg.DataDir == "" {
		return
	}
	dir := filepath.Join(n.cfg.DataDir, "nats")
	if err := os.RemoveAll(filepath.Join(dir, "jetstream")); err != nil {
		n.log.Warn("an unused directory could not be removed", "dir", dir, telemetry.KeyReason, err)
	}
	_ = os.Remove(dir) // it stays if it has anything else
}
