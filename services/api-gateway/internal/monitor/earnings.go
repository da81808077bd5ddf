package monitor

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

const (
	// rewardEpochs is how many epochs of rewards are summed up.
	rewardEpochs = 24
	// settledLayers is the distance to the applied layer from which on sums are cached, for
	// settledTTL: deeper reverts are rare.
	settledLayers = 10
	settledTTL    = time.Hour
)

// earnings is the part of a snapshot that changes with layers.
type earnings struct {
	epoch wire.EpochID
	// paidUntil is a layer up to which no further reward can come.
	paidUntil    wire.LayerID
	weights      map[wire.NodeID]uint64
	slots        map[wire.EpochID]epochSlots
	recentLosses map[wire.NodeID]loss
	lastRewards  map[wire.NodeID]*pb.Reward
	epochs       []epochEarnings
	// coinbases are sorted; their balances are not set.
	coinbases []*pb.Coinbase
	income    income
}

type epochEarnings struct {
	epoch      wire.EpochID
	byCoinbase map[wire.Address]uint64
	// byNode is only set for the epochs of an income.
	byNode map[wire.NodeID]uint64
	total  uint64
	// The sums are valid for this many identities, until expires.
	identities int
	expires    time.Time
}

func readEarnings(ctx context.Context, n *node.Node, last *earnings, identities int) (*earnings, error) {
	layer := n.CurrentLayer()
	e := &earnings{
		epoch: n.Network.Epoch(layer), weights: make(map[wire.NodeID]uint64, identities),
		lastRewards:  make(map[wire.NodeID]*pb.Reward, identities),
		slots:        make(map[wire.EpochID]epochSlots),
		recentLosses: make(map[wire.NodeID]loss),
	}
	e1 := e.readEpochs(ctx, n, last.epochs, identities)
	e2 := e.readEligibilities(ctx, n, layer, last)
	paid, e3 := state.LastRewards(ctx, n.DB)
	configured, e4 := activation.Coinbases(ctx, n.DB)
	if err := cmp.Or(e1, e2, e3, e4); err != nil {
		return nil, err
	}
	for _, r := range paid {
		e.lastRewards[r.SmesherID] = rewardOf(&n.Network, &r)
		e.paidUntil = max(e.paidUntil, r.Layer)
	}
	e.coinbases = e.perCoinbase(n, configured)
	return e, nil
}

func (e *earnings) readEpochs(ctx context.Context, n *node.Node, cached []epochEarnings, identities int) error {
	applied, _, err := state.LastApplied(ctx, n.DB)
	if err != nil {
		return err
	}
	for epoch := e.epoch - min(e.epoch, rewardEpochs-1); epoch <= e.epoch; epoch++ {
		if i := slices.IndexFunc(cached, func(c epochEarnings) bool {
			return c.epoch == epoch && c.identities == identities && time.Now().Before(c.expires)
		}); i >= 0 {
			e.epochs = append(e.epochs, cached[i])
			continue
		}
		layers := layersOf(&n.Network, epoch)
		earned, err := state.LocalEarnings(ctx, n.DB, layers)
		if err != nil {
			return err
		}
		next := epochEarnings{
			epoch: epoch, identities: identities,
			byCoinbase: make(map[wire.Address]uint64), byNode: make(map[wire.NodeID]uint64),
		}
		for _, c := range earned {
			next.total += c.Amount
			next.byCoinbase[c.Coinbase] += c.Amount
			if epoch+1 >= e.epoch {
				next.byNode[c.Node] += c.Amount
			}
		}
		if layers.To+settledLayers < applied {
			next.expires = time.Now().Add(settledTTL)
		}
		e.epochs = append(e.epochs, next)
	}
	return nil
}

// of returns the zero value for an epoch that has not begun.
func (e *earnings) of(epoch wire.EpochID) (out epochEarnings) {
	if i := slices.IndexFunc(e.epochs, func(c epochEarnings) bool { return c.epoch == epoch }); i >= 0 {
		return e.epochs[i]
	}
	return out
}

func rewardOf(n *network.Params, r *wire.Reward) *pb.Reward {
	return &pb.Reward{Layer: uint32(r.Layer), Amount: r.TotalReward, Time: timestamppb.New(n.Clock().Start(r.Layer))}
}

func layersOf(n *network.Params, epoch wire.EpochID) state.Range {
	return state.Range{From: n.FirstLayer(epoch), To: n.FirstLayer(epoch+1) - 1}
}

func (e *earnings) perEpoch() []*pb.EpochRewards {
	return store.Column(e.epochs, func(e *epochEarnings) *pb.EpochRewards {
		return &pb.EpochRewards{Epoch: uint32(e.epoch), Amount: e.total}
	})
}

func (e *earnings) perCoinbase(n *node.Node, configured []wire.Address) []*pb.Coinbase {
	all := make(map[wire.Address]*pb.Coinbase)
	of := func(a wire.Address) *pb.Coinbase {
		if all[a] == nil {
			all[a] = &pb.Coinbase{Address: n.Text(a)}
		}
		return all[a]
	}
	for _, a := range configured {
		of(a)
	}
	for _, epoch := range e.epochs {
		for coinbase, amount := range epoch.byCoinbase {
			c := of(coinbase)
			c.RecentRewards += amount
			if epoch.epoch == e.epoch {
				c.EpochRewards = amount
			}
		}
	}
	return slices.SortedFunc(maps.Values(all), func(a, b *pb.Coinbase) int {
		return cmp.Or(cmp.Compare(b.RecentRewards, a.RecentRewards), cmp.Compare(a.Address, b.Address))
	})
}

// Coinbases returns a page of the node's coinbases with their present balances.
func (m *Monitor) Coinbases(ctx context.Context, s *Snapshot, offset uint32) (*pb.ListCoinbasesResponse, error) {
	all := s.facts.earnings.coinbases
	if i := slices.IndexFunc(all, func(c *pb.Coinbase) bool { return c.Address == s.Status.Coinbase }); i >= 0 {
		all = slices.Concat(all[i:i+1], all[:i], all[i+1:])
	} else if s.Status.Coinbase != "" {
		all = append([]*pb.Coinbase{{Address: s.Status.Coinbase}}, all...)
	}
	out := &pb.ListCoinbasesResponse{Total: uint32(len(all))}
	var addresses []wire.Address
	for _, c := range Window(all, offset, PageSize) {
		a, _ := m.node.Address(c.Address) // an address that does not parse has no account
		addresses, out.Coinbases = append(addresses, a), append(out.Coinbases, proto.CloneOf(c))
	}
	accounts, err := state.AccountsAt(ctx, m.node.DB, addresses, state.Latest)
	for _, a := range accounts {
		out.Coinbases[slices.Index(addresses, a.Address)].Balance = a.Balance
	}
	return out, err
}
