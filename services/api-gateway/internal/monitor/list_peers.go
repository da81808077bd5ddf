package monitor

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/types/known/durationpb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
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
	return describeHost(&host), nil
}

func describeHost(host *contract.HostReply) *pb.ListPeersResponse {
	out := &pb.ListPeersResponse{Peers: slicesx.Map(host.Peers, describePeer)}
	for _, address := range host.Known {
		out.Addresses = append(out.Addresses, address+"/p2p/"+host.ID)
	}
	slices.SortFunc(out.Peers, func(a, b *pb.Peer) int {
		return cmp.Or(cmp.Compare(b.Age.AsDuration(), a.Age.AsDuration()), cmp.Compare(a.Id, b.Id))
	})
	return out
}

func describePeer(p *contract.HostPeer) *pb.Peer {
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
	}
}
