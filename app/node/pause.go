package node

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/smeshery/smeshery/app/node/recovery"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrPaused ends a standalone node that must be started again, for example because its machine was suspended for days.
// Services read the effective genesis only when they start.
var ErrPaused = errors.New("the network's last layer is far from the clock")

// isWholeNetwork reports whether no other process shares this node's history. The setting alone does not show that,
// because an external database may belong to any network. A data directory records whether its network has peers.
func (n *Node) isWholeNetwork() bool {
	isStandalone := n.cfg.Settings != nil && n.cfg.Settings.Main.Standalone
	return isStandalone && n.database != nil && len(n.cfg.Targets) == 0
}

// skipPause restarts a standalone network at the current time, if it has missed too many layers
// (docs/design/consensus.md).
func (n *Node) skipPause(ctx context.Context) error {
	restart, needed, err := recovery.PlanRestart(ctx, n.reader, &n.cfg.Network, n.cfg.Now())
	if err != nil || !needed {
		return err
	}
	if err := restart.Apply(ctx, n.cfg.AdminURL, &n.cfg.Network); err != nil {
		return fmt.Errorf("restart the network at layer %d: %w", restart.First, err)
	}
	n.cfg.Network.Restored = restart.First
	n.log.Info("standalone network restarted; missed layers skipped", telemetry.KeyLayer, restart.First)
	return nil
}

// watchForPause fails the node when skipPause has something to do. It checks that once in each epoch. It polls the
// clock, because timers stand still while a machine is suspended.
func (n *Node) watchForPause(ctx context.Context) {
	var checked wire.EpochID
	for range actor.Every(ctx, time.Second) {
		now := n.cfg.Now()
		epoch := n.cfg.Network.Epoch(n.cfg.Network.Clock().LayerAt(now))
		if epoch == checked {
			continue
		}
		_, needed, err := recovery.PlanRestart(ctx, n.reader, &n.cfg.Network, now)
		if err != nil {
			continue // monitorDatabase reports an outage
		}
		if needed {
			n.fail(ErrPaused)
			return
		}
		checked = epoch
	}
}
