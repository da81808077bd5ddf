package replay

import (
	"context"
	"iter"
	"slices"
	"time"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/pkg/wire"
)

// feeds are the cursors of the source's rows.
type feeds struct {
	atxs         *cursor[history.ATX]
	activeSets   *cursor[history.ActiveSet]
	transactions *cursor[history.Transaction]
	ballots      *cursor[history.Ballot]
	blocks       *cursor[history.Block]
	certificates *cursor[history.Certificate]
	layers       *cursor[history.Layer]
	// identities are few, so they are all in memory.
	identities []history.Identity
}

func (r *run) openFeeds(ctx context.Context) (err error) {
	r.feeds = feeds{
		atxs: open(r, r.src.ATXs(ctx)), activeSets: open(r, r.src.ActiveSets(ctx)),
		transactions: open(r, r.src.Transactions(ctx)), ballots: open(r, r.src.Ballots(ctx)),
		blocks: open(r, r.src.Blocks(ctx)), certificates: open(r, r.src.Certificates(ctx)),
		layers: open(r, r.src.Layers(ctx)),
	}
	r.feeds.identities, err = collect(r.src.Identities(ctx))
	slices.SortStableFunc(r.feeds.identities, func(a, b history.Identity) int { return a.Received.Compare(b.Received) })
	return err
}

func collect[T any](rows iter.Seq2[T, error]) (out []T, err error) {
	for row, err := range rows {
		if err != nil {
			return nil, err
		}
		out = append(out, row)
	}
	return out, nil
}

// feed submits the rows of a cursor, in batches, up to the first one for which match returns
// false. Unless compared is nil, each batch is then compared by its keys.
func feed[T any](
	ctx context.Context, r *run, k history.Kind, c *cursor[T], match func(*T) bool, as func(*T) object,
	compared *table[T],
) error {
	size := batchSize
	if k == history.ActiveSets {
		size = 1 // of up to 256 MB
	}
	return c.batches(size, match, func(batch []T) error {
		objects := slicesx.Map(batch, as)
		if err := r.submit(ctx, k, objects); err != nil || compared == nil {
			return err
		}
		if k == history.ATXs {
			// The batch is submitted, so the times at which the source received its ATXs are no longer needed.
			r.arrivals.at.Clear()
			return compared.compare(ctx, r, batch, keys(objects), invalidValidity)
		}
		return compared.compare(ctx, r, batch, keys(objects))
	})
}

func (r *run) feedPoets(ctx context.Context) error {
	c := open(r, r.src.PoetProofs(ctx))
	return feed(ctx, r, history.PoetProofs, c, anyRow[history.PoetProof], poetProof, &poets)
}

// feedATXs submits the ATXs for target epochs up to one.
func (r *run) feedATXs(ctx context.Context, target wire.EpochID) error {
	match := func(a *history.ATX) bool {
		if a.PublishEpoch+1 > target {
			return false
		}
		r.arrivals.at.Store(a.ID, a.Received)
		return true
	}
	return feed(ctx, r, history.ATXs, r.feeds.atxs, match, atx, &atxs)
}

// feedMalfeasance submits the proofs that were received until now.
func (r *run) feedMalfeasance(ctx context.Context, now time.Time) error {
	n := 0
	for n < len(r.feeds.identities) && !r.feeds.identities[n].Received.After(now) {
		n++
	}
	due := r.feeds.identities[:n]
	r.feeds.identities = r.feeds.identities[n:]
	var objects []object
	for _, i := range due {
		if i.Proof != nil {
			objects = append(objects, object{
				kind: wire.HintMalfeasance, hash: wire.Hash32(i.NodeID), body: i.Proof,
				name: "malfeasance proof of " + i.NodeID.String(), place: i.Place,
			})
		}
	}
	return r.submit(ctx, history.Identities, objects)
}

func (r *run) feedActiveSets(ctx context.Context, epoch wire.EpochID) error {
	due := func(s *history.ActiveSet) bool { return s.Epoch <= epoch }
	return feed(ctx, r, history.ActiveSets, r.feeds.activeSets, due, activeSet, nil)
}

// feedTransactions submits the transactions that were applied up to a layer.
func (r *run) feedTransactions(ctx context.Context, layer int64) error {
	due := func(t *history.Transaction) bool { return int64(*t.Layer) <= layer }
	return feed(ctx, r, history.Transactions, r.feeds.transactions, due, transaction, nil)
}

func transaction(t *history.Transaction) object {
	return object{
		kind: wire.HintTX, hash: wire.Hash32(t.ID), body: t.Raw, name: "transaction " + text(t.ID), place: t.Place,
	}
}

func pending(t *history.Transaction) bool { return t.Layer == nil }

// feedPending submits transactions that were never applied. They come last, since most were
// received late, and are validated against the accounts at that time. Those in blocks were
// submitted before.
func (r *run) feedPending(ctx context.Context) error {
	c := open(r, r.src.Transactions(ctx))
	return feed(ctx, r, history.Transactions, c, pending, transaction, nil)
}

func (r *run) feedBallots(ctx context.Context, layer wire.LayerID) error {
	due := func(b *history.Ballot) bool { return b.Layer <= layer }
	return feed(ctx, r, history.Ballots, r.feeds.ballots, due, func(b *history.Ballot) object {
		r.voted = b.Layer
		return ballot(b)
	}, &ballots)
}

func (r *run) feedBlocks(ctx context.Context, layer wire.LayerID) error {
	due := func(b *history.Block) bool { return b.Layer <= layer }
	return feed(ctx, r, history.Blocks, r.feeds.blocks, due, block, nil)
}

func anyRow[T any](*T) bool { return true }

func poetProof(p *history.PoetProof) object {
	return object{
		kind: wire.HintPoet, hash: wire.Hash32(p.Ref), body: p.Blob, name: "poet proof " + text(p.Ref), place: p.Place,
	}
}

func atx(a *history.ATX) object {
	return object{
		kind: wire.HintATX, hash: wire.Hash32(a.ID), body: a.Blob, name: "atx " + text(a.ID), place: a.Place,
		mayBeInvalid: a.Validity == invalidValidity,
	}
}

func activeSet(s *history.ActiveSet) object {
	return object{
		kind: wire.HintActiveSet, hash: s.ID, body: s.Blob, name: "active set " + text(s.ID), place: s.Place,
	}
}

func ballot(b *history.Ballot) object {
	return object{
		kind: wire.HintBallot, hash: wire.Pad32(b.ID), body: b.Blob, name: "ballot " + text(b.ID), place: b.Place,
	}
}

func block(b *history.Block) object {
	return object{
		kind: wire.HintBlock, hash: wire.Pad32(b.ID), body: b.Blob, name: "block " + text(b.ID), place: b.Place,
	}
}
