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
// returns a report with the last of them. The chain may break off in the layers that are not final yet. An earlier
// break means that the snapshot is damaged.
func checkChain(ctx context.Context, src history.Rows, progress Progress) (*Report, error) {
	blocks, verified, err := readHeaders(ctx, src, progress)
	if err != nil {
		return nil, err
	}
	params := src.Params()
	genesis := params.EffectiveGenesis()
	report := &Report{First: genesis + 1, Tip: genesis, Hash: wire.HashATXList(nil)}
	for layer, err := range src.Layers(ctx) {
		isRecent := layer.Layer+wire.LayerID(params.Tortoise.Hdist) > verified
		switch {
		case err != nil:
			return nil, err
		case layer.Applied == nil || layer.Aggregated == nil:
			continue // the layer was not applied
		case layer.Layer == genesis && *layer.Aggregated == report.Hash:
			continue // the chain begins after it
		case layer.Layer <= genesis:
			return nil, fmt.Errorf("%w: its history does not begin after layer %v", ErrGenesis, genesis)
		case layer.Layer == report.Tip+1 && follows(&layer, report.Hash, blocks[layer.Layer]):
			report.Tip = layer.Layer
			report.Hash = *layer.Aggregated
			continue
		case isRecent && followsHare(&layer, report.Hash, blocks[layer.Layer]):
			// The hash is honest, but does not cover the block that was applied.
		case report.Tip < verified:
			return nil, damaged("the hash of layer %v does not follow from layer %v and its own blocks", layer.Layer,
				report.Tip)
		}
		// A node that changes its opinion of a layer rewrites the hashes above only when it can apply those layers.
		report.Notes = append(report.Notes, fmt.Sprintf(
			"layers after %v were not final on the other node and do not continue its chain; they will be synced again",
			report.Tip))
		break
	}
	return report, nil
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
	err := codec.Decode(b.Blob, body)
	matchesRow := err == nil && body.ID() == b.ID && body.LayerIndex == b.Layer
	if !matchesRow {
		return nil, damaged("block %v of layer %v does not match its id", b.ID, b.Layer)
	}
	return body, nil
}

// follows reports whether the hash of a layer is the hash of an opinion which supports the applied block: alone, as
// hare's output, or with all valid blocks. Without a block it may abstain.
func follows(layer *history.Layer, previous wire.Hash32, blocks []header) bool {
	applied := *layer.Applied
	isEmpty := wire.IsZero(applied)
	if !isEmpty && !slices.ContainsFunc(blocks, func(b header) bool { return b.id == applied }) {
		return false
	}
	onlyApplied := wire.NewOpinionHasher(&previous)
	allValid := wire.NewOpinionHasher(&previous)
	if isEmpty {
		allValid.Abstain()
	}
	for _, block := range blocks {
		if block.id == applied {
			onlyApplied.Support(block.id, block.height)
		}
		isSupported := block.valid || block.id == applied
		if isSupported && !isEmpty {
			allValid.Support(block.id, block.height)
		}
	}
	return onlyApplied.Sum() == *layer.Aggregated || allValid.Sum() == *layer.Aggregated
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
