package history

import (
	"cmp"
	"context"
	"iter"

	"github.com/smeshery/smeshery/app/source"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Name implements source.Rows.
func (h *History) Name() string { return "generated history" }

// Params implements source.Rows.
func (h *History) Params() network.Params { return h.params }

// Count implements source.Rows.
func (h *History) Count(k source.Kind) (n int) {
	switch k {
	case source.PoetProofs:
		return len(h.epochs)
	case source.Beacons:
		return len(h.epochs) - 1
	case source.ActiveSets:
		return len(h.storedSets())
	case source.Layers:
		return len(h.chain)
	case source.Blocks, source.Certificates:
		return len(h.chain) - 1
	case source.ATXs:
		for _, e := range h.epochs {
			n += e.size
		}
	case source.Ballots, source.Rewards:
		for layer := h.params.EffectiveGenesis() + 1; layer <= h.Last(); layer++ {
			from, to := h.lightVoters(layer)
			n += heavy/turns + to - from
		}
	case source.Accounts:
		return h.summary().versions
	}
	return n
}

// rows yields the batches with the numbers from first to last.
func rows[N ~uint32 | ~int, T any](
	ctx context.Context, h *History, first, last N, batch func(N) ([]T, error),
) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for n := first; n <= last; n++ {
			rows, err := batch(n)
			if err := cmp.Or(err, h.Err(), ctx.Err()); err != nil {
				yield(*new(T), err)
				return
			}
			for i := range rows {
				if !yield(rows[i], nil) {
					return
				}
			}
		}
	}
}

// byLayer yields the rows of each layer with ballots.
func byLayer[T any](ctx context.Context, h *History, of func(wire.LayerID) []T) iter.Seq2[T, error] {
	return rows(ctx, h, h.params.EffectiveGenesis()+1, h.Last(), func(l wire.LayerID) ([]T, error) {
		return of(l), nil
	})
}

// byEffects executes all layers from the effective genesis on, and yields rows for each.
func byEffects[T any](ctx context.Context, h *History, of func(*vm.Effects) []T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		ledger := h.newLedger()
		rows(ctx, h, h.params.EffectiveGenesis(), h.Last(), func(layer wire.LayerID) ([]T, error) {
			effects, err := ledger.execute(layer)
			return of(&effects), err
		})(yield)
	}
}

// PoetProofs implements source.Rows.
func (h *History) PoetProofs(ctx context.Context) iter.Seq2[source.PoetProof, error] {
	return rows(ctx, h, firstEpoch, h.Current()+1, func(target wire.EpochID) ([]source.PoetProof, error) {
		m := pastRound(target)
		return []source.PoetProof{
			{Ref: m.Ref(), ServiceID: m.PoetServiceID, RoundID: m.RoundID, Blob: codec.MustEncode(m)},
		}, nil
	})
}

// ATXs implements source.Rows.
func (h *History) ATXs(ctx context.Context) iter.Seq2[source.ATX, error] {
	chunks := (h.size.ATXs + chunk - 1) / chunk // of the largest epoch
	return rows(ctx, h, 0, len(h.epochs)*chunks-1, func(n int) ([]source.ATX, error) {
		e := h.epochs[firstEpoch+wire.EpochID(n/chunks)]
		from := n % chunks * chunk
		return h.atxRows(e, min(from, e.size), min(from+chunk, e.size)), nil
	})
}

// storedSets returns the sets that a node has not pruned yet.
func (h *History) storedSets() (sets []*Set) {
	for target := max(h.Current()-1, firstEpoch); target <= h.Current(); target++ {
		sets = append(sets, h.Sets(target)...)
	}
	return sets
}

// ActiveSets implements source.Rows.
func (h *History) ActiveSets(ctx context.Context) iter.Seq2[source.ActiveSet, error] {
	sets := h.storedSets()
	return rows(ctx, h, 0, len(sets)-1, func(n int) ([]source.ActiveSet, error) {
		s := sets[n]
		return []source.ActiveSet{{ID: s.Hash, Epoch: s.epoch.id, Blob: s.Part(0, s.Size())}}, nil
	})
}

// Beacons implements source.Rows. That of the next epoch is left to a bootstrap document.
func (h *History) Beacons(ctx context.Context) iter.Seq2[source.Beacon, error] {
	return rows(ctx, h, firstEpoch, h.Current(), func(epoch wire.EpochID) ([]source.Beacon, error) {
		return []source.Beacon{{Epoch: epoch, Beacon: Beacon(epoch)}}, nil
	})
}

// Ballots implements source.Rows.
func (h *History) Ballots(ctx context.Context) iter.Seq2[source.Ballot, error] {
	return byLayer(ctx, h, func(layer wire.LayerID) []source.Ballot {
		return store.Column(h.pastVoters(layer), func(v *voter) source.Ballot {
			b := h.pastBallot(layer, v)
			return source.Ballot{ID: b.ID(), Layer: layer, ATX: v.atx, NodeID: v.key, Blob: codec.MustEncode(b)}
		})
	})
}

// Blocks implements source.Rows.
func (h *History) Blocks(ctx context.Context) iter.Seq2[source.Block, error] {
	return byLayer(ctx, h, func(layer wire.LayerID) []source.Block {
		blob := codec.MustEncode(h.block(layer, h.pastVoters(layer)))
		return []source.Block{{ID: h.linkOf(layer).block, Layer: layer, Validity: new(true), Blob: blob}}
	})
}

// Certificates implements source.Rows. They are hare's outputs, whose signatures were pruned.
func (h *History) Certificates(ctx context.Context) iter.Seq2[source.Certificate, error] {
	return byLayer(ctx, h, func(layer wire.LayerID) []source.Certificate {
		return []source.Certificate{{Layer: layer, Block: h.linkOf(layer).block, Valid: true}}
	})
}

// Layers implements source.Rows.
func (h *History) Layers(ctx context.Context) iter.Seq2[source.Layer, error] {
	genesis := h.params.EffectiveGenesis()
	return rows(ctx, h, genesis, h.Last(), func(layer wire.LayerID) ([]source.Layer, error) {
		l := *h.linkOf(layer)
		row := source.Layer{Layer: layer, Processed: true, Applied: &l.block, Aggregated: &l.opinion}
		if layer > genesis {
			row.Root = new(h.summary().roots[layer-genesis])
			row.WeakCoin = new(l.opinion[0]%2 == 1)
		}
		return []source.Layer{row}, h.summary().err
	})
}

// Accounts implements source.Rows.
func (h *History) Accounts(ctx context.Context) iter.Seq2[source.Account, error] {
	return byEffects(ctx, h, func(effects *vm.Effects) []source.Account {
		return store.Column(effects.Accounts, func(a *wire.Account) source.Account {
			return source.Account{Address: a.Address, Balance: a.Balance, Layer: a.Layer}
		})
	})
}

// Rewards implements source.Rows.
func (h *History) Rewards(ctx context.Context) iter.Seq2[source.Reward, error] {
	return byEffects(ctx, h, func(effects *vm.Effects) []source.Reward {
		return store.Column(effects.Rewards, func(r *wire.Reward) source.Reward {
			return source.Reward{
				NodeID: r.SmesherID, Coinbase: r.Coinbase, Layer: r.Layer, Total: r.TotalReward,
				LayerReward: r.LayerReward,
			}
		})
	})
}

func none[T any](func(T, error) bool) {}

// Transactions implements source.Rows.
func (h *History) Transactions(context.Context) iter.Seq2[source.Transaction, error] {
	return none[source.Transaction]
}

// Identities implements source.Rows.
func (h *History) Identities(context.Context) iter.Seq2[source.Identity, error] {
	return none[source.Identity]
}

// Marriages implements source.Rows.
func (h *History) Marriages(context.Context) iter.Seq2[source.Marriage, error] {
	return none[source.Marriage]
}
