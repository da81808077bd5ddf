package v1

import (
	"context"
	"errors"
	"fmt"
	"slices"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// debugService implements spec 09 §6.6.
type debugService struct {
	pb.UnimplementedDebugServiceServer
	*api
}

// minAccountSize is the smallest size of an account in a response, in bytes.
const minAccountSize = 50

// Accounts lists all accounts as of a layer; 0 is the latest.
func (s *debugService) Accounts(ctx context.Context, in *pb.AccountsRequest) (*pb.AccountsResponse, error) {
	at := state.Latest
	if in.GetLayer() != 0 {
		at = wire.LayerID(in.GetLayer())
	}
	most := s.SendSize / minAccountSize
	accounts, err := state.AllAccountsAt(ctx, s.Node.DB, at, most+1)
	if err != nil || len(accounts) == 0 {
		return nil, internal("error fetching accounts state")
	}
	if len(accounts) > most {
		return nil, s.tooLarge()
	}
	out := &pb.AccountsResponse{AccountWrapper: make([]*pb.Account, len(accounts))}
	for i := range accounts {
		out.AccountWrapper[i] = &pb.Account{
			AccountId:    s.account(accounts[i].Address),
			StateCurrent: &pb.AccountState{Counter: accounts[i].NextNonce, Balance: amount(accounts[i].Balance)},
		}
	}
	return out, nil
}

// NetworkInfo returns the node's addresses and connections.
func (s *debugService) NetworkInfo(ctx context.Context, _ *emptypb.Empty) (*pb.NetworkInfoResponse, error) {
	info, err := s.Network.Info(ctx)
	if err != nil {
		return nil, node.Failed(err)
	}
	slices.Sort(info.ListenAddresses)
	slices.Sort(info.KnownAddresses)
	return info, nil
}

// activationIDSize is the size of an id in a response, in bytes.
const activationIDSize = 36

// ActiveSet returns the active set of an epoch.
func (s *debugService) ActiveSet(ctx context.Context, in *pb.ActiveSetRequest) (*pb.ActiveSetResponse, error) {
	set, err := s.Network.ActiveSet(ctx, wire.EpochID(in.GetEpoch()), s.SendSize/activationIDSize)
	if errors.Is(err, consensus.ErrActiveSetTooLarge) {
		return nil, s.tooLarge()
	}
	if err != nil {
		return nil, internal(fmt.Sprintf("active set for epoch %d: %v", in.GetEpoch(), err))
	}
	out := &pb.ActiveSetResponse{}
	for i := range set {
		out.Ids = append(out.Ids, &pb.ActivationId{Id: set[i][:]})
	}
	return out, nil
}

// ProposalsStream sends the proposals of local identities.
func (s *debugService) ProposalsStream(_ *emptypb.Empty, stream grpc.ServerStreamingServer[pb.Proposal]) error {
	sub := s.Live.Subscribe(live.BufferV1, nil, live.KindProposals)
	return feed[live.Proposal]{Subscription: sub, sendHeader: true}.follow(stream, func(e live.Proposal) error {
		return stream.Send(s.proposal(e))
	})
}

// proposal converts a proposal. Ids of ballots and proposals are padded with zeros to 32
// bytes.
func (s *debugService) proposal(e live.Proposal) *pb.Proposal {
	id := wire.Pad32(e.ID)
	out := &pb.Proposal{
		Id: id[:], Epoch: &pb.EpochNumber{Number: uint32(s.Node.Network.Epoch(e.Layer))}, Layer: layerNumber(e.Layer),
		Smesher: &pb.SmesherId{Id: e.Node[:]}, Status: pb.Proposal_Status(e.Status),
	}
	var p wire.Proposal
	if err := codec.Decode(e.Body, &p); err != nil {
		return out // without a readable body, only the fields above are known
	}
	ballot := wire.Pad32(p.Ballot.ID())
	out.Ballot = ballot[:]
	if p.EpochData != nil {
		out.EpochData = &pb.Proposal_Data{Data: &pb.EpochData{Beacon: p.EpochData.Beacon[:]}}
	} else {
		reference := wire.Pad32(p.RefBallot)
		out.EpochData = &pb.Proposal_Reference{Reference: reference[:]}
	}
	for i := range p.EligibilityProofs {
		proof := &p.EligibilityProofs[i]
		out.Eligibilities = append(out.Eligibilities, &pb.Eligibility{J: proof.J, Signature: proof.Sig[:]})
	}
	return out
}

// ChangeLogLevel changes the log level of a module. Its errors have no gRPC code.
func (s *debugService) ChangeLogLevel(ctx context.Context, in *pb.ChangeLogLevelRequest) (*emptypb.Empty, error) {
	description := fmt.Sprintf("Set the log level of %.40q to %.40q in the gateway's process", in.Module, in.Level)
	return &emptypb.Empty{}, s.auditedChange(ctx, description, func(context.Context) error {
		return status.Convert(s.Logs.Set(in.GetModule(), in.GetLevel())).Err()
	})
}
