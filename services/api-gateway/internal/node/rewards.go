package node

import (
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/pkg/wire"
)

// PaidReward describes a reward for an export.
func (n *Node) PaidReward(r *wire.Reward) *pb.PaidReward {
	return &pb.PaidReward{
		Time:     timestamppb.New(n.clock.Start(r.Layer)),
		Layer:    uint32(r.Layer),
		Epoch:    uint32(n.Network.Epoch(r.Layer)),
		Identity: r.SmesherID.String(),
		Coinbase: n.Text(r.Coinbase),
		Amount:   r.TotalReward,
		Subsidy:  r.LayerReward,
	}
}
