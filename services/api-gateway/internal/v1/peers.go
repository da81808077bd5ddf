package v1

import (
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/protobuf/types/known/durationpb"

	"github.com/smeshery/smeshery/internal/contract"
)

var natTypes = map[contract.NATType]pb.NetworkInfoResponse_NATType{
	contract.NATCone: pb.NetworkInfoResponse_Cone, contract.NATSymmetric: pb.NetworkInfoResponse_Symmetric,
}

var reachabilities = map[contract.Reachability]pb.NetworkInfoResponse_Reachability{
	contract.Public: pb.NetworkInfoResponse_Public, contract.Private: pb.NetworkInfoResponse_Private,
}

// networkInfo converts the description of the host.
func networkInfo(host *contract.HostReply) *pb.NetworkInfoResponse {
	out := &pb.NetworkInfoResponse{
		Id: host.ID, ListenAddresses: host.Listen, KnownAddresses: host.Known,
		NatTypeUdp: natTypes[host.NATUDP], NatTypeTcp: natTypes[host.NATTCP],
		Reachability: reachabilities[host.Reachability], DhtServerEnabled: host.DHTServer,
		Stats: make(map[string]*pb.DataStats, len(host.Traffic)),
	}
	for protocol, t := range host.Traffic {
		out.Stats[protocol] = &pb.DataStats{
			BytesSent: t.Sent, BytesReceived: t.Received, SendRate: rates(t.SendRate), RecvRate: rates(t.ReceiveRate),
		}
	}
	return out
}

// rates returns nothing if both are 0 (spec 09 §6.5).
func rates(r contract.Rates) []uint64 {
	if r == (contract.Rates{}) {
		return nil
	}
	return []uint64{r.Short, r.Long}
}

func peerInfo(p *contract.HostPeer) *pb.PeerInfo {
	out := &pb.PeerInfo{
		Id: p.ID, Tags: p.Tags, ClientStats: requestStats(p.Client), ServerStats: requestStats(p.Server),
		BytesSent: p.Traffic.Sent, BytesReceived: p.Traffic.Received,
		SendRate: rates(p.Traffic.SendRate), RecvRate: rates(p.Traffic.ReceiveRate),
	}
	for _, c := range p.Connections {
		out.Connections = append(out.Connections, &pb.ConnectionInfo{
			Address: c.Address, Uptime: durationpb.New(c.Age), Outbound: c.Outbound, Kind: connectionKind(c),
		})
	}
	return out
}

func connectionKind(c contract.HostConnection) pb.ConnectionInfo_Kind {
	inbound := pb.ConnectionInfo_Inbound
	outbound := pb.ConnectionInfo_Outbound
	switch {
	case c.Relayed:
		inbound = pb.ConnectionInfo_RelayInbound
		outbound = pb.ConnectionInfo_RelayOutbound
	case c.Punched:
		inbound = pb.ConnectionInfo_HPInbound
		outbound = pb.ConnectionInfo_HPOutbound
	}
	if c.Outbound {
		return outbound
	}
	return inbound
}

// requestStats returns nil if there were no requests.
func requestStats(s contract.RequestStats) *pb.PeerRequestStats {
	n := s.Succeeded + s.Failed
	if n == 0 {
		return nil
	}
	return &pb.PeerRequestStats{
		SuccessCount: s.Succeeded, FailureCount: s.Failed, Latency: durationpb.New(s.Took / time.Duration(n)),
	}
}
