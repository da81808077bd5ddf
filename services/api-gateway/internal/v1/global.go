package v1

import (
	"context"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// globalService implements spec 09 §5.3.
type globalService struct {
	pb.UnimplementedGlobalStateServiceServer
	*api
}

// Flags of accounts and of the global state. Receipts, the first flag of each, do not
// exist.
const (
	flagReward  = uint32(pb.AccountDataFlag_ACCOUNT_DATA_FLAG_REWARD)
	flagAccount = uint32(pb.AccountDataFlag_ACCOUNT_DATA_FLAG_ACCOUNT)
	flagHash    = uint32(pb.GlobalStateDataFlag_GLOBAL_STATE_DATA_FLAG_GLOBAL_STATE_HASH)
)

// GlobalStateHash returns the state root of the last applied layer.
func (s *globalService) GlobalStateHash(
	ctx context.Context, _ *pb.GlobalStateHashRequest,
) (*pb.GlobalStateHashResponse, error) {
	last, _, err := state.LastApplied(ctx, s.Node.DB)
	if err != nil {
		return nil, node.Failed(err)
	}
	hash, err := s.stateHash(ctx, last)
	if err != nil {
		return nil, err
	}
	return &pb.GlobalStateHashResponse{Response: hash}, nil
}

// stateHash returns the state root of a layer; zero if it has none.
func (a *api) stateHash(ctx context.Context, layer wire.LayerID) (*pb.GlobalStateHash, error) {
	defer budget.Turn(ctx)()
	applied, err := state.AppliedBetween(ctx, a.Node.DB, layer, layer)
	if err != nil {
		return nil, node.Failed(err)
	}
	var root wire.Hash32
	if len(applied) > 0 {
		root = applied[0].Root
	}
	return &pb.GlobalStateHash{RootHash: root[:], Layer: layerNumber(layer)}, nil
}

// Account returns the current and the projected state of an account.
func (s *globalService) Account(ctx context.Context, in *pb.AccountRequest) (*pb.AccountResponse, error) {
	if in.GetAccountId() == nil {
		return nil, invalid("`AccountId` must be provided")
	}
	address, err := s.parseAddress("in.AccountId.Address", in.GetAccountId().GetAddress())
	if err != nil {
		return nil, err
	}
	accounts, err := s.accountsNow(ctx, []wire.Address{address})
	if err != nil {
		return nil, err
	}
	return &pb.AccountResponse{AccountWrapper: accounts[0]}, nil
}

// accountsNow returns accounts in the order of addresses; unknown ones are zero.
func (a *api) accountsNow(ctx context.Context, addresses []wire.Address) ([]*pb.Account, error) {
	defer budget.Turn(ctx)()
	found, err := state.AccountsAt(ctx, a.Node.DB, addresses, state.Latest)
	if err != nil {
		return nil, node.Failed(err)
	}
	known := make(map[wire.Address]wire.Account, len(found))
	for i := range found {
		known[found[i].Address] = found[i]
	}
	accounts := make([]wire.Account, len(addresses))
	for i, x := range addresses {
		accounts[i] = known[x]
		accounts[i].Address = x
	}
	projected, err := a.Node.Projected(ctx, accounts)
	if err != nil {
		return nil, err
	}
	out := make([]*pb.Account, len(accounts))
	for i := range accounts {
		out[i] = &pb.Account{
			AccountId:      a.account(accounts[i].Address),
			StateCurrent:   &pb.AccountState{Counter: accounts[i].NextNonce, Balance: amount(accounts[i].Balance)},
			StateProjected: &pb.AccountState{Counter: projected[i].Nonce, Balance: amount(projected[i].Balance)},
		}
	}
	return out, nil
}

// AccountDataQuery returns a page of a list that has an account's rewards, and then the account itself as its last
// item. The filter's flags select these two parts.
func (s *globalService) AccountDataQuery(
	ctx context.Context, in *pb.AccountDataQueryRequest,
) (*pb.AccountDataQueryResponse, error) {
	address, flags, err := s.dataFilter(in.GetFilter(),
		"Filter.AccountId.Address", "`Filter.AccountMeshDataFlags` must set at least one bitfield")
	if err != nil {
		return nil, err
	}
	rewards := int64(0)
	if flags&flagReward != 0 {
		if rewards, err = state.CountRewards(ctx, s.Node.DB, address[:], state.Latest); err != nil {
			return nil, node.Failed(err)
		}
	}
	total := rewards
	if flags&flagAccount != 0 {
		total++
	}
	from, to, ok := pageBounds(int(total), in.GetOffset(), in.GetMaxResults())
	if !ok {
		return &pb.AccountDataQueryResponse{}, nil
	}
	out := &pb.AccountDataQueryResponse{TotalResults: uint32(total)}
	if out.AccountItem, err = s.rewardItems(ctx, address, int64(from), min(int64(to), rewards)); err != nil {
		return nil, err
	}
	pageHasLastItem := int64(from) <= rewards && int64(to) == total
	if flags&flagAccount != 0 && pageHasLastItem {
		accounts, err := s.accountsNow(ctx, []wire.Address{address})
		if err != nil {
			return nil, err
		}
		out.AccountItem = append(out.AccountItem, &pb.AccountData{
			Datum: &pb.AccountData_AccountWrapper{AccountWrapper: accounts[0]},
		})
	}
	return out, nil
}

// minRewardSize is the smallest size of a reward in a response, in bytes.
const minRewardSize = 90

// rewardItems returns an account's rewards from one position up to another, unless they cannot fit into a response.
func (s *globalService) rewardItems(
	ctx context.Context, address wire.Address, from, to int64,
) ([]*pb.AccountData, error) {
	if from >= to {
		return nil, nil
	}
	if to-from > int64(s.SendSize/minRewardSize) {
		return nil, s.tooLarge()
	}
	paid := state.RewardFilter{Layers: state.Everything(), Coinbase: address[:]}
	rewards, err := state.ListRewards(ctx, s.Node.DB, paid, state.Page{Limit: to - from, Offset: from})
	if err != nil {
		return nil, node.Failed(err)
	}
	out := make([]*pb.AccountData, len(rewards))
	for i := range rewards {
		out[i] = &pb.AccountData{Datum: &pb.AccountData_Reward{Reward: s.reward(&rewards[i])}}
	}
	return out, nil
}

// dataFilter validates a filter; flags is the error text for missing flags.
func (a *api) dataFilter(f *pb.AccountDataFilter, field, flags string) (wire.Address, uint32, error) {
	switch {
	case f == nil:
		return wire.Address{}, 0, invalid("`Filter` must be provided")
	case f.GetAccountId() == nil:
		return wire.Address{}, 0, invalid("`Filter.AccountId` must be provided")
	case f.GetAccountDataFlags() == 0:
		return wire.Address{}, 0, invalid(flags)
	}
	address, err := a.parseAddress(field, f.GetAccountId().GetAddress())
	return address, f.GetAccountDataFlags(), err
}
