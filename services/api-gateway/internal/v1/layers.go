package v1

import (
	"context"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// numberedLayers returns the layers from from to to, both included, with their numbers
// only.
func numberedLayers(from, to wire.LayerID) []*pb.Layer {
	out := make([]*pb.Layer, 0, to-from+1)
	for l := uint64(from); l <= uint64(to); l++ {
		out = append(out, &pb.Layer{Number: layerNumber(wire.LayerID(l))})
	}
	return out
}

// addHashesAndBlocks adds the hashes and blocks of successive layers, but not their status (spec 09
// §5.2).
func (a *api) addHashesAndBlocks(ctx context.Context, out []*pb.Layer) error {
	defer budget.Turn(ctx)()
	from := wire.LayerID(out[0].Number.Number)
	to := wire.LayerID(out[len(out)-1].Number.Number)
	applied, err := state.AppliedBetween(ctx, a.Node.DB, from, to)
	if err != nil {
		return node.Failed(err)
	}
	withBlock := applied[:0]
	blocks := make([]wire.BlockID, 0, len(applied))
	for _, l := range applied {
		if l.Block != (wire.BlockID{}) {
			withBlock = append(withBlock, l)
			blocks = append(blocks, l.Block)
		}
	}
	if len(withBlock) == 0 {
		return nil
	}
	hashes, err := consensus.AggregatedHashes(ctx, a.Node.DB, from, to)
	if err != nil {
		return node.Failed(err)
	}
	bodies, err := state.BlockBodies(ctx, a.Node.DB, blocks)
	if err != nil {
		return node.Failed(err)
	}
	for _, l := range withBlock {
		filled := out[l.Layer-from]
		hash := hashes[l.Layer]
		filled.Hash = hash[:]
		filled.RootStateHash = l.Root[:]
		block, err := a.block(ctx, l.Block, bodies[l.Block])
		if err != nil {
			return err
		}
		filled.Blocks = []*pb.Block{block}
	}
	return nil
}

// block returns a block with its executed transactions.
func (a *api) block(ctx context.Context, id wire.BlockID, body []byte) (*pb.Block, error) {
	var b wire.InnerBlock
	if err := codec.Decode(body, &b); err != nil {
		return nil, internal("error retrieving block data")
	}
	out := &pb.Block{Id: id[:]}
	if len(b.TxIDs) == 0 {
		return out, nil
	}
	txs, err := a.transactions(ctx, b.TxIDs)
	if err != nil {
		return nil, err
	}
	for _, id := range b.TxIDs {
		tx := txs[id]
		if tx == nil {
			return nil, internal("error retrieving tx data")
		}
		if tx.Result != nil {
			out.Transactions = append(out.Transactions, a.transaction(tx))
		}
	}
	return out, nil
}
