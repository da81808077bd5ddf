package gossip

import (
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
)

// lackedSwitch returns the switch of the rules that peers schedule and this node does not; zero if there is none.
// Without peers the last result stays, because a node that has missed a switch may lose its peers for that very reason.
func (s *Service) lackedSwitch() network.RuleSwitch {
	isReplica := func(p contract.HostPeer) bool { return s.isReplica(p.ID) }
	peers := slices.DeleteFunc(s.deps.Network.Describe().Peers, isReplica)
	if last := s.lacked.Load(); last != nil && len(peers) == 0 {
		return *last
	}
	lacked, _ := peer.LackedSwitch(s.cfg.Network.RuleVersions, slicesx.Map(peers, announcerOf))
	s.lacked.Store(&lacked)
	return lacked
}

func announcerOf(p *contract.HostPeer) peer.Announcer {
	return peer.Announcer{
		Schedule: peer.ParseRules(p.Rules).Schedule,
		Named:    slices.Contains(p.Tags, contract.PeerBootnode) || slices.Contains(p.Tags, contract.PeerDirect),
		Dialled:  slices.ContainsFunc(p.Connections, func(c contract.HostConnection) bool { return c.Outbound }),
	}
}
