package snapshot

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/tortoise"
	"github.com/smeshery/smeshery/pkg/wire"
)

// header is what the hash of a layer needs of a block.
type header struct {
	id     wire.BlockID
	height uint64
	valid  bool
}

// checkChain computes the hash of each applied layer from the one before and the layer's blocks (spec 06 §9.3), and
// returns a report with the last of them.
func checkChain(ctx context.Context, src history.Rows, progress Progress) (*Report, error) {
	blocks, verified, err := readHeaders(ctx, src, progress)
	if err != nil {
		return nil, err
	}
	params := src.Params()
	genesis := params.EffectiveGenesis()
	r := &Report{First: genesis + 1, Tip: genesis, Hash: wire.HashATXList(nil)}
	for l, err := range src.Layers(ctx) {
		switch {
		case err != nil:
			return nil, err
		case l.Applied == nil || l.Aggregated == nil || l.Layer == genesis && *l.Aggregated == r.Hash:
			continue
		case l.Layer <= genesis:
			return nil, fmt.Errorf("%w: its history does not begin after layer %v", ErrGenesis, genesis)
		case l.Layer == r.Tip+1 && follows(&l, r.Hash, blocks[l.Layer]):
			r.Tip = l.Layer
			r.Hash = *l.Aggregated
			continue
		case l.Layer+wire.LayerID(params.Tortoise.Hdist) > verified && followsHare(&l, r.Hash, blocks[l.Layer]):
			// The hash is honest, but does not cover the block that was applied.
		case r.Tip < verified:
			return nil, damaged("the hash of layer %v does not follow from layer %v and its own blocks", l.Layer, r.Tip)
		}
		// A node that changes its opinion of a layer rewrites the hashes above only when it can apply those layers.
		r.Notes = append(r.Notes, fmt.Sprintf(
			"layers after %v were not final on the other node and do not continue its chain; they are synced again",
			r.Tip))
		break
	}
	return r, nil
}

// readHeaders returns the blocks of each layer in the order of hashes, and the last layer with a valid block.
func readHeaders(
	ctx context.Context, src history.Rows, progress Progress,
) (blocks map[wire.LayerID][]header, verified wire.LayerID, err error) {
	blocks = make(map[wire.LayerID][]header)
	n := int64(0)
	for b, err := range src.Blocks(ctx) {
		if err != nil {
			return nil, 0, err
		}
		body, err := decodeBlock(&b)
		if err != nil {
			return nil, 0, err
		}
		h := header{id: b.ID, height: body.TickHeight, valid: b.Validity != nil && *b.Validity}
		blocks[b.Layer] = append(blocks[b.Layer], h)
		if h.valid {
			verified = max(verified, b.Layer)
		}
		n++
		progress.report("checking layer hashes", n, int64(src.Count(history.Blocks)))
	}
	for _, headers := range blocks {
		slices.SortFunc(headers, func(a, b header) int {
			return cmp.Or(cmp.Compare(a.height, b.height), wire.Compare20(a.id, b.id))
		})
	}
	return blocks, verified, nil
}

func decodeBlock(b *history.Block) (*wire.Block, error) {
	body := new(wire.Block)
	if err := codec.Decode(b.Blob, body); err != nil || body.ID() != b.ID || body.LayerIndex != b.Layer {
		return nil, damaged("block %v of layer %v has the bytes of another one", b.ID, b.Layer)
	}
	return body, nil
}

// follows reports whether the hash of a layer is the hash of an opinion which supports the applied block: alone, as
// hare's output, or with all valid blocks. Without a block it may abstain.
func follows(l *history.Layer, previous wire.Hash32, blocks []header) bool {
	alone := wire.NewOpinionHasher(&previous)
	all := wire.NewOpinionHasher(&previous)
	if wire.IsZero(*l.Applied) {
		all.Abstain()
	} else if !slices.ContainsFunc(blocks, func(b header) bool { return b.id == *l.Applied }) {
		return false
	}
	for _, b := range blocks {
		if b.id == *l.Applied {
			alone.Support(b.id, b.height)
		}
		if !wire.IsZero(*l.Applied) && (b.valid || b.id == *l.Applied) {
			all.Support(b.id, b.height)
		}
	}
	return alone.Sum() == *l.Aggregated || all.Sum() == *l.Aggregated
}

// followsHare reports whether the hash of a layer is the hash of any outcome of hare. Within hdist layers a node's
// opinion follows hare, also if the tortoise has decided otherwise and its decision is applied (spec 06 §9.3, §9.12).
func followsHare(l *history.Layer, previous wire.Hash32, blocks []header) bool {
	matches := func(abstain bool, supported ...wire.Vote) bool {
		return tortoise.OpinionHash(&previous, abstain, supported) == *l.Aggregated
	}
	return matches(true) || matches(false) || slices.ContainsFunc(blocks, func(b header) bool {
		return matches(false, wire.Vote{ID: b.id, Height: b.height})
	})
}
