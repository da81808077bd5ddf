package node

import (
	"context"

	"github.com/coreos/go-systemd/v22/daemon"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

// feedsPerTimeout leaves room for checks that fail only for a moment, as just after an outage of Postgres.
const feedsPerTimeout = 6

// feedWatchdog tells systemd again and again that the node is alive, until ctx ends. When that stops, systemd aborts
// the process, which then prints where its goroutines hang, and starts it again. It does nothing unless the unit has
// WatchdogSec.
func (n *Node) feedWatchdog(ctx context.Context) {
	const unsetEnvironment = false // each message reads the address of the socket again
	timeout, err := daemon.SdWatchdogEnabled(unsetEnvironment)
	if err != nil {
		n.log.Warn("systemd's watchdog ignored", telemetry.KeyErr, err)
	}
	if timeout == 0 {
		return
	}
	for range actor.Every(ctx, timeout/feedsPerTimeout) {
		if err := n.alive(); err != nil {
			n.log.Error("work hangs; systemd will restart the node", telemetry.KeyErr, err)
		} else if _, err := daemon.SdNotify(unsetEnvironment, daemon.SdNotifyWatchdog); err != nil {
			n.log.Warn("notifying systemd's watchdog failed", telemetry.KeyErr, err)
		}
	}
}
