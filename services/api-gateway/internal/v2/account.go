package v2

import (
	"bytes"
	"cmp"
	"context"
	"maps"
	"slices"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v2alpha1"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// accountService implements spec 09 §3.1.
type accountService struct{ *api }

// List returns a page of accounts, the last changed first.
func (s *accountService) List(ctx context.Context, r *pb.AccountRequest) (*pb.AccountList, error) {
	if err := checkLimit(r.Limit); err != nil {
		return nil, err
	}
	addresses := make(map[wire.Address]struct{}, len(r.Addresses))
	for _, text := range r.Addresses {
		a, err := s.n.Address(text)
		if err != nil {
			return nil, invalid(err)
		}
		addresses[a] = struct{}{}
	}
	found, err := s.read(ctx, addresses, int64(r.Limit), offset(r.Offset))
	if err != nil {
		return nil, node.Failed(err)
	}
	projected, err := s.n.Projected(ctx, found)
	if err != nil {
		return nil, err
	}
	out := &pb.AccountList{Accounts: make([]*pb.Account, len(found))}
	for i := range found {
		a := &found[i]
		account := &pb.Account{
			Address:   s.n.Text(a.Address),
			Current:   &pb.AccountState{Counter: a.NextNonce, Balance: a.Balance, Layer: uint32(a.Layer)},
			Projected: &pb.AccountState{Counter: projected[i].Nonce, Balance: projected[i].Balance},
		}
		if a.TemplateAddress != nil {
			account.Template = s.n.Text(*a.TemplateAddress)
		}
		out.Accounts[i] = account
	}
	return out, nil
}

// read returns a page of all accounts, or of the accounts with some addresses. It sorts and cuts the latter in memory.
func (s *accountService) read(
	ctx context.Context, addresses map[wire.Address]struct{}, limit, offset int64,
) (found []wire.Account, err error) {
	if len(addresses) == 0 {
		err = s.n.Snapshot(ctx, func(q store.Querier) error {
			found, err = state.ListAccounts(ctx, q, state.Page{Limit: limit, Offset: offset, Cursors: s.n.Cursors})
			return err
		})
		return found, err
	}
	found, err = state.AccountsAt(ctx, s.n.DB, slices.Collect(maps.Keys(addresses)), state.Latest)
	if err != nil {
		return nil, err
	}
	slices.SortFunc(found, func(a, b wire.Account) int {
		return cmp.Or(cmp.Compare(b.Layer, a.Layer), bytes.Compare(a.Address[:], b.Address[:]))
	})
	found = found[min(offset, int64(len(found))):]
	return found[:min(limit, int64(len(found)))], nil
}
