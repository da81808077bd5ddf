package monitor

import (
	"cmp"
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// perCoinbase returns the coinbases that are configured or have recently earned, with the highest rewards first.
func (e *earnings) perCoinbase(n *node.Node, configured []wire.Address) []*pb.Coinbase {
	recent := make(map[wire.Address]uint64)
	for _, coinbase := range configured {
		recent[coinbase] = 0
	}
	for _, sums := range e.paid {
		for coinbase, amount := range sums.byCoinbase {
			recent[coinbase] += amount
		}
	}
	inCurrentEpoch := e.paidIn(e.epoch).byCoinbase
	var coinbases []*pb.Coinbase
	for coinbase, amount := range recent {
		coinbases = append(coinbases, &pb.Coinbase{
			Address:       n.Text(coinbase),
			RecentRewards: amount,
			EpochRewards:  inCurrentEpoch[coinbase],
		})
	}
	slices.SortFunc(coinbases, func(a, b *pb.Coinbase) int {
		return cmp.Or(cmp.Compare(b.RecentRewards, a.RecentRewards), cmp.Compare(a.Address, b.Address))
	})
	return coinbases
}

// Coinbases returns a page of the node's coinbases with their current balances.
func (m *Monitor) Coinbases(ctx context.Context, s *Snapshot, offset uint32) (*pb.ListCoinbasesResponse, error) {
	all := nodeCoinbaseFirst(s.rows.earnings.coinbases, s.Status.Coinbase)
	page := &pb.ListCoinbasesResponse{Total: uint32(len(all))}
	var addresses []wire.Address
	for _, coinbase := range Window(all, offset, PageSize) {
		parsed, _ := m.node.Address(coinbase.Address) // an address that does not parse has no account
		addresses = append(addresses, parsed)
		page.Coinbases = append(page.Coinbases, proto.CloneOf(coinbase)) // the snapshot must not change
	}
	accounts, err := state.AccountsAt(ctx, m.node.DB, addresses, state.Latest)
	for _, account := range accounts {
		page.Coinbases[slices.Index(addresses, account.Address)].Balance = account.Balance
	}
	return page, err
}

// nodeCoinbaseFirst returns a list that begins with the node's coinbase, even if that has earned nothing.
func nodeCoinbaseFirst(all []*pb.Coinbase, nodeCoinbase string) []*pb.Coinbase {
	if nodeCoinbase == "" {
		return all
	}
	i := slices.IndexFunc(all, func(c *pb.Coinbase) bool { return c.Address == nodeCoinbase })
	if i < 0 {
		return append([]*pb.Coinbase{{Address: nodeCoinbase}}, all...)
	}
	return slices.Concat(all[i:i+1], all[:i], all[i+1:])
}
