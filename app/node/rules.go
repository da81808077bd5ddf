package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/pkg/network"
)

// ErrUnknownRules ends a node whose network switches to a version of the rules that this release does not know. Its
// history then has nothing that was validated by the wrong rules, so a newer release continues it
// (docs/design/consensus.md).
var ErrUnknownRules = errors.New("this release does not support the network's rules")

// appliesRules reports whether a module validates and stores history. The other services go on, so that a gateway can
// still show why these have stopped.
func appliesRules(m module) bool {
	owners := []string{contract.ActivationService, contract.ConsensusService, contract.StateService}
	return slices.Contains(owners, m.name)
}

// meetsUnknownRules reports whether this process will have to stop for a switch.
func (n *Node) meetsUnknownRules() bool {
	_, isScheduled := n.cfg.Network.RuleVersions.FirstAbove(network.LatestRules)
	return isScheduled && slices.ContainsFunc(n.modules, appliesRules)
}

// checkRulesAreKnown returns ErrUnknownRules from the last layer before the switch on. That leaves the time for an
// orderly stop.
func (n *Node) checkRulesAreKnown() error {
	if !n.meetsUnknownRules() {
		return nil
	}
	params := &n.cfg.Network
	unknown, _ := params.RuleVersions.FirstAbove(network.LatestRules)
	nextLayer := params.Clock().LayerAt(n.cfg.Now()) + 1
	if params.Epoch(nextLayer) < unknown.Epoch {
		return nil
	}
	return fmt.Errorf("%w: version %d applies from epoch %d; upgrade Smeshery to continue with the same data",
		ErrUnknownRules, unknown.Version, unknown.Epoch)
}

// watchForUnknownRules fails the node before the switch. It polls the clock, because timers stand still while a machine
// is suspended.
func (n *Node) watchForUnknownRules(ctx context.Context) {
	for range actor.Every(ctx, time.Second) {
		if err := n.checkRulesAreKnown(); err != nil {
			n.fail(err)
			return
		}
	}
}
