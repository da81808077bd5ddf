package monitor

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/durationpb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/peer"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// ListPeers implements NodeService. It needs only gossip, so it also replies while Postgres is unavailable.
func (s Server) ListPeers(ctx context.Context, _ *pb.ListPeersRequest) (*pb.ListPeersResponse, error) {
	ctx, cancel := s.Monitor.node.Bound(ctx)
	defer cancel()
	resume := budget.Pause(ctx)
	host, err := bus.Request(ctx, s.Monitor.node.Bus, contract.Host(), contract.None{})
	resume()
	if err != nil {
		return nil, node.Failed(err)
	}
	return describeHost(&host, s.Monitor.node.Network.RuleVersions), nil
}

func describeHost(host *contract.HostReply, local network.RuleSchedule) *pb.ListPeersResponse {
	out := &pb.ListPeersResponse{RuleVersions: describeRuleVersions(local)}
	for i := range host.Peers {
		described := describePeer(&host.Peers[i], local)
		out.Peers = append(out.Peers, described)
		if described.Readiness == string(peer.Ready) {
			out.ReadyPeers++
		}
	}
	for _, address := range host.Known {
		out.Addresses = append(out.Addresses, address+"/p2p/"+host.ID)
	}
	slices.SortFunc(out.Peers, func(a, b *pb.Peer) int {
		return cmp.Or(cmp.Compare(b.Age.AsDuration(), a.Age.AsDuration()), cmp.Compare(a.Id, b.Id))
	})
	return out
}

func describeRuleVersions(schedule network.RuleSchedule) map[uint32]uint32 {
	versions := make(map[uint32]uint32, len(schedule))
	for _, next := range schedule {
		versions[uint32(next.Epoch)] = uint32(next.Version)
	}
	return versions
}

func describePeer(p *contract.HostPeer, local network.RuleSchedule) *pb.Peer {
	rules := peer.ParseRules(p.Rules)
	var oldest contract.HostConnection
	for _, connection := range p.Connections {
		if connection.Age >= oldest.Age {
			oldest = connection
		}
	}
	return &pb.Peer{
		Id:             p.ID,
		Address:        oldest.Address,
		Outbound:       oldest.Outbound,
		Age:            durationpb.New(oldest.Age),
		Tags:           p.Tags,
		BytesSent:      p.Traffic.Sent,
		BytesReceived:  p.Traffic.Received,
		Requests:       p.Client.Succeeded + p.Client.Failed,
		FailedRequests: p.Client.Failed,

		RuleVersions:      describeRuleVersions(rules.Schedule),
		LatestRuleVersion: uint32(rules.Latest),
		Readiness:         string(rules.ReadinessFor(local)),
	}
}
