package v1

import (
	"context"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// LayerStream sends a complete layer at each change of its status.
func (s *meshService) LayerStream(
	_ *pb.LayerStreamRequest, stream grpc.ServerStreamingServer[pb.LayerStreamResponse],
) error {
	sub := s.Live.Subscribe(live.BufferV1, nil, live.KindLayers)
	// go-spacemesh ends a slow client of this stream with the text for accounts, so we do too.
	events := feed[live.Layer]{Subscription: sub, overflow: overflows[live.KindAccounts]}
	return events.follow(stream, func(e live.Layer) error {
		layers := numberedLayers(e.Layer, e.Layer)
		if err := s.addHashesAndBlocks(stream.Context(), layers); err != nil {
			return err
		}
		layers[0].Status = pb.Layer_LayerStatus(e.Status)
		return stream.Send(&pb.LayerStreamResponse{Layer: layers[0]})
	})
}

// EpochStream sends the ids of an epoch's ATXs, without the ATXs of malicious identities.
func (s *meshService) EpochStream(
	in *pb.EpochStreamRequest, stream grpc.ServerStreamingServer[pb.EpochStreamResponse],
) error {
	var after []byte
	for {
		end := budget.Turn(stream.Context())
		ids, err := activation.HonestIDs(stream.Context(), s.Node.DB, wire.EpochID(in.GetEpoch()), after, idPage)
		end()
		if err != nil {
			return node.Failed(err)
		}
		for i := range ids {
			if err := stream.Send(&pb.EpochStreamResponse{Id: &pb.ActivationId{Id: ids[i][:]}}); err != nil {
				return err
			}
		}
		if len(ids) < idPage {
			return nil
		}
		after = ids[len(ids)-1][:]
	}
}

// idPage is how many ids are read at a time.
const idPage = 5000

// proofPage is how many proofs are read at a time.
const proofPage = 200

// MalfeasanceStream sends all malfeasance proofs, and then new ones.
func (s *meshService) MalfeasanceStream(
	in *pb.MalfeasanceStreamRequest, stream grpc.ServerStreamingServer[pb.MalfeasanceStreamResponse],
) error {
	sub := s.Live.Subscribe(live.BufferV1, nil, live.KindMalfeasance)
	send := func(id wire.NodeID, proof []byte) error {
		return stream.Send(&pb.MalfeasanceStreamResponse{Proof: evidence(id, proof, in.GetIncludeProof())})
	}
	past := func() error { return s.eachProof(stream.Context(), send) }
	events := feed[live.Malfeasance]{Subscription: sub, sendHeader: true, sendPast: past}
	return events.follow(stream, func(e live.Malfeasance) error {
		return send(e.Node, e.Proof)
	})
}

// eachProof calls f with each stored proof, in order of arrival.
func (a *api) eachProof(ctx context.Context, f func(wire.NodeID, []byte) error) error {
	seq := int64(-1)
	for {
		end := budget.Turn(ctx)
		proofs, err := activation.ProofsAfter(ctx, a.Node.DB, seq, proofPage)
		end()
		if err != nil {
			return node.Failed(err)
		}
		for i := range proofs {
			if err := f(proofs[i].Node, proofs[i].Proof); err != nil {
				return err
			}
			seq = proofs[i].Seq
		}
		if len(proofs) < proofPage {
			return nil
		}
	}
}

// AccountMeshDataStream sends an account's new transactions, and ATXs with it as
// coinbase.
func (s *meshService) AccountMeshDataStream(
	in *pb.AccountMeshDataStreamRequest, stream grpc.ServerStreamingServer[pb.AccountMeshDataStreamResponse],
) error {
	account, err := s.meshFilter(in.GetFilter(), "in.Filter.AccountId.Address")
	if err != nil {
		return err
	}
	var kinds []live.Kind
	flags := in.GetFilter().GetAccountMeshDataFlags()
	if flags&uint32(pb.AccountMeshDataFlag_ACCOUNT_MESH_DATA_FLAG_TRANSACTIONS) != 0 {
		kinds = append(kinds, live.KindTransactions)
	}
	if flags&uint32(pb.AccountMeshDataFlag_ACCOUNT_MESH_DATA_FLAG_ACTIVATIONS) != 0 {
		kinds = append(kinds, live.KindActivations)
	}
	sub := s.Live.Subscribe(live.BufferV1, meshMatch(account), kinds...)
	return feed[live.Event]{Subscription: sub}.follow(stream, func(e live.Event) error {
		return each(s.meshData(account, e), func(d *pb.AccountMeshData) error {
			return stream.Send(&pb.AccountMeshDataStreamResponse{Datum: d})
		})
	})
}

// meshMatch selects the events of an account.
func meshMatch(account wire.Address) func(live.Event) bool {
	return func(e live.Event) bool {
		switch e := e.(type) {
		case live.Activation:
			return e.ATX.Coinbase == account
		case live.Transactions:
			for i := range e.Transactions {
				if h := e.Transactions[i].Header; h != nil && h.Principal == account {
					return true
				}
			}
		}
		return false
	}
}

// meshData returns the messages for an event that meshMatch has selected: its ATX, or the transactions of the account.
func (s *meshService) meshData(account wire.Address, e live.Event) []*pb.AccountMeshData {
	switch e := e.(type) {
	case live.Activation:
		return []*pb.AccountMeshData{{Datum: &pb.AccountMeshData_Activation{Activation: s.activation(&e.ATX)}}}
	case live.Transactions:
		var out []*pb.AccountMeshData
		for i := range e.Transactions {
			if h := e.Transactions[i].Header; h != nil && h.Principal == account {
				out = append(out, &pb.AccountMeshData{Datum: &pb.AccountMeshData_MeshTransaction{
					MeshTransaction: &pb.MeshTransaction{Transaction: s.transaction(&e.Transactions[i])},
				}})
			}
		}
		return out
	}
	return nil
}
