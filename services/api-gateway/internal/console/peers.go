package console

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
)

type peersView struct {
	contract.HostReply
	// Schedule has the switches of the rules in this node's settings.
	Schedule network.RuleSchedule
}

func (c *Console) peers(ctx context.Context, _ *request) (any, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	host, err := bus.Request(ctx, c.Node.Bus, contract.Host(), contract.None{})
	slices.SortFunc(host.Peers, func(a, b contract.HostPeer) int { return cmp.Compare(a.ID, b.ID) })
	return peersView{HostReply: host, Schedule: c.Node.Network.RuleVersions}, err
}

// Readiness returns whether a peer with this announcement will follow the schedule.
func (v peersView) Readiness(rules string) peer.Readiness {
	return peer.ParseRules(rules).ReadinessFor(v.Schedule)
}

// ReadyPeers returns the number of peers that will follow the schedule.
func (v peersView) ReadyPeers() (count int) {
	for i := range v.Peers {
		if v.Readiness(v.Peers[i].Rules) == peer.Ready {
			count++
		}
	}
	return count
}
