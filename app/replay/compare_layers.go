package replay

import (
	"cmp"
	"context"
	"iter"
	"slices"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// compareStep is the most layers that are compared at once.
const compareStep = 64

// follower compares the rows of a kind, one range of layers after the other.
type follower func(ctx context.Context, from, to wire.LayerID) error

func (r *run) openFollowers(ctx context.Context) {
	r.compared = max(r.from, r.genesis+1) - 1
	versions := accounts.follow(r, r.src.Accounts(ctx), func(a *history.Account) *wire.LayerID { return &a.Layer })
	r.followers = []follower{
		layers.follow(r, r.src.Layers(ctx), func(l *history.Layer) *wire.LayerID { return &l.Layer }),
		blocks.follow(r, r.src.Blocks(ctx), func(b *history.Block) *wire.LayerID { return &b.Layer }),
		certificates.follow(r, r.src.Certificates(ctx), func(c *history.Certificate) *wire.LayerID { return &c.Layer }),
		func(ctx context.Context, from, to wire.LayerID) error {
			if from == r.genesis+1 {
				from = 0 // the accounts of genesis
			}
			return versions(ctx, from, to)
		},
		rewards.follow(r, r.src.Rewards(ctx), func(w *history.Reward) *wire.LayerID { return &w.Layer }),
		results.follow(r, r.src.Transactions(ctx), func(t *history.Transaction) *wire.LayerID { return t.Layer }),
	}
}

// follow skips the rows of earlier layers, and those without a layer.
func (t table[T]) follow(r *run, rows iter.Seq2[T, error], layer func(*T) *wire.LayerID) follower {
	c := open(r, rows)
	return func(ctx context.Context, from, to wire.LayerID) error {
		if err := c.skip(func(row *T) bool { return layer(row) == nil || *layer(row) < from }); err != nil {
			return err
		}
		there, err := c.all(func(row *T) bool { return *layer(row) <= to })
		if err != nil {
			return err
		}
		return t.compare(ctx, r, there, from, to)
	}
}

// compareUpTo compares the layers up to last that were not compared yet.
func (r *run) compareUpTo(ctx context.Context, last wire.LayerID) error {
	for r.compared < last {
		to := min(last, r.compared+compareStep)
		for _, compare := range r.followers {
			if err := compare(ctx, r.compared+1, to); err != nil {
				return err
			}
		}
		r.report.LayersCompared += int(to - r.compared)
		r.compared = to
	}
	return nil
}

// compareRest compares the remaining rows after all layers are processed.
func (r *run) compareRest(ctx context.Context) error {
	all, err := collect(r.src.Beacons(ctx))
	if err != nil {
		return err
	}
	// Later beacons come from the beacon protocol, in which a replay does not participate.
	all = slices.DeleteFunc(all, func(b history.Beacon) bool {
		return b.Epoch > r.params.Epoch(r.last) || b.Epoch < r.params.Epoch(r.from)
	})
	if err := cmp.Or(r.compareUpTo(ctx, r.settled), beacons.compare(ctx, r, all)); err != nil || !r.reachesEnd {
		return err
	}
	err = open(r, r.src.Transactions(ctx)).batches(batchSize, pending, func(batch []history.Transaction) error {
		return mempool.compare(ctx, r, batch, keys(slicesx.Map(batch, transaction)))
	})
	return cmp.Or(err,
		identities.compareAll(ctx, r, r.src.Identities(ctx)), marriages.compareAll(ctx, r, r.src.Marriages(ctx)))
}
