package history

import (
	"cmp"
	"context"
	"iter"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/vm"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Name implements history.Rows.
func (h *History) Name() string { return "generated history" }

// Params implements history.Rows.
func (h *History) Params() network.Params { return h.params }

// Count implements history.Rows.
func (h *History) Count(k history.Kind) (n int) {
	switch k {
	case history.PoetProofs:
		return len(h.epochs)
	case history.Beacons:
		return len(h.epochs) - 1
	case history.ActiveSets:
		return len(h.storedSets())
	case history.Layers:
		return len(h.chain)
	case history.Blocks, history.Certificates:
		return len(h.chain) - 1
	case history.ATXs:
		for _, e := range h.epochs {
			n += e.size
		}
	case history.Ballots, history.Rewards:
		for layer := h.params.EffectiveGenesis() + 1; layer <= h.Last(); layer++ {
			from, to := h.lightVoters(layer)
			n += heavy/turns + to - from
		}
	case history.Accounts:
		return h.summary().versions
	case history.Transactions, history.Identities, history.Marriages: // the history has none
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

// PoetProofs implements history.Rows.
func (h *History) PoetProofs(ctx context.Context) iter.Seq2[history.PoetProof, error] {
	return rows(ctx, h, firstEpoch, h.Current()+1, func(target wire.EpochID) ([]history.PoetProof, error) {
		m := pastRound(target)
		return []history.PoetProof{
			{Ref: m.Ref(), ServiceID: m.PoetServiceID, RoundID: m.RoundID, Blob: codec.MustEncode(m)},
		}, nil
	})
}

// ATXs implements history.Rows.
func (h *History) ATXs(ctx context.Context) iter.Seq2[history.ATX, error] {
	chunks := (h.size.ATXs + chunk - 1) / chunk // of the largest epoch
	return rows(ctx, h, 0, len(h.epochs)*chunks-1, func(n int) ([]history.ATX, error) {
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

// ActiveSets implements history.Rows.
func (h *History) ActiveSets(ctx context.Context) iter.Seq2[history.ActiveSet, error] {
	sets := h.storedSets()
	return rows(ctx, h, 0, len(sets)-1, func(n int) ([]history.ActiveSet, error) {
		s := sets[n]
		return []history.ActiveSet{{ID: s.Hash, Epoch: s.epoch.id, Blob: s.Part(0, s.Size())}}, nil
	})
}

// Beacons implements history.Rows. The beacon of the next epoch is left to a bootstrap document.
func (h *History) Beacons(ctx context.Context) iter.Seq2[history.Beacon, error] {
	return rows(ctx, h, firstEpoch, h.Current(), func(epoch wire.EpochID) ([]history.Beacon, error) {
		return []history.Beacon{{Epoch: epoch, Beacon: Beacon(epoch)}}, nil
	})
}

// Ballots implements history.Rows.
func (h *History) Ballots(ctx context.Context) iter.Seq2[history.Ballot, error] {
	return byLayer(ctx, h, func(layer wire.LayerID) []history.Ballot {
		return slicesx.Map(h.pastVoters(layer), func(v *voter) history.Ballot {
			b := h.pastBallot(layer, v)
			return history.Ballot{ID: b.ID(), Layer: layer, ATX: v.atx, NodeID: v.key, Blob: codec.MustEncode(b)}
		})
	})
}

// Blocks implements history.Rows.
func (h *History) Blocks(ctx context.Context) iter.Seq2[history.Block, error] {
	return byLayer(ctx, h, func(layer wire.LayerID) []history.Block {
		blob := codec.MustEncode(h.block(layer, h.pastVoters(layer)))
		return []history.Block{{ID: h.linkOf(layer).block, Layer: layer, Validity: new(true), Blob: blob}}
	})
}

// Certificates implements history.Rows. They are hare's outputs, whose signatures were pruned.
func (h *History) Certificates(ctx context.Context) iter.Seq2[history.Certificate, error] {
	return byLayer(ctx, h, func(layer wire.LayerID) []history.Certificate {
		return []history.Certificate{{Layer: layer, Block: h.linkOf(layer).block, Valid: true}}
	})
}

// Layers implements history.Rows.
func (h *History) Layers(ctx context.Context) iter.Seq2[history.Layer, error] {
	genesis := h.params.EffectiveGenesis()
	return rows(ctx, h, genesis, h.Last(), func(layer wire.LayerID) ([]history.Layer, error) {
		l := *h.linkOf(layer)
		row := history.Layer{Layer: layer, Processed: true, Applied: &l.block, Aggregated: &l.opinion}
		if layer > genesis {
			row.Root = new(h.summary().roots[layer-genesis])
			row.WeakCoin = new(l.opinion[0]%2 == 1)
		}
		return []history.Layer{row}, h.summary().err
	})
}

// Accounts implements history.Rows.
func (h *History) Accounts(ctx context.Context) iter.Seq2[history.Account, error] {
	return byEffects(ctx, h, func(effects *vm.Effects) []history.Account {
		return slicesx.Map(effects.Accounts, func(a *wire.Account) history.Account {
			return history.Account{Address: a.Address, Balance: a.Balance, Layer: a.Layer}
		})
	})
}

// Rewards implements history.Rows.
func (h *History) Rewards(ctx context.Context) iter.Seq2[history.Reward, error] {
	return byEffects(ctx, h, func(effects *vm.Effects) []history.Reward {
		return slicesx.Map(effects.Rewards, func(r *wire.Reward) history.Reward {
			return history.Reward{
				NodeID: r.SmesherID, Coinbase: r.Coinbase, Layer: r.Layer, Total: r.TotalReward,
				LayerReward: r.LayerReward,
			}
		})
	})
}

func none[T any](func(T, error) bool) {}

// Transactions implements history.Rows.
func (h *History) Transactions(context.Context) iter.Seq2[history.Transaction, error] {
	return none[history.Transaction]
}

// Identities implements history.Rows.
func (h *History) Identities(context.Context) iter.Seq2[history.Identity, error] {
	return none[history.Identity]
}

// Marriages implements history.Rows.
func (h *History) Marriages(context.Context) iter.Seq2[history.Marriage, error] {
	return none[history.Marriage]
}
